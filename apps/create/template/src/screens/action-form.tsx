import { problemOf, type Problem } from "@lattice/app";
import { useState, type ReactNode, type SubmitEvent } from "react";
import { showProblems } from "../errors.ts";
import { wordsFor } from "../problems.ts";

interface Props {
  readonly button: string;
  /** Gets the values of the named inputs, and may resolve with warnings. */
  readonly action: (values: Record<string, string>) => Promise<unknown>;
  /** Runs first. If it finds losses, the form shows them, and acts only on a second click. */
  readonly dryRun?: (values: Record<string, string>) => Promise<Problem[]>;
  /** After a refusal, the form then offers the input `force`. */
  readonly canForce?: boolean;
  readonly children?: ReactNode;
}

/** Waits for its action, and shows why that has failed. If the action turns out to need the phrase, the form asks for it. */
export function ActionForm({ button, action, dryRun, canForce, children }: Props) {
  const [isBusy, setBusy] = useState(false);
  const [error, setError] = useState("");
  const [losses, setLosses] = useState("");
  const [needsPhrase, setNeedsPhrase] = useState(false);
  const [offersForce, setOffersForce] = useState(false);

  async function submit(event: SubmitEvent<HTMLFormElement>) {
    event.preventDefault();
    const form = event.currentTarget;
    const values = Object.fromEntries(new FormData(form)) as Record<string, string>;
    setBusy(true);
    setError("");
    try {
      const found = [...new Set((await dryRun?.(values))?.map(wordsFor))].join(" ");
      setLosses(found);
      if (found !== "" && found !== losses) return;
      const warnings = await action(values);
      if (Array.isArray(warnings)) showProblems(warnings as Problem[]);
      form.reset();
      setLosses("");
      setNeedsPhrase(false);
      setOffersForce(false);
    } catch (caught) {
      const problem = problemOf(caught);
      if (problem.code === "phrase-needed") setNeedsPhrase(true);
      else if (canForce && !["phrase-wrong", "phrase-invalid"].includes(problem.code)) setOffersForce(true);
      // The action may have removed its own form.
      if (form.isConnected) setError(wordsFor(problem));
      else showProblems([problem]);
    } finally {
      setBusy(false);
    }
  }

  return (
    <form onSubmit={(event) => void submit(event)}>
      {children}
      {needsPhrase && <PhraseInput />}
      {offersForce && (
        <label>
          <input type="checkbox" name="force" /> even if data is lost
        </label>
      )}
      {losses && <small role="alert">{losses}</small>}
      <button disabled={isBusy}>{losses ? `${button} anyway` : button}</button>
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
