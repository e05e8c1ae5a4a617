import { useMutation } from "@tanstack/react-query";
import { useState, type FormEvent, type ReactNode } from "react";
import { LatticeError } from "@lattice/model/errors";
import { keys } from "../data/queries.ts";
import { queryClient } from "../data/query-client.ts";
import type { StoreMethods } from "../data/store-methods.ts";
import { BytesField, type BytesDraft } from "../fields/bytes-field.tsx";
import { Dialog } from "../parts/dialog.tsx";
import { Notice, Problem } from "../parts/notice.tsx";
import { useKept } from "../parts/use-kept.ts";
import { readBytes } from "../text/bytes-text.ts";
import { toHex } from "../text/hex.ts";
import { VersionView } from "../value/version-view.tsx";
import type { Head, InspectReply } from "../value/kv-messages.ts";
import { conditionOf } from "../value/value-draft.ts";

interface NewKeyDialogProps {
  readonly id: string;
  readonly methods: StoreMethods;
  readonly onClose: () => void;
  readonly onCreated: (key: Uint8Array) => void;
}

interface Draft {
  readonly key: BytesDraft;
  readonly value: BytesDraft;
}

const START: Draft = { key: { text: "", form: "text" }, value: { text: "", form: "text" } };

/** Creates a key. Overwrites an existing one only after it has shown its versions. */
export function NewKeyDialog({ id, methods, onClose, onCreated }: NewKeyDialogProps): ReactNode {
  const [draft, setDraft, forget] = useKept<Draft>(`new-key.${id}`, START);
  const [existing, setExisting] = useState<readonly Head[]>([]);
  const key = readBytes(draft.key.text, draft.key.form);
  const value = readBytes(draft.value.text, draft.value.form);
  const put = useMutation({
    mutationFn: async (seen: readonly Head[]) => {
      if (key === undefined || value === undefined)
        throw new LatticeError("invalid-argument", "this is incomplete");
      try {
        await methods.call("Put", { key, value, if: conditionOf(seen) });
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
          onChange={(next) => setDraft({ ...draft, value: next })}
          mistake={value === undefined ? `not ${draft.value.form}` : undefined}
          isReadOnly={put.isPending}
          onSubmit={() => write([])}
        />
        {existing.length === 0 ? (
          <Problem what="Could not create the key" error={put.error} />
        ) : (
          <Notice
            kind="problem"
            actions={
              <button type="button" className="button" onClick={() => write(existing)}>
                Overwrite it
              </button>
            }
          >
            This key exists already. It is now:
            {existing.map((head) => (
              <VersionView key={toHex(head.hash)} of={{ id, key: key! }} version={head} />
            ))}
          </Notice>
        )}
        <div className="form-end">
          <button type="button" className="button" onClick={onClose}>
            Cancel
          </button>
          <button
            type="submit"
            className="button button-primary"
            disabled={put.isPending || key === undefined || key.length === 0 || value === undefined}
          >
            {put.isPending ? "Writing…" : "Write"}
          </button>
        </div>
      </form>
    </Dialog>
  );
}
