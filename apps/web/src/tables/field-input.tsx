import type { ReactNode } from "react";
import { TextField } from "../inputs/text-field.tsx";
import { shownText } from "../text/shown-text.ts";
import { ValueEditor } from "../value/value-editor.tsx";

interface FieldInputProps {
  readonly name: string;
  readonly kind: string;
  /** The text that the row has now. */
  readonly saved: string;
  readonly text: string;
  readonly mistake: string | undefined;
  readonly help: ReactNode;
  readonly onChange: (text: string) => void;
  readonly onSubmit: () => void;
}

/** A line for most fields. An input would drop the line breaks of the others. */
export function FieldInput({
  name,
  kind,
  saved,
  text,
  mistake,
  help,
  onChange,
  onSubmit,
}: FieldInputProps): ReactNode {
  const label = shownText(name);
  if (kind !== "object" && !/[\r\n]/.test(saved + text))
    return <TextField {...{ label, mistake, help, onChange }} dir="auto" value={text} />;
  return (
    <div className="field">
      <strong>{label}</strong>
      <ValueEditor {...{ label, text, onChange, onSubmit }} />
      {help && <p className="field-help">{help}</p>}
      {mistake && (
        <p className="field-mistake" role="alert">
          {mistake}
        </p>
      )}
    </div>
  );
}
