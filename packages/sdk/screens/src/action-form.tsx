import { problemOf, type Problem } from "@lattice/app";
import { lazy, Suspense, useState, type ReactNode, type SubmitEvent } from "react";
import { useScreens } from "./screens-context.ts";
import { wordsForAll } from "./texts/words-for.ts";
import { showProblems } from "./errors.ts";
import { track } from "./running-actions.ts";
import { closeDialog } from "./ui/dialog.tsx";
import { Icon, type IconName } from "./ui/icon.tsx";

const AddedInputs = lazy(async () => ({ default: (await import("./added-inputs.tsx")).AddedInputs }));

/** Those of a form's named inputs. */
export type Values = Record<string, string>;

interface Props {
  readonly button: string;
  readonly icon?: IconName;
  readonly look?: "primary" | "secondary" | "danger";
  /** May resolve with warnings. */
  readonly action: (values: Values) => Promise<unknown>;
  /** Runs first. If it finds losses, the form shows them, and acts only on a second click. */
  readonly dryRun?: (values: Values) => Promise<Problem[]>;
  /** After a refusal, the form then offers the input `force`. */
  readonly canForce?: boolean;
  /** Closes the dialog around the form after the action, and offers to cancel. */
  readonly closes?: boolean;
  readonly children?: ReactNode;
}

/** Waits for its action, and shows why that has failed. If the action turns out to need a phrase or a choice, the form asks for it. */
export function ActionForm({
  button,
  icon,
  look = "primary",
  action,
  dryRun,
  canForce,
  closes,
  children,
}: Props) {
  const { texts, onError } = useScreens();
  const [isBusy, setBusy] = useState(false);
  const [error, setError] = useState<Pick<Problem, "code" | "text">>();
  const [losses, setLosses] = useState("");
  const [inputs, setInputs] = useState<readonly string[]>([]);

  async function submit(event: SubmitEvent<HTMLFormElement>) {
    event.preventDefault();
    // A disabled button would lose the focus.
    if (isBusy) return;
    const form = event.currentTarget;
    const values = Object.fromEntries(new FormData(form)) as Values;
    setBusy(true);
    setError(undefined);
    try {
      const found = dryRun ? await wordsForAll(await dryRun(values), texts) : "";
      setLosses(found);
      if (found !== "" && found !== losses) return;
      const warnings = await track(action(values));
      if (Array.isArray(warnings)) showProblems(warnings as Problem[], texts);
      if (closes) form.closest("dialog")?.close();
      setLosses("");
      setInputs([]);
    } catch (caught) {
      const problem = problemOf(caught);
      onError?.(problem);
      const text = await wordsForAll([problem], texts);
      setInputs([...inputs, ...inputsFor(problem)]);
      // The action may have removed its own form.
      if (form.isConnected) setError({ code: problem.code, text });
      showProblems([...(form.isConnected ? [] : [problem]), ...(problem.warnings ?? [])], texts);
    } finally {
      setBusy(false);
    }
  }

  function inputsFor({ code, advice }: Problem): string[] {
    const advises = (wanted: string) => advice.some(({ kind }) => kind === wanted);
    if (advises("without-phrase")) return ["phrase", "withoutPhrase"];
    if (canForce && advises("give-phrase") && advises("force")) return ["phrase", "force"];
    if (code === "phrase-needed" || advises("give-earlier-phrase")) return ["phrase"];
    if (code === "phrase-wrong" || code === "phrase-invalid") return [];
    if (code === "account-exists") return ["bringTeams"];
    if (code === "old-phrase-needed") return ["oldPhrase", "force"];
    return canForce || (inputs.includes("bringTeams") && advises("force")) ? ["force"] : [];
  }

  return (
    <form className="lattice-stack" onSubmit={(event) => void submit(event)}>
      {children}
      {error && (
        <p role="alert" className={error.code === "phrase-needed" ? "lattice-question" : "lattice-error"}>
          {error.text}
        </p>
      )}
      <Suspense>{inputs.length > 0 && <AddedInputs names={inputs} />}</Suspense>
      {/* A refusal can repeat what the dry run has found. */}
      {losses && losses !== error?.text && (
        <p role="alert" className="lattice-error">
          {losses}
        </p>
      )}
      <div className="lattice-buttons">
        {closes && (
          <button type="button" onClick={closeDialog}>
            {texts.cancel}
          </button>
        )}
        <button className={`lattice-${look}`} aria-busy={isBusy} aria-disabled={isBusy}>
          {icon && <Icon name={icon} />}
          {losses ? texts.confirmLosses(button) : button}
        </button>
      </div>
    </form>
  );
}

/** Turns the inputs that a form has added into the options of a call. */
export function choicesIn({ phrase, withoutPhrase, force }: Values) {
  return { ...(withoutPhrase ? { withoutPhrase: true } : phrase && { phrase }), force: force === "on" };
}

/** The same for a call that enters an account. */
export function moveChoicesIn({ phrase, oldPhrase, bringTeams, force }: Values) {
  return {
    ...(phrase && { phrase }),
    ...(oldPhrase && { oldPhrase }),
    ...(bringTeams && { bringTeams: true }),
    force: force === "on",
  };
}
