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

/** Waits for its action, and shows why that has failed. If the action turns out to need a phrase or a choice, the form asks for it. */
export function ActionForm({ button, action, dryRun, canForce, children }: Props) {
  const [isBusy, setBusy] = useState(false);
  const [error, setError] = useState("");
  const [losses, setLosses] = useState("");
  const [inputs, setInputs] = useState<readonly string[]>([]);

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
      setInputs([]);
    } catch (caught) {
      const problem = problemOf(caught);
      setInputs([...inputs, ...inputsFor(problem)]);
      // The action may have removed its own form.
      if (form.isConnected) setError(wordsFor(problem));
      else showProblems([problem]);
    } finally {
      setBusy(false);
    }
  }

  function inputsFor({ code, advice }: Problem): string[] {
    const advises = (wanted: string) => advice.some(({ kind }) => kind === wanted);
    if (code === "phrase-needed") return advises("without-phrase") ? ["phrase", "withoutPhrase"] : ["phrase"];
    if (code === "phrase-wrong" || code === "phrase-invalid") return [];
    if (code === "account-exists") return ["bringTeams"];
    if (code === "old-phrase-needed") return ["oldPhrase", "force"];
    return canForce || (inputs.includes("bringTeams") && advises("force")) ? ["force"] : [];
  }

  const checkbox = (name: string, label: string) =>
    inputs.includes(name) && (
      <label>
        <input type="checkbox" name={name} /> {label}
      </label>
    );

  return (
    <form onSubmit={(event) => void submit(event)}>
      {children}
      {checkbox("bringTeams", "Both accounts are mine. All devices of the other one get my teams.")}
      {inputs.includes("phrase") && (
        <PhraseInput
          label={inputs.includes("bringTeams") ? "Phrase of the account that you join" : undefined}
          isOptional={inputs.includes("withoutPhrase")}
        />
      )}
      {inputs.includes("oldPhrase") && (
        <PhraseInput name="oldPhrase" label="Old phrase of this browser" isOptional />
      )}
      {checkbox("withoutPhrase", "I have lost it")}
      {checkbox("force", "even if data is lost")}
      {losses && <small role="alert">{losses}</small>}
      <button disabled={isBusy}>{losses ? `${button} anyway` : button}</button>
      {error && <small role="alert">{error}</small>}
    </form>
  );
}

/** Turns the inputs that a form has added into the options of a call. */
export function choicesIn({ phrase, oldPhrase, withoutPhrase, bringTeams, force }: Record<string, string>) {
  return {
    ...(withoutPhrase ? { withoutPhrase: true } : phrase && { phrase }),
    ...(oldPhrase && { oldPhrase }),
    ...(bringTeams && { bringTeams: true }),
    force: force === "on",
  };
}

export function TextInput({ name, label }: { name: string; label: string }) {
  return <input name={name} aria-label={label} placeholder={label} required maxLength={64} />;
}

/** A browser must neither remember the words, nor send them to a spelling service. */
export function PhraseInput({ name = "phrase", label = "Recovery phrase", isOptional = false }) {
  return (
    <input
      name={name}
      aria-label={label}
      placeholder={`${label} (twelve words)`}
      required={!isOptional}
      autoComplete="off"
      autoCapitalize="none"
      spellCheck={false}
    />
  );
}
