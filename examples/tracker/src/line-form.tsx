import { useState, type SubmitEvent } from "react";

interface Props {
  label: string;
  action: string;
  onSubmit: (text: string) => unknown;
  /** Keeps the text from spelling services. */
  isSecret?: boolean;
}

/** One line of text and a button. */
export function LineForm({ label, action, onSubmit, isSecret }: Props) {
  const [text, setText] = useState("");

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
        onChange={(event) => setText(event.target.value)}
      />
      <button>{action}</button>
    </form>
  );
}
