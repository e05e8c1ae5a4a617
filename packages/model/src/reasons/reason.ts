/**
 * Reasons: what is wrong, and what to do about it.
 *
 * The code that finds a problem does not know who will read about it. A person at a prompt can run a command,
 * a person on a page can press a button, and a program can do neither. So a reason has neutral words that suit
 * everybody, and each piece of advice in it is also data:
 *
 *     reason`the state does not match the log: ${advice("rebuild", "rebuild the store")}`
 *
 * An edge, such as the command line, has a `Wording`: its own words for the kinds of advice that it knows.
 * `say` puts them in place of the neutral ones. Programs look at the kinds, never at the words.
 *
 * An app words a reason for its own users, in their language. So those that it meets also have a code and data; see `coded`.
 *
 * A `LatticeError` accepts a reason as its message and carries the advice in its details; see `reasonOf`.
 */
import type { AdviceKind } from "./advice-kind.ts";
import type { ProblemCode, ProblemData } from "./problem-data.ts";

/** A line for people. A plain string is a reason without advice that an edge could improve. */
export type Reason =
  | string
  | { readonly text: string; readonly advice: readonly Advice[]; readonly problem?: Coded };

export interface Coded {
  readonly code: ProblemCode;
  readonly data: Readonly<Record<string, string | number>>;
}

export interface Advice {
  readonly kind: AdviceKind;
  /** The words that stand for this advice in the text of its reason. */
  readonly text: string;
  /** What the advice is about, if its kind says so. */
  readonly subject?: string | undefined;
}

/** The words of one edge. Advice of any other kind keeps its neutral words. */
export type Wording = { readonly [Kind in AdviceKind]?: string | ((subject: string) => string) };

/** Returns a piece of advice to put into a reason. `text` must not occur earlier in that reason as whole words. */
export function advice(kind: AdviceKind, text: string, subject?: string): Reason {
  return { text, advice: [{ kind, text, subject }] };
}

/** Says as data what is wrong. A reason that quotes this one has that too, unless it gets a code of its own. */
export function coded<Code extends ProblemCode>(code: Code, data: ProblemData[Code], said: Reason): Reason {
  return { text: say(said), advice: adviceIn(said), problem: { code, data } };
}

export function codeIn(said: Reason): Coded | undefined {
  return typeof said === "string" ? undefined : said.problem;
}

/** Builds a reason like a template string, and keeps the advice of the reasons in it. */
export function reason(words: TemplateStringsArray, ...parts: readonly (Reason | number)[]): Reason {
  const all = parts.map((part) => (typeof part === "number" ? `${part}` : part));
  return joinReasons(words.flatMap((word, at) => [word, all[at] ?? ""]));
}

export function joinReasons(parts: readonly Reason[], separator = ""): Reason {
  const text = parts.map((part) => say(part)).join(separator);
  return reasonWith(text, parts.flatMap(adviceIn), parts.map(codeIn).find(Boolean));
}

export function reasonWith(text: string, all: readonly Advice[], problem: Coded | undefined): Reason {
  return all.length === 0 && !problem ? text : { text, advice: all, ...(problem && { problem }) };
}

export function adviceIn(said: Reason): readonly Advice[] {
  return typeof said === "string" ? [] : said.advice;
}

/** Returns the line in the words of an edge, or in neutral words. */
export function say(said: Reason, wording?: Wording): string {
  if (typeof said === "string") return said;
  return wording === undefined ? said.text : say(reword(said, wording));
}

/** The result still has its advice, so another edge can reword it again. */
export function reword(said: Reason, wording: Wording): Reason {
  let done = "";
  let rest = say(said);
  const all = adviceIn(said).flatMap((each) => {
    const at = indexOfWords(rest, each.text);
    // The line was shortened on its way, or it does not quote its cause.
    if (at < 0) return [];
    const words = Object.hasOwn(wording, each.kind) ? wording[each.kind]! : each.text;
    const text = typeof words === "string" ? words : words(each.subject ?? "");
    done = done + rest.slice(0, at) + text;
    rest = rest.slice(at + each.text.length);
    return { ...each, text };
  });
  const problem = codeIn(said);
  return { text: done + rest, advice: all, ...(problem && { problem }) };
}

/** Like `indexOf`, but skips a match within a longer word, such as "recover" in "recovery". */
function indexOfWords(line: string, words: string): number {
  const isInsideWord = (at: number): boolean => at > 0 && /^\w\w/.test(line.slice(at - 1));
  let at = line.indexOf(words);
  while (at >= 0 && (isInsideWord(at) || isInsideWord(at + words.length))) at = line.indexOf(words, at + 1);
  return at;
}
