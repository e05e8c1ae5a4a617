import { useDraft, useTeam } from "@lattice/react";
import { useState, type SubmitEvent } from "react";
import { app } from "./app.ts";

interface Props {
  label: string;
  action: string;
  onSubmit: (text: string) => unknown;
  /** The name under which the text outlasts this form. A secret has none. */
  draft?: string;
  /** Keeps the text from spelling services. */
  isSecret?: boolean;
}

/** One line of text and a button. */
export function LineForm({ label, action, onSubmit, draft, isSecret }: Props) {
  const lasting = useDraft(useTeam(app), draft ?? "");
  const own = useState("");
  const [text, setText] = draft === undefined ? own : lasting;

  function submit(event: SubmitEvent) {
    event.preventDefault();
    onSubmit(text);
    setText("");
  }

  return (
    <form className="line-form" onSubmit={submit}>
      <input
        aria-label={label}
        placeholder={label}
        autoComplete="off"
        spellCheck={!isSecret}
        required
        value={text}
        onChange={({ target: { value } }) => setText(value.trim() === "" ? "" : value)}
      />
      <button>{action}</button>
    </form>
  );
}
