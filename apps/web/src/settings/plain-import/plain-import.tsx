/** The lower part of the import's dialog for a CSV or JSON Lines file. Each choice checks the file again. */
import { useMutation } from "@tanstack/react-query";
import { useEffect, useState, type ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { reloadStores } from "../../data/queries.ts";
import { TextField } from "../../inputs/text-field.tsx";
import { Button } from "../../parts/button.tsx";
import { Problem } from "../../parts/notice.tsx";
import { checkFile, type Checked, type FileToCheck, type Planned } from "./check-file.ts";
import { ChoiceFields } from "./choice-fields.tsx";
import { labelOf, type Choice } from "./choices.ts";
import { PlanPreview } from "./plan-preview.tsx";
import { writePlan } from "./write-plan.ts";

/** A check waits this long for the next letter of the table's name. */
const TYPING_MS = 300;

interface PlainImportProps {
  readonly file: File;
  readonly store: daemon.Store;
  readonly onBusy: (isBusy: boolean) => void;
  readonly onClose: () => void;
}

export function PlainImport({ file, store, onBusy, onClose }: PlainImportProps): ReactNode {
  const [job, setJob] = useState<FileToCheck>({
    file,
    store,
    table: file.name.replace(/\.\w+$/, ""),
    chosen: [],
  });
  const { checked, isChecking } = useCheck(job);
  const { planned, error, shape, offered = [] } = checked ?? {};
  const [share, setShare] = useState(0);
  const write = useMutation({
    mutationFn: (each: Planned) => writePlan(each, setShare),
    onMutate: () => onBusy(true),
    onSuccess: onClose,
    // A plan that is partly written is out of date.
    onError: () => setJob({ ...job }),
    onSettled: () => {
      onBusy(false);
      return reloadStores();
    },
  });
  const isReady = !isChecking && planned !== undefined && planned.plan.refusal === undefined;
  return (
    <>
      {shape === "table" && (
        <TextField
          label="Table"
          value={job.table}
          readOnly={write.isPending}
          onChange={(table) => setJob({ ...job, table })}
        />
      )}
      {planned && !isChecking && <PlanPreview {...planned} />}
      <Problem what="Cannot import this file" error={isChecking ? undefined : error} />
      <ChoiceFields
        offered={shape === "table" ? [{ option: "new" }, ...offered] : offered}
        chosen={job.chosen}
        isDisabled={write.isPending}
        onChange={(chosen) => setJob({ ...job, chosen })}
      />
      {(isChecking || write.isPending) && (
        <label className="field">
          {isChecking ? "Checking the file…" : "Importing…"}
          <progress className="import-progress" {...(!isChecking && { value: share })} />
        </label>
      )}
      <Problem what="The import stopped" error={write.error} isLasting />
      <div className="form-end">
        <Button onClick={onClose}>Cancel</Button>
        <Button
          variant="primary"
          disabled={!isReady}
          isBusy={write.isPending}
          onClick={() => isReady && !write.isPending && write.mutate(planned)}
        >
          Import
        </Button>
      </div>
    </>
  );
}

/** While a check runs, `checked` is the result of the one before, so that the controls keep the focus. */
function useCheck(job: FileToCheck): { checked: Partial<Checked> | undefined; isChecking: boolean } {
  const [last, setLast] = useState<{ job: FileToCheck; checked: Partial<Checked> }>();
  useEffect(() => {
    const running = new AbortController();
    const check = async (): Promise<void> => {
      const checked: Partial<Checked> = await checkFile(job, running.signal).catch((error: unknown) => ({
        error,
      }));
      if (running.signal.aborted) return;
      setLast((before) => ({ job, checked: { ...checked, offered: joined(before?.checked, checked) } }));
    };
    const timer = setTimeout(() => void check(), TYPING_MS);
    return () => {
      clearTimeout(timer);
      running.abort();
    };
  }, [job]);
  return { checked: last?.checked, isChecking: last?.job !== job };
}

/** A choice stays on offer after its message is gone, so that the user can still take its alternative. */
function joined(...results: readonly (Partial<Checked> | undefined)[]): Choice[] {
  const all = results.flatMap((each) => each?.offered ?? []);
  return [...new Map(all.map((choice) => [labelOf(choice), choice])).values()];
}
