/** Recognizes secrets by their form, because people also paste them after the wrong command, or without one. */
import { tokenKind, type TokenKind } from "@lattice/model/internal/pasted";
import { hideSecrets, UsageError } from "../errors.ts";

const KINDS: Readonly<Record<TokenKind, readonly [what: string, command: string]>> = {
  invite: ["an invite", "team join"],
  link: ["the link of a team", "team join"],
  account: ["the link of an account", "account join"],
  keeper: ["a keeper's token", "keeper add"],
};

/** Whether the text has an invite, an account's link or a keeper's token, or a line of one. */
export function hasSecret(text: string): boolean {
  return hideSecrets(text) !== text;
}

/** Throws if the argument is a secret that belongs to another command than `command`. The error does not repeat it. */
export function rejectStraySecret(command: string, argument: string): void {
  const kind = tokenKind(argument);
  if (kind === undefined || (kind !== "link" && !hasSecret(argument))) return;
  const [what, meant] = KINDS[kind];
  if (meant !== command) throw new UsageError(`this is ${what}; use "${meant}" instead of "${command}"`);
}

/** Throws if a token, or a line of one, is in the place of a command. */
export function rejectSecretAsCommand(name: string): void {
  const kind = tokenKind(name);
  if (kind !== "link" && !hasSecret(name)) return;
  if (kind === undefined)
    throw new UsageError("this looks like a part of an invite or a token; put quotes around all its lines");
  const [what, meant] = KINDS[kind];
  throw new UsageError(`this is ${what}, not a command; put "${meant}" before it`);
}
