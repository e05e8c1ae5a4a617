/** Puts a pasted token together again, after the shell or the prompt has split it into words or lines. */
import { tokenKind } from "@lattice/model/internal/pasted";
import { wholeToken } from "@lattice/model/internal/whole-token";
import type { Command } from "../commands/command.ts";
import { UsageError } from "../errors.ts";
import { hasSecret } from "./pasted-secrets.ts";

const TOKEN_ARGUMENTS: ReadonlySet<string> = new Set(["invite", "link", "token", "keeper", "address"]);

/** Whether the command's only argument can be a token, and the words have one. All of them are then that argument. */
export function isPastedToken({ positionals = [] }: Command, words: readonly string[]): boolean {
  const takesToken = positionals.length === 1 && TOKEN_ARGUMENTS.has(positionals[0]!.name);
  return takesToken && tokenKind(words.join(" ")) !== undefined;
}

/** Leaves a damaged token to the node, which knows where to get a new one. */
export function joinToken(words: readonly string[]): string {
  return wholeToken(words.join(" ")) ?? words.join(" ");
}

/** Gives each flag for a token the words up to the end of that token. Later words are other arguments. */
export function joinTokenFlags({ flags = [] }: Command, given: readonly string[]): readonly string[] {
  const words = [...given];
  for (const { name } of flags.filter(({ value }) => value === "TOKEN")) {
    const at = words.findIndex((word) => word.split("=", 1)[0] === `--${name}`);
    if (at < 0) continue;
    const next = words.findIndex((word, index) => index > at && word.startsWith("--"));
    const own = words.slice(at, next < 0 ? undefined : next);
    const count = 1 + own.findIndex((_, last) => wholeToken(own.slice(0, last + 1).join(" ")) !== undefined);
    if (count > 0) words.splice(at, count, `--${name}=${joinToken(own.slice(0, count))}`);
    else if (own.filter(hasSecret).length > 1)
      throw new UsageError(`--${name}: the token is incomplete or damaged: copy all of it`);
  }
  return words;
}

/** Whether the line ends inside a token that the next line continues. */
export function isWrapped(line: string, next: string): boolean {
  if (tokenKind(line) === undefined || tokenKind(next) !== undefined) return false;
  try {
    return wholeToken(line) === undefined && (hasSecret(next) || wholeToken(`${line} ${next}`) !== undefined);
  } catch {
    // The line has several tokens, which its command reports.
    return false;
  }
}
