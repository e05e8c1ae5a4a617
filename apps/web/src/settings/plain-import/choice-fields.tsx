/** Offers options of an import: a checkbox for each choice, and a field for each option that takes any value. */
import { useState, type ReactNode } from "react";
import { CheckField } from "../../inputs/check-field.tsx";
import { TextField } from "../../inputs/text-field.tsx";
import { Button } from "../../parts/button.tsx";
import { UserText } from "../../parts/user-text.tsx";
import { labelOf, needsNumber, takesTyping, withChoice, type Choice } from "./choices.ts";

interface ChoiceFieldsProps {
  readonly offered: readonly Choice[];
  readonly chosen: readonly Choice[];
  readonly isDisabled: boolean;
  readonly onChange: (chosen: readonly Choice[]) => void;
}

export function ChoiceFields({ offered, chosen, isDisabled, onChange }: ChoiceFieldsProps): ReactNode {
  const all = [...offered, ...chosen];
  const complete = all.filter((each) => each.value !== undefined || !takesTyping(each));
  const boxes = new Map(complete.map((each) => [labelOf(each), each]));
  const typed = new Set(all.filter(takesTyping).map(({ option }) => option));
  if (all.length === 0) return null;
  return (
    <fieldset className="stack import-choices" aria-label="Options" disabled={isDisabled}>
      {Array.from(boxes, ([label, choice]) => (
        <CheckField
          key={label}
          isChecked={chosen.some((each) => labelOf(each) === label)}
          onChange={(isChecked) =>
            onChange(
              isChecked ? withChoice(chosen, choice) : chosen.filter((each) => labelOf(each) !== label),
            )
          }
        >
          <UserText text={label} />
        </CheckField>
      ))}
      {Array.from(typed, (option) => (
        <ValueForm
          key={option}
          label={labelOf({ option })}
          isNumber={needsNumber({ option })}
          onUse={(value) => onChange(withChoice(chosen, { option, value }))}
        />
      ))}
    </fieldset>
  );
}

interface ValueFormProps {
  readonly label: string;
  readonly isNumber: boolean;
  readonly onUse: (value: string) => void;
}

/** Each use checks the whole file again, so the form does not react to single letters. */
function ValueForm({ label, isNumber, onUse }: ValueFormProps): ReactNode {
  const [value, setValue] = useState("");
  return (
    <form
      className="import-value"
      onSubmit={(event) => {
        event.preventDefault();
        onUse(value);
      }}
    >
      <TextField
        label={label}
        value={value}
        onChange={setValue}
        required
        {...(isNumber && { inputMode: "numeric", pattern: "\\d+", title: "A whole number" })}
      />
      <Button type="submit" aria-label={`Use ${label}`}>
        Use
      </Button>
    </form>
  );
}
