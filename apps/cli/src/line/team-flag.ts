/** `--team` is another name for `--store`. A method may have a field of that name, so each caller says where the flag is its own. */
import type { Flag } from "./flags.ts";

export const TEAM_FLAG: Flag = { name: "team", value: "TEAM", help: "team to use, if there are several" };

/** Renames the flag in the first words, up to `--`. */
export function teamAsStore(words: readonly string[], count = words.length): string[] {
  const end = words.includes("--") ? Math.min(count, words.indexOf("--")) : count;
  return words.map((word, at) => (at < end ? word.replace(/^--team(?==|$)/, "--store") : word));
}
