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
  return <UnsavedText id={id} text={draft?.text ?? ""} onDiscard={forget} />;
}

interface UnsavedTextProps {
  readonly id: string;
  readonly text: string;
  /** Undefined if the form has its own button for that. */
  readonly onDiscard?: () => void;
}

/** Lets the user copy what this node may no longer write. */
export function UnsavedText({ id, text, onDiscard }: UnsavedTextProps): ReactNode {
  // The role is not known yet.
  const { isPending } = useStoreStatus(id);
  if (isPending || text === "") return null;
  return (
    <Notice
      kind="warning"
      actions={
        <>
          <CopyButton text={text} what="your text" withText />
          {onDiscard && (
            <button type="button" className="button" onClick={onDiscard}>
              Discard
            </button>
          )}
        </>
      }
    >
      This device cannot write here now, so your text is not saved.
      <pre className="value-text" dir="auto" role="group" tabIndex={0} aria-label="Your text">
        {text}
      </pre>
    </Notice>
  );
}
