import type { Flag } from "../line/flags.ts";
import { escapeText } from "../print/text.ts";

/** A word that completion offers. */
export interface Candidate {
  /** Not quoted. */
  readonly word: string;
  /** One line; may be empty. */
  readonly help: string;
  /** Whether the word is only the start of an argument, such as `prefix=`. */
  readonly isStart?: boolean;
}

export interface TypedWords {
  readonly before: readonly string[];
  /** The word being typed, so far. */
  readonly last: string;
  /** Flags that are valid here in addition to those of every line. */
  readonly flags?: readonly Flag[];
}

/** Whether a name that another member has chosen can be typed, and is then neither a flag nor trimmed. */
export function isTypable(name: string): boolean {
  return name !== "" && !name.startsWith("--") && escapeText(name.trim()) === name;
}
