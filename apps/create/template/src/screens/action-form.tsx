import { problemOf } from "@lattice/app";
import { useState, type ReactNode, type SubmitEvent } from "react";
import { wordsFor } from "../problems.ts";

interface Props {
  readonly button: string;
  /** Gets the values of the named inputs. */
  readonly action: (values: Record<string, string>) => Promise<unknown>;
  readonly children?: ReactNode;
}

/** Waits for its action, and shows why that has failed. If the action turns out to need the phrase, the form asks for it. */
export function ActionForm({ button, action, children }: Props) {
  const [isBusy, setBusy] = useState(false);
  const [error, setError] = useState("");
  const [needsPhrase, setNeedsPhrase] = useState(false);

  async function submit(event: SubmitEvent<HTMLFormElement>) {
    event.preventDefault();
    const form = event.currentTarget;
    const values = Object.fromEntries(new FormData(form)) as Record<string, string>;
    setBusy(true);
    setError("");
    try {
      await action(values);
      form.reset();
      setNeedsPhrase(false);
    } catch (caught) {
      const problem = problemOf(caught);
      if (problem.code === "phrase-needed") setNeedsPhrase(true);
      setError(wordsFor(problem));
    } finally {
      setBusy(false);
    }
  }

  return (
    <form onSubmit={(event) => void submit(event)}>
      {children}
      {needsPhrase && <PhraseInput />}
      <button disabled={isBusy}>{button}</button>
      {error && <small role="alert">{error}</small>}
    </form>
  );
}

export function TextInput({ name, label }: { name: string; label: string }) {
  return <input name={name} aria-label={label} placeholder={label} required maxLength={64} />;
}

/** A browser must neither remember the words, nor send them to a spelling service. */
export function PhraseInput() {
  return (
    <input
      name="phrase"
      aria-label="Recovery phrase"
      placeholder="Your twelve words"
      required
      autoComplete="off"
      autoCapitalize="none"
      spellCheck={false}
    />
  );
}
