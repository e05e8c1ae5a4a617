/**
 * Shows and edits the value of a key. For a file, it shows only a draft.
 *
 * Invariants
 *  1. The user's input stays until it is saved or discarded, whatever happens to the key or the node.
 *  2. Saving replaces only the values that existed when editing began, unless the user has seen the later
 *     ones.
 */
import { useMutation } from "@tanstack/react-query";
import { useState, type ReactNode } from "react";
import { keys } from "../data/queries.ts";
import { queryClient } from "../data/query-client.ts";
import type { StoreMethods } from "../data/store-methods.ts";
import { BytesField, type BytesDraft } from "../fields/bytes-field.tsx";
import { UnsavedDraft } from "../fields/unsaved-draft.tsx";
import { ChangedNotice } from "../parts/changed-notice.tsx";
import { CopyButton } from "../parts/copy-button.tsx";
import { Problem } from "../parts/notice.tsx";
import { changeKept, useKept } from "../parts/use-kept.ts";
import { useStoreAccess } from "../stores/store-access.ts";
import { naturalForm, readBytes, writeBytes, type BytesForm } from "../text/bytes-text.ts";
import { toHex } from "../text/hex.ts";
import { countText } from "../text/numbers.ts";
import { HeadValue } from "../conflict/conflict-view.tsx";
import type { Head, PutReply } from "./kv-messages.ts";
import { conditionOf, valueDraftKey, type ValueDraft } from "./value-draft.ts";

export interface ValueEditorProps {
  readonly id: string;
  readonly methods: StoreMethods;
  readonly entryKey: Uint8Array;
  readonly heads: readonly Head[];
}

const NO_VALUE: Uint8Array = new Uint8Array(0);

export function ValueEditor(props: ValueEditorProps): ReactNode {
  const { id, entryKey, heads } = props;
  const { mayWrite } = useStoreAccess(id);
  if (mayWrite) return <ValueForm {...props} />;
  return (
    <>
      <UnsavedDraft id={id} draftKey={valueDraftKey(id, toHex(entryKey))} />
      <ReadOnlyValue heads={heads} />
    </>
  );
}

function ReadOnlyValue({ heads }: Pick<ValueEditorProps, "heads">): ReactNode {
  const [head] = heads;
  const [{ text, form }, setForm] = useShown(head?.value ?? NO_VALUE);
  if (head?.value === undefined || head.file !== undefined) return null;
  return (
    <div className="value-editor">
      <BytesField
        label={heads.length > 1 ? "Value shown for now" : "Value"}
        rows={rowsOf(text)}
        draft={{ text, form }}
        onChange={(next) => setForm(next.form)}
        isReadOnly
      />
      <div className="form-end">
        <CopyButton text={text} what="the value" withText />
      </div>
    </div>
  );
}

function ValueForm({ id, methods, entryKey, heads }: ValueEditorProps): ReactNode {
  const draftKey = valueDraftKey(id, toHex(entryKey));
  const [draft, setDraft, forget] = useKept<ValueDraft | null>(draftKey, null);
  const present = heads[0]?.value ?? NO_VALUE;
  const [shown, setForm] = useShown(present);
  const { text, form } = draft ?? shown;
  const bytes = readBytes(text, form);
  const over = conditionOf(heads);
  const put = useMutation({
    mutationFn: ({ sent, value }: { readonly sent: ValueDraft; readonly value: Uint8Array }) =>
      methods.call<PutReply>("Put", { key: entryKey, value, if: sent.over }),
    onSuccess: async ({ hash }, { sent }) => {
      await queryClient.invalidateQueries({ queryKey: keys.store(id) });
      // Text that was typed during the call is a draft for the new version.
      changeKept<ValueDraft>(draftKey, (now) => (now === sent ? undefined : { ...now, over: [toHex(hash)] }));
    },
    onError: () => void queryClient.invalidateQueries({ queryKey: keys.store(id) }),
  });
  if (draft === null && heads[0]?.file !== undefined) return null;
  const maySave = draft !== null && bytes !== undefined && !put.isPending;
  const save = (): void => {
    if (maySave) put.mutate({ sent: draft, value: bytes });
  };
  const clearError = (): void => {
    if (put.isError) put.reset();
  };
  const edit = (next: BytesDraft): void => {
    clearError();
    setForm(next.form);
    // Changing the format is not an edit.
    if (draft !== null || next.form === form) setDraft({ ...next, over: draft?.over ?? over });
  };
  const settle = (next: ValueDraft | null): void => {
    clearError();
    if (next === null) forget();
    else setDraft(next);
  };
  return (
    <form
      className="value-editor"
      onSubmit={(event) => {
        event.preventDefault();
        save();
      }}
    >
      <BytesField
        label={heads.length < 2 ? "Value" : draft === null ? "Value shown for now" : "New value"}
        rows={rowsOf(text)}
        draft={{ text, form }}
        onChange={edit}
        mistake={bytes === undefined ? `this is not ${form}` : undefined}
        onSubmit={save}
      />
      {draft === null || put.isPending || draft.over.join() === over.join() ? null : (
        <ChangedNotice
          what="this key"
          onKeep={() => settle({ ...draft, over })}
          onDiscard={() => settle(null)}
        >
          <PresentValue heads={heads} />
        </ChangedNotice>
      )}
      <Problem what="Could not save the value" error={put.error} />
      <div className="form-end">
        <CopyButton text={text} what="the value" withText />
        <button type="button" className="button" disabled={draft === null} onClick={() => settle(null)}>
          Undo
        </button>
        <button type="submit" className="button button-primary" disabled={!maySave}>
          {put.isPending ? "Saving…" : "Save"}
        </button>
      </div>
    </form>
  );
}

function PresentValue({ heads }: Pick<ValueEditorProps, "heads">): ReactNode {
  const [head] = heads;
  if (heads.length > 1) return `It now has the ${countText(heads.length)} versions above.`;
  if (head?.value === undefined) return "It is now deleted.";
  return (
    <>
      It is now: <HeadValue head={head} />
    </>
  );
}

/** Shows a value in the format that the user has chosen, as long as that format can represent it. */
function useShown(value: Uint8Array): [shown: BytesDraft, setForm: (form: BytesForm) => void] {
  const [chosen, setChosen] = useState<BytesForm>();
  const form = chosen !== undefined && writeBytes(value, chosen) !== undefined ? chosen : naturalForm(value);
  return [{ text: writeBytes(value, form) ?? "", form }, setChosen];
}

function rowsOf(text: string): number {
  return Math.min(18, Math.max(4, text.split("\n").length));
}
