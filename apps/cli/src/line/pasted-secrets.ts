/** Recognizes secrets by their form, because people also paste them after the wrong command. */
import { UsageError } from "../errors.ts";

const SECRET = /lattice(account|keeper)?[12][a-z2-7]{32}/i;
const KINDS: Readonly<Record<string, readonly [what: string, command: string]>> = {
  invite: ["an invite", "team join"],
  account: ["the link of an account", "account join"],
  keeper: ["a keeper's token", "keeper add"],
};

/** Whether the text has an invite, an account's link or a keeper's token. */
export function hasSecret(text: string): boolean {
  return SECRET.test(text);
}

/** Throws if the argument is a secret that belongs to another command than `command`. The error does not repeat it. */
export function rejectStraySecret(command: string, argument: string): void {
  const found = SECRET.exec(argument);
  if (found === null) return;
  const [what, meant] = KINDS[found[1]?.toLowerCase() ?? "invite"]!;
  if (meant !== command) throw new UsageError(`this is ${what}; use "${meant}" instead of "${command}"`);
}
