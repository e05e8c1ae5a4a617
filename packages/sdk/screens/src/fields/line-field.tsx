import type { FieldProps } from "@lattice/react";
import type { ComponentProps, KeyboardEvent, ReactNode, SyntheticEvent } from "react";

/**
 * Edits a text of one line, such as a title. It wraps and grows, so a long one can be read, and it shows why a text is
 * not saved. A text of only spaces counts as empty. `className` goes to the box around the textarea.
 *
 * @example
 * ```tsx
 * import { useField, useRow, useTeam } from "@lattice/react";
 * import { LineField } from "@lattice/screens";
 *
 * function Title({ id }: { id: string }) {
 *   const task = useRow(useTeam(app).tables.tasks, id);
 *   return <LineField aria-label="Title" field={useField(task, "title")} />;
 * }
 * ```
 */
export function LineField({
  field,
  className = "",
  ...textarea
}: { field: FieldProps } & ComponentProps<"textarea">): ReactNode {
  // The box has these handlers, so that they replace none of the field's or the app's.
  return (
    <div
      className={`lattice-line-field ${className}`}
      data-text={field.value}
      onKeyDown={ignoreEnter}
      onChangeCapture={makeOneLine}
    >
      <textarea rows={1} {...textarea} {...field} />
      {field.error !== undefined && <small role="alert">{field.error}</small>}
    </div>
  );
}

function ignoreEnter(event: KeyboardEvent): void {
  if (event.key === "Enter") event.preventDefault();
}

function makeOneLine({ target }: SyntheticEvent): void {
  const textarea = target as HTMLTextAreaElement;
  const { value, selectionStart, selectionEnd } = textarea;
  const line = value.trim() === "" ? "" : value.replaceAll("\n", " ");
  if (line === value) return;
  textarea.value = line;
  textarea.setSelectionRange(selectionStart, selectionEnd);
}
