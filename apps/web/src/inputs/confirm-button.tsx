/** A button for actions that cannot be undone. It asks for confirmation in place. */
import { useState, type ReactNode } from "react";

export interface ConfirmButtonProps {
  readonly children: ReactNode;
  /** Describes the action as a question. */
  readonly question: string;
  /** Label of the confirming button. */
  readonly verb: string;
  /** The callback from the moment of the question runs, so that the user confirms what they saw then. */
  readonly onConfirm: () => void;
  readonly disabled?: boolean;
}

export function ConfirmButton({
  children,
  question,
  verb,
  onConfirm,
  disabled = false,
}: ConfirmButtonProps): ReactNode {
  const [asked, setAsked] = useState<Pick<ConfirmButtonProps, "onConfirm">>();
  if (asked === undefined) {
    return (
      <button type="button" className="button" disabled={disabled} onClick={() => setAsked({ onConfirm })}>
        {children}
      </button>
    );
  }
  const confirm = (): void => {
    setAsked(undefined);
    asked.onConfirm();
  };
  return (
    <span className="confirm" role="group" aria-label={question}>
      <span>{question}</span>
      <button type="button" className="button button-danger" onClick={confirm}>
        {verb}
      </button>
      <button type="button" className="button" autoFocus onClick={() => setAsked(undefined)}>
        No
      </button>
    </span>
  );
}
