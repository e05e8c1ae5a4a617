import type { ReactNode } from "react";
import { useStoreStatus } from "../data/queries.ts";
import { CopyButton } from "../parts/copy-button.tsx";
import { Notice } from "../parts/notice.tsx";
import { useKept } from "../inputs/use-kept.ts";
import type { BytesDraft } from "./bytes-field.tsx";
import "../value/value.css";

/** Shows the kept draft of a form that is gone because this node may no longer write. */
export function UnsavedDraft({ id, draftKey }: Readonly<Record<"id" | "draftKey", string>>): ReactNode {
  const [draft, , forget] = useKept<BytesDraft | null>(draftKey, null);
  // The role is not known yet.
  const { isPending } = useStoreStatus(id);
  if (isPending || draft === null || draft.text === "") return null;
  return (
    <Notice
      kind="warning"
      actions={
        <>
          <CopyButton text={draft.text} what="your text" withText />
          <button type="button" className="button" onClick={forget}>
            Discard
          </button>
        </>
      }
    >
      This device cannot write here now, so your text is not saved.
      <pre className="value-text" dir="auto" role="group" tabIndex={0} aria-label="Your text">
        {draft.text}
      </pre>
    </Notice>
  );
}
