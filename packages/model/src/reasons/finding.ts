/** The result of a check, from a node's diagnosis to the lines of `node doctor`. */
import type { Reason } from "./reason.ts";

export interface Finding<Text extends Reason = Reason> {
  /** The name of the check, in one or two words. */
  readonly check: string;
  /** A `problem` does not work, and a `warning` needs a person. `syncing` should pass by itself, and a `note` is a choice. */
  readonly verdict: "problem" | "warning" | "syncing" | "note" | "ok";
  readonly text: Text;
  /** What to do; absent or empty if no action is needed. */
  readonly remedy?: Text;
  /** Further lines, such as one for each address. */
  readonly details?: Text[];
  /** The member that it is about. */
  readonly peer?: Uint8Array;
  /** How many conflicts, changes or files. */
  readonly count?: number;
}

/** A finding with all that a message of the API needs. */
export type WholeFinding<Text extends Reason = Reason> = Required<Omit<Finding<Text>, "peer" | "count">>;

export function ok<Text extends Reason>(check: string, text: Text): WholeFinding<Text | ""> {
  return { check, verdict: "ok", text, details: [], remedy: "" };
}

export function warning<Text extends Reason>(
  check: string,
  text: Text,
  remedy: Text | "" = "",
): WholeFinding<Text | ""> {
  return { ...ok(check, text), verdict: "warning", remedy };
}

export function problem<Text extends Reason>(
  check: string,
  text: Text,
  remedy: Text | "" = "",
): WholeFinding<Text | ""> {
  return { ...ok(check, text), verdict: "problem", remedy };
}
