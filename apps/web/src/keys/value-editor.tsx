/**
 * Shows and edits the value of a key.
 *
 * Invariants
 *  1. The user's input stays until it is saved or discarded, whatever happens to the key or the node.
 *  2. Saving replaces only the values that existed when editing began, unless the user has seen the later
 *     ones.
 */
import { useMutation } from "@tanstack/react-query";
import { useRef, useState, type ReactNode } from "react";
import { LatticeError } from "@lattice/model/errors";
import { keys } from "../data/queries.ts";
import { queryClient } from "../data/query-client.ts";
import type { StoreMethods } from "../data/store-methods.ts";
import { BytesField } from "../fields/bytes-field.tsx";
import { CopyButton } from "../parts/copy-button.tsx";
import { Notice, Problem } from "../parts/notice.tsx";
import { useKept } from "../parts/use-kept.ts";
import { useStoreAccess } from "../stores/store-access.ts";
import { bytesLine, naturalForm, readBytes, writeBytes, type BytesForm } from "../text/bytes-text.ts";
import { toHex } from "../text/hex.ts";
import type { Head } from "./kv-messages.ts";

export interface ValueEditorProps {
  readonly id: string;
  readonly methods: StoreMethods;
  readonly entryKey: Uint8Array;
  readonly heads: readonly Head[];
}

interface Draft {
  readonly text: string;
  readonly form: BytesForm;
  /** Hashes of the heads when editing began, in hex. */
  readonly over: readonly string[];
}

const NO_VALUE: Uint8Array = new Uint8Array(0);

export function ValueEditor(props: ValueEditorProps): ReactNode {
  return useStoreAccess(props.id).mayWrite ? <ValueForm {...props} /> : <ReadOnlyValue heads={props.heads} />;
}

function ReadOnlyValue({ heads }: Pick<ValueEditorProps, "heads">): ReactNode {
  const [chosen, setChosen] = useState<BytesForm>();
  const value = heads[0]?.value;
  if (value === undefined) return null;
  const form = chosen !== undefined && writeBytes(value, chosen) !== undefined ? chosen : naturalForm(value);
  const text = writeBytes(value, form) ?? "";
  return (
    <div className="value-editor">
      <BytesField
        label={heads.length > 1 ? "Value shown for now" : "Value"}
        rows={rowsOf(text)}
        draft={{ text, form }}
        onChange={(next) => setChosen(next.form)}
        isReadOnly
      />
      <div className="form-end">
        <CopyButton text={text} what="the value" withText />
      </div>
    </div>
  );
}

function ValueForm({ id, methods, entryKey, heads }: ValueEditorProps): ReactNode {
  const [draft, setDraft, forget] = useKept<Draft | null>(`value.${id}.${toHex(entryKey)}`, null);
  const present = heads[0]?.value;
  const hashes = heads.map(({ hash }) => toHex(hash));
  const shownForm = useRef<BytesForm>(undefined);
  const form = draft?.form ?? shownForm.current ?? naturalForm(present ?? NO_VALUE);
  const text = draft?.text ?? writeBytes(present ?? NO_VALUE, form) ?? "";
  const bytes = readBytes(text, form);
  const isEdited = draft !== null;
  const isStale = isEdited && draft.over.join() !== hashes.join();
  const put = useMutation({
    mutationFn: async (over: readonly string[]) => {
      if (bytes === undefined) throw new LatticeError("invalid-argument", `the value is not ${form}`);
      await methods.call("Put", { key: entryKey, value: bytes, if: over.length === 0 ? ["none"] : over });
    },
    onSuccess: async () => {
      await queryClient.invalidateQueries({ queryKey: keys.store(id) });
      forget();
    },
    onError: () => void queryClient.invalidateQueries({ queryKey: keys.store(id) }),
  });
  const edit = (next: { readonly text: string; readonly form: BytesForm }): void => {
    put.reset();
    shownForm.current = next.form;
    // Changing the format is not an edit.
    if (!isEdited && next.text !== text && sameBytes(next, present ?? NO_VALUE)) setDraft(null);
    else if (isEdited || next.text !== text) setDraft({ ...next, over: draft?.over ?? hashes });
    else setDraft(null);
  };
  return (
    <form
      className="value-editor"
      onSubmit={(event) => {
        event.preventDefault();
        put.mutate(draft?.over ?? hashes);
      }}
    >
      <BytesField
        label={heads.length > 1 ? "Value shown for now" : "Value"}
        rows={rowsOf(text)}
        draft={{ text, form }}
        onChange={edit}
        mistake={bytes === undefined ? `this is not ${form}` : undefined}
        onSubmit={() => put.mutate(draft?.over ?? hashes)}
      />
      {isStale ? (
        <Notice
          kind="warning"
          actions={
            <>
              <button type="button" className="button" onClick={() => setDraft({ ...draft, over: hashes })}>
                Keep mine
              </button>
              <button type="button" className="button" onClick={forget}>
                Use theirs
              </button>
            </>
          }
        >
          Somebody changed this key while you were typing. It is now{" "}
          {present === undefined ? "deleted" : <code>{bytesLine(present, 80)}</code>}.
        </Notice>
      ) : null}
      <Problem what="Could not save the value" error={put.error} />
      <div className="form-end">
        <CopyButton text={text} what="the value" withText />
        <button type="button" className="button" disabled={!isEdited} onClick={forget}>
          Undo
        </button>
        <button
          type="submit"
          className="button button-primary"
          disabled={!isEdited || put.isPending || bytes === undefined}
        >
          {put.isPending ? "Saving…" : "Save"}
        </button>
      </div>
    </form>
  );
}

function rowsOf(text: string): number {
  return Math.min(18, Math.max(4, text.split("\n").length));
}

function sameBytes(draft: { readonly text: string; readonly form: BytesForm }, value: Uint8Array): boolean {
  const bytes = readBytes(draft.text, draft.form);
  return bytes !== undefined && toHex(bytes) === toHex(value);
}
