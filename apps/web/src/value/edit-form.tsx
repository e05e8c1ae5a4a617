/**
 * Edits and saves the draft of a key.
 *
 * Invariants
 *  1. The user's input stays until it is saved or discarded, whatever happens to the key or the node.
 *  2. Saving replaces only the versions that existed when editing began, unless the user has seen the later ones.
 */
import { useMutation } from "@tanstack/react-query";
import { useMemo, type ReactNode } from "react";
import { toHex } from "@lattice/model/internal/bytes";
import { Button } from "../parts/button.tsx";
import { ChangedNotice } from "../inputs/changed-notice.tsx";
import { Notice, Problem } from "../parts/notice.tsx";
import { changeKept } from "../inputs/use-kept.ts";
import { countText } from "../text/numbers.ts";
import { formatJson, jsonTokens } from "./json-text.ts";
import type { PutReply } from "./kv-messages.ts";
import type { OpenKey } from "./open-key.ts";
import { andReload } from "./undo.ts";
import { conditionOf, valueDraftKey, type ValueDraft } from "./value-draft.ts";
import { ValueEditor } from "./value-editor.tsx";
import { textOf } from "./value-kind.ts";
import { VersionView } from "./version-view.tsx";

interface EditFormProps {
  readonly of: OpenKey;
  readonly draft: ValueDraft;
  readonly autoFocus: boolean;
}

export function EditForm({ of, draft, autoFocus }: EditFormProps): ReactNode {
  const { id, methods, key, heads, focusTitle } = of;
  const draftKey = valueDraftKey(id, toHex(key));
  const over = conditionOf(heads);
  const put = useMutation({
    mutationFn: (sent: ValueDraft) =>
      andReload(
        id,
        methods.call<PutReply>("Put", { key, value: new TextEncoder().encode(sent.text), if: sent.over }),
      ),
    onSuccess: ({ hash }, sent) =>
      changeKept<ValueDraft>(draftKey, ({ text }) => {
        // Text that was typed during the call is a draft for the new version.
        if (text !== sent.text) return { text, over: [toHex(hash)] };
        focusTitle();
        return undefined;
      }),
  });
  const change = (part: Partial<ValueDraft> | undefined): void => {
    if (put.isError) put.reset();
    changeKept<ValueDraft>(draftKey, (now) => part && { ...now, ...part });
  };
  const discard = (): void => {
    focusTitle();
    change(undefined);
  };
  const save = (): void => {
    if (!put.isPending) put.mutate(draft);
  };
  const wasJson = useMemo(() => heads.some((head) => jsonTokens(textOf(head) ?? "") !== undefined), [heads]);
  const isJson = useMemo(() => jsonTokens(draft.text) !== undefined, [draft.text]);
  return (
    <div className="value-form">
      {draft.note === undefined ? null : <Notice kind="note">{draft.note}</Notice>}
      <ValueEditor
        label="Value"
        text={draft.text}
        onChange={(text) => change({ text })}
        onSubmit={save}
        autoFocus={autoFocus}
      />
      {put.isPending || draft.over.join() === over.join() ? null : (
        <ChangedNotice what="this key" onKeep={() => change({ over })} onDiscard={discard}>
          {heads.length > 1 ? `It now has the ${countText(heads.length)} versions below.` : "It is now:"}
          {heads.length === 1 ? <VersionView of={of} version={heads[0]!} /> : null}
        </ChangedNotice>
      )}
      <Problem what="Could not save the value" error={put.error} />
      <div className="value-actions">
        <Button variant="primary" isBusy={put.isPending} onClick={save}>
          Save
        </Button>
        <Button onClick={discard}>Discard</Button>
        {isJson ? (
          <Button variant="quiet" onClick={() => change({ text: formatJson(draft.text) })}>
            Format
          </Button>
        ) : null}
        <span className="value-warning" role="status">
          {wasJson && !isJson ? "This is not valid JSON." : ""}
        </span>
      </div>
    </div>
  );
}
