/** Shows the space that a store takes on this device, and frees some of it. */
import { useMutation, useQuery } from "@tanstack/react-query";
import { useState, type ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import { lattice } from "../connection/lattice.ts";
import { keys, reloadStores } from "../data/queries.ts";
import { Button } from "../parts/button.tsx";
import { ConfirmDialog } from "../parts/confirm-dialog.tsx";
import { LoadingUntil } from "../parts/loading.tsx";
import { Notice, Problem } from "../parts/notice.tsx";
import { toast } from "../parts/toast.ts";
import { useOpenNoun } from "../stores/use-open-noun.ts";
import { countOf, countText, sizeText } from "../text/numbers.ts";
import { Setting, SettingGroup } from "./setting.tsx";

/** The node looks at every file for the totals. */
const POLL_MS = 10_000;

const FETCH_MODES = [
  { fetch: "on-demand", label: "When opened" },
  { fetch: "always", label: "Always" },
] as const;

interface FileSpaceProps {
  readonly store: daemon.Store;
  /** The size of the store without its children. */
  readonly diskBytes: bigint;
}

export function FileSpace({ store, diskBytes }: FileSpaceProps): ReactNode {
  const noun = useOpenNoun();
  const id = toHex(store.id);
  const query = useQuery({
    queryKey: [...keys.store(id), "space"],
    queryFn: ({ signal }) => lattice.store.listFiles({ store: id, limit: 1 }, { signal }),
    refetchInterval: POLL_MS,
  });
  const { data: files, error, refetch } = query;
  return (
    <SettingGroup title="Files and space">
      <Setting
        name="On this device"
        help={`The ${noun} takes ${sizeText(diskBytes)}. ${files === undefined ? "" : filesText(files)}`}
      >
        <LoadingUntil what="the files" queries={[query]} />
        {files === undefined ? <Problem error={error} onRetry={() => void refetch()} /> : null}
        {files?.problem ? <Notice kind="warning">{files.problem}</Notice> : null}
      </Setting>
      {files && <FetchMode id={id} saved={files.fetch} />}
      {files && <Freeing id={id} files={files} />}
    </SettingGroup>
  );
}

function filesText({ fileCount, hereCount, onlyHereCount, storedSize }: daemon.ListFilesReply): string {
  if (fileCount === 0 && storedSize === 0n) return "There are no files.";
  const onlyHere = onlyHereCount === 0 ? "" : `, ${countText(onlyHereCount)} only here`;
  return `Of that, files take ${sizeText(storedSize)}: ${countText(hereCount)} of ${countOf(fileCount, "file")} here${onlyHere}.`;
}

function FetchMode({ id, saved }: { readonly id: string; readonly saved: string }): ReactNode {
  const save = useMutation({
    mutationFn: (fetch: string) => lattice.store.setFileFetching({ store: id, fetch }).then(reloadStores),
  });
  return (
    <Setting
      name="Fetch files"
      help="When this device gets the files of other members, also in child stores."
      actions={
        <div className="chips" role="group" aria-label="Fetch files">
          {FETCH_MODES.map(({ fetch, label }) => (
            <button
              key={fetch}
              type="button"
              aria-pressed={fetch === saved}
              onClick={() => save.mutate(fetch)}
            >
              {label}
            </button>
          ))}
        </div>
      }
    >
      <Problem what="Could not save the choice" error={save.error} />
    </Setting>
  );
}

function Freeing({ id, files }: { readonly id: string; readonly files: daemon.ListFilesReply }): ReactNode {
  const [asked, setAsked] = useState<"free" | "drop">();
  const close = (): void => setAsked(undefined);
  const free = async (): Promise<void> => {
    const { size } = await lattice.store.freeFiles({ store: id });
    await reloadStores();
    toast({ text: `Freed ${sizeText(size)}.` });
  };
  const drop = async (): Promise<void> => {
    const { fileCount, size, keptCount } = await lattice.store.dropFiles({ store: id });
    await reloadStores();
    const kept = ` ${countOf(keptCount, "file stays", "files stay")}, because no connected member has confirmed a copy.`;
    toast({
      text: `Dropped ${countOf(fileCount, "file")} and freed ${sizeText(size)}.${keptCount > 0 ? kept : ""}`,
    });
  };
  return (
    <>
      {files.unusedSize === 0n ? null : (
        <Setting
          name="Unused files"
          help={`Deleted and replaced files take ${sizeText(files.unusedSize)}. They are freed after 7 days.`}
          actions={<Button onClick={() => setAsked("free")}>Free now</Button>}
        />
      )}
      {files.hereCount === files.onlyHereCount || files.fetch === "always" ? null : (
        <Setting
          name="Copies of files"
          help={`Other members also hold ${countOf(files.hereCount - files.onlyHereCount, "file")} of this device.`}
          actions={<Button onClick={() => setAsked("drop")}>Drop copies</Button>}
        />
      )}
      {asked === "free" ? (
        <ConfirmDialog title="Free unused files" verb="Free now" isDangerous onConfirm={free} onClose={close}>
          <p>Deleted and replaced files can then be restored only if another member still has them.</p>
        </ConfirmDialog>
      ) : null}
      {asked === "drop" ? (
        <ConfirmDialog title="Drop copies of files" verb="Drop copies" onConfirm={drop} onClose={close}>
          <p>
            Removes the files from this device of which a connected member confirms an intact copy. To open
            one again, such a member must be online.
          </p>
        </ConfirmDialog>
      ) : null}
    </>
  );
}
