/** The names that are no longer commands, and what to type instead. */
import { UsageError } from "../errors.ts";

/** The first name that fits counts, so a word alone comes after the names that start with it. */
const SUCCESSORS: readonly (readonly [name: string, instead: string])[] = [
  ["join", '"team join"'],
  ["person create", '"account save"'],
  ["person replace-phrase", '"account new-phrase --phrase"'],
  ["person recover", '"team join LINK --phrase-file FILE", or "store import BACKUP --phrase"'],
  ["person rename", '"account rename"'],
  ["person", 'the commands of "help account"'],
  ["device add", '"account link"'],
  ["device list", '"peer list"'],
  ["device remove", '"account remove-device" for a device of yours, or "peer revoke"'],
  ["device", '"account link", "peer list" or "peer revoke"'],
  ["store leave", '"team leave TEAM", with --this-device if your other devices stay'],
];

/** Returns the error for a line that starts with such a name. It repeats no argument, because one may be a secret. */
export function replacedCommand(words: readonly string[]): UsageError | undefined {
  const found = SUCCESSORS.find(([name]) => name.split(" ").every((word, at) => words[at] === word));
  return found && new UsageError(`"${found[0]}" is no longer a command; use ${found[1]}`);
}

export function rejectReplacedCommand(words: readonly string[]): void {
  const error = replacedCommand(words);
  if (error !== undefined) throw error;
}
