/**
 * Decides which lines of the prompt go into the history file. No erasure can reach that file, so it never gets the data
 * of a store: neither values, nor keys, nor the conditions of a query. Only the memory of an open prompt has those.
 */
import { LatticeError } from "@lattice/model";
import type { Command } from "../commands/command.ts";
import { findCommand, isAboutPeople, parseCommand } from "../commands/registry.ts";
import { replacedCommand } from "../commands/successors.ts";
import { hasSecret } from "../line/pasted-secrets.ts";
import { splitWords } from "../line/tokenizer.ts";
import { looksLikePhrase } from "../people/phrase-flags.ts";
import type { StateFiles } from "../session/state-files.ts";

/** Returns the saved lines, latest first. Removes from the file what it must not have. */
export function cleanHistory(files: StateFiles): string[] {
  const found = files.readHistory();
  const kept = found.filter(isSaved);
  if (kept.length < found.length) files.writeHistory(kept);
  return kept;
}

/** A line that is not a valid command of the table calls a method of a store, or is a typing error of such a call. */
export function isSaved(line: string): boolean {
  const { words, open } = splitWords(line);
  const command = findCommand(words);
  if (command === undefined || open !== undefined || line.includes("\n") || isSecret(line)) return false;
  return words.length === command.path.length || (!takesData(command) && hasPlainArguments(command, words));
}

/** Whether not even the open prompt may remember the line. */
export function isSecret(line: string): boolean {
  if (hasSecret(line)) return true;
  const { words } = splitWords(line);
  const command = findCommand(words);
  // A recovery phrase may be pasted too early, or into the wrong place.
  if (command === undefined)
    return (/^[a-z\s]+$/i.test(line) || replacedCommand(words) !== undefined) && looksLikePhrase(words);
  return command.secret === true || (isAboutPeople(command) && looksLikePhrase(words));
}

/** Whether the command removes data for good. The open prompt then forgets its lines with data too. */
export function erases(words: readonly string[]): boolean {
  return ["erase", "destroy", "delete"].includes(findCommand(words)?.path.at(-1) ?? "");
}

/** The flags of clusters and keepers can have passwords. A command that passes its words on takes any text. */
function takesData({ group, isAboutData, positionals = [] }: Command): boolean {
  if (isAboutData === true || group === "cluster" || group === "hosting") return true;
  return positionals.some(({ rest, plain }) => rest === true && plain !== true);
}

/** Whether the arguments are valid and name no key. With `--help`, nothing checks them. */
function hasPlainArguments(command: Command, words: readonly string[]): boolean {
  try {
    const { values, switches } = parseCommand(command, words).given;
    return !values.has("key") && !values.has("prefix") && !switches.has("help");
  } catch (error) {
    if (error instanceof LatticeError) return false;
    throw error;
  }
}
