/** The input for a recovery phrase. Browsers must not remember its text, or send it to a spell checker. */
import { useId, type KeyboardEvent, type ReactNode } from "react";

export const SECRET_INPUT = {
  autoComplete: "off",
  autoCapitalize: "none",
  autoCorrect: "off",
  spellCheck: false,
} as const;

interface PhraseFieldProps {
  readonly value: string;
  readonly onChange: (value: string) => void;
  /** Default: submit the form. */
  readonly onEnter?: () => void;
  readonly readOnly?: boolean;
  readonly autoFocus?: boolean;
}

export function PhraseField({ value, onChange, onEnter, ...rest }: PhraseFieldProps): ReactNode {
  const id = useId();
  const onKeyDown = (event: KeyboardEvent<HTMLTextAreaElement>): void => {
    if (event.key !== "Enter") return;
    event.preventDefault();
    if (onEnter !== undefined) onEnter();
    else event.currentTarget.form?.querySelector<HTMLElement>("[type=submit]")?.click();
  };
  return (
    <div className="field">
      <label htmlFor={id}>Recovery phrase</label>
      <textarea
        id={id}
        className="mono"
        rows={3}
        aria-describedby={`${id}-help`}
        value={value}
        onChange={(event) => onChange(event.target.value)}
        onKeyDown={onKeyDown}
        {...SECRET_INPUT}
        {...rest}
      />
      <p className="field-help" id={`${id}-help`}>
        All twelve words in their order, with spaces between them. They are not saved.
      </p>
    </div>
  );
}
