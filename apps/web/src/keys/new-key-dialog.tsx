import { useMutation } from "@tanstack/react-query";
import { useState, type FormEvent, type ReactNode } from "react";
import { LatticeError } from "@lattice/model/errors";
import { toHex } from "@lattice/model/internal/bytes";
import { keys } from "../data/queries.ts";
import { queryClient } from "../data/query-client.ts";
import type { StoreMethods } from "../data/store-methods.ts";
import { BytesField, type BytesDraft } from "../fields/bytes-field.tsx";
import { Button } from "../parts/button.tsx";
import { Dialog } from "../parts/dialog.tsx";
import { Notice, Problem } from "../parts/notice.tsx";
import { toast } from "../parts/toast.ts";
import { useKept } from "../inputs/use-kept.ts";
import { naturalForm, readBytes, writeBytes } from "../text/bytes-text.ts";
import { VersionView } from "../value/version-view.tsx";
import type { Head, InspectReply, PutReply } from "../value/kv-messages.ts";
import { restoreBefore } from "../value/restore.ts";
import { conditionOf } from "../value/value-draft.ts";
import { keyLabel } from "./key-label.ts";

interface NewKeyDialogProps {
  readonly id: string;
  readonly methods: StoreMethods;
  /** The open folder, with which the key starts. */
  readonly prefix: Uint8Array;
  readonly onClose: () => void;
  readonly onCreated: (key: Uint8Array) => void;
}

interface Draft {
  readonly key: BytesDraft;
  readonly value: BytesDraft;
}

/** Creates a key. Replaces an existing one only after it has shown its versions. */
export function NewKeyDialog({ id, methods, prefix, onClose, onCreated }: NewKeyDialogProps): ReactNode {
  const form = naturalForm(prefix);
  const [draft, setDraft, forget] = useKept<Draft>(`new-key.${id}`, {
    key: { text: writeBytes(prefix, form) ?? "", form },
    value: { text: "", form: "text" },
  });
  const [existing, setExisting] = useState<readonly Head[]>([]);
  const key = readBytes(draft.key.text, draft.key.form);
  const value = readBytes(draft.value.text, draft.value.form);
  const put = useMutation({
    mutationFn: async (seen: readonly Head[]) => {
      if (key === undefined || value === undefined)
        throw new LatticeError("invalid-argument", "correct the marked field");
      if (key.length === 0) throw new LatticeError("invalid-argument", "give the key a name");
      try {
        const { hash } = await methods.call<PutReply>("Put", { key, value, if: conditionOf(seen) });
        if (seen.length > 0) {
          const run = () => restoreBefore({ methods, key, hash });
          toast({ text: `Replaced ${keyLabel(key)}`, action: { label: "Undo", run } });
        }
      } catch (error) {
        const isTaken = LatticeError.from(error).code === "conflict";
        setExisting(isTaken ? (await methods.call<InspectReply>("Inspect", { key })).heads : []);
        throw error;
      }
      return key;
    },
    onSuccess: async (written) => {
      forget();
      await queryClient.invalidateQueries({ queryKey: keys.store(id) });
      onClose();
      onCreated(written);
    },
  });
  const write = (seen: readonly Head[]): void => {
    if (!put.isPending) put.mutate(seen);
  };
  const changeKey = (next: BytesDraft): void => {
    setDraft({ ...draft, key: next });
    setExisting([]);
    put.reset();
  };
  const onSubmit = (event: FormEvent): void => {
    event.preventDefault();
    write([]);
  };
  return (
    <Dialog title="New key" onClose={onClose}>
      <form onSubmit={onSubmit}>
        <BytesField
          label="Key"
          draft={draft.key}
          onChange={changeKey}
          mistake={key === undefined ? `not ${draft.key.form}` : undefined}
          isReadOnly={put.isPending}
          onSubmit={() => write([])}
        />
        <BytesField
          label="Value"
          rows={5}
          draft={draft.value}
          onChange={(next) => {
            setDraft({ ...draft, value: next });
            put.reset();
          }}
          mistake={value === undefined ? `not ${draft.value.form}` : undefined}
          isReadOnly={put.isPending}
          onSubmit={() => write([])}
        />
        {existing.length === 0 ? (
          <Problem what="Could not create the key" error={put.error} />
        ) : (
          <Notice kind="problem" actions={<Button onClick={() => write(existing)}>Replace it</Button>}>
            This key already exists. Its value is:
            {existing.map((head) => (
              <VersionView key={toHex(head.hash)} of={{ id, key: key! }} version={head} />
            ))}
          </Notice>
        )}
        <div className="form-end">
          <Button onClick={onClose}>Cancel</Button>
          <Button type="submit" variant="primary" isBusy={put.isPending}>
            {put.isPending ? "Writing…" : "Write"}
          </Button>
        </div>
      </form>
    </Dialog>
  );
}
