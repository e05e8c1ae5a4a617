/** The parts of a note that points at a cell of an imported file, and names the flag that helps. */
import { cutText } from "@lattice/model";

export interface Cell {
  readonly line: number;
  readonly text: string;
}

const SHOWN_LENGTH_MAX = 40;

export function placeOf({ line, text }: Cell): string {
  return `${quoted(text)} in line ${line}`;
}

/** Quotes a cell for a note, and shortens it. The last argument of `cutText` gives each character the length 1. */
export function quoted(text: string): string {
  return JSON.stringify(cutText(text, SHOWN_LENGTH_MAX, () => 1));
}

/** Writes a flag so that it can be pasted into a shell, even for a column such as `Amount ($)`. */
export function flagFor(flag: string, value: string): string {
  // A word of its own that starts with two hyphens would count as the next flag.
  const joint = value.startsWith("--") ? "=" : " ";
  return `--${flag}${joint}'${value.replaceAll("'", "'\\''")}'`;
}
