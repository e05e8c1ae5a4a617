/** The fields that a row gets beyond those of its table. */
import type { ReactNode } from "react";
import { SelectField } from "../inputs/select-field.tsx";
import { TextField } from "../inputs/text-field.tsx";
import { Button } from "../parts/button.tsx";
import { valueOfText } from "./field-text.ts";

export interface NewField {
  readonly name: string;
  readonly kind: string;
  readonly text: string;
}

interface CheckedField extends NewField {
  readonly value?: unknown;
  readonly mistake?: string | undefined;
  readonly nameMistake?: string | undefined;
}

export const BLANK_FIELD: NewField = { name: "", kind: "string", text: "" };

const KINDS = [
  { value: "string", label: "text" },
  { value: "number", label: "number" },
  { value: "boolean", label: "true or false" },
  { value: "array", label: "list" },
  { value: "object", label: "object" },
];

/** `taken` has the names of the table's fields. A blank field has neither a value nor a mistake. */
export function checkNewFields(fields: readonly NewField[], taken: readonly string[]): CheckedField[] {
  const names = fields.map(({ name }) => name.trim());
  return fields.map((field, at) => {
    const name = names[at]!;
    if (name === "") return { ...field, nameMistake: field.text === "" ? undefined : "Name this field." };
    const isTaken = taken.includes(name) || names.indexOf(name) < at;
    const read = valueOfText(field.text, field.kind);
    return {
      ...field,
      ...read,
      mistake: read.mistake ?? (read.value === undefined ? "Give it a value." : undefined),
      nameMistake: isTaken ? "The table already has this field." : undefined,
    };
  });
}

interface NewFieldsProps {
  readonly fields: readonly CheckedField[];
  readonly onChange: (fields: readonly NewField[]) => void;
}

export function NewFields({ fields, onChange }: NewFieldsProps): ReactNode {
  const drafts = fields.map(({ name, kind, text }) => ({ name, kind, text }));
  return (
    <>
      {fields.map(({ name, kind, text, mistake, nameMistake }, at) => {
        const change = (part: Partial<NewField>): void =>
          onChange(drafts.with(at, { ...drafts[at]!, ...part }));
        return (
          <div key={at} className="row-filter new-field" role="group" aria-label={`New field ${at + 1}`}>
            <TextField
              label="New field"
              dir="auto"
              value={name}
              mistake={nameMistake}
              onChange={(next) => change({ name: next })}
            />
            <SelectField
              label="Kind"
              value={kind}
              options={KINDS}
              onChange={(next) => change({ kind: next })}
            />
            <TextField
              label="Value"
              dir="auto"
              value={text}
              mistake={mistake}
              onChange={(next) => change({ text: next })}
            />
          </div>
        );
      })}
      <Button icon="plus" onClick={() => onChange([...drafts, BLANK_FIELD])}>
        Add a field
      </Button>
    </>
  );
}
