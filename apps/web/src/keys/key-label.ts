/** Shortens keys and values for a row, so that the part that matters stays visible. */
import { toHex } from "@lattice/model/internal/bytes";
import { findFolded } from "@lattice/model/internal/fold-for-search";
import { printableText } from "../text/bytes-text.ts";
import { shownText } from "../text/shown-text.ts";

const START_CHARACTERS = 20;
const END_CHARACTERS = 36;
/** Characters that stay before a match. With more, a narrow row would hide it. */
const CONTEXT_CHARACTERS = 10;

/** Omits the middle of a long key, because similar keys differ at their ends. The first match stays. */
export function keyLabel(key: Uint8Array, sought = ""): string {
  const text = printableText(key);
  const whole = text === undefined ? `0x${toHex(key)}` : shownText(text);
  const characters = Array.from(whole);
  const end = characters.length - END_CHARACTERS;
  if (end <= START_CHARACTERS + 1) return whole;
  const part = (from: number, to?: number): string => characters.slice(from, to).join("");
  const match = findFolded(whole, sought);
  const from = Array.from(whole.slice(0, match?.from)).length;
  const to = Array.from(whole.slice(0, match?.to)).length;
  if (match === undefined || to <= START_CHARACTERS || from >= end)
    return `${part(0, START_CHARACTERS)}…${part(end)}`;
  const start = Math.max(0, from - CONTEXT_CHARACTERS);
  const stop = Math.min(to, from + END_CHARACTERS);
  const rest =
    characters.length - stop > 2 * CONTEXT_CHARACTERS ? `…${part(-2 * CONTEXT_CHARACTERS)}` : part(stop);
  return `${start === 0 ? "" : "…"}${part(start, stop)}${rest}`;
}

/** Returns a value as one line that starts shortly before the first match. */
export function excerptLine(excerpt: string, sought: string): string {
  const line = shownText(excerpt.replace(/\s+/g, " "));
  const before = line.slice(0, findFolded(line, sought)?.from ?? 0);
  const characters = Array.from(before);
  if (characters.length <= CONTEXT_CHARACTERS + 1) return line;
  return `…${characters.slice(-CONTEXT_CHARACTERS).join("")}${line.slice(before.length)}`;
}

/** The parts at odd positions are the matches. They are found as the node finds them. */
export function splitAtMatches(text: string, sought: string): string[] {
  const parts: string[] = [];
  let rest = text;
  for (let match = findFolded(rest, sought); match !== undefined; match = findFolded(rest, sought)) {
    parts.push(rest.slice(0, match.from), rest.slice(match.from, match.to));
    rest = rest.slice(match.to);
  }
  return [...parts, rest];
}
