import { checkArguments, checkOptions } from "@lattice/model/check-arguments";
import { LatticeError } from "@lattice/model/errors";
import type { Opened } from "./calls.ts";
import type { CreateOptions, TeamOptions } from "./device.ts";
import { TEAM_CHILD } from "./limits.ts";
import type { Share } from "./share.ts";
import { showAdvice } from "./show-advice.ts";
import { windowMsOf } from "./window.ts";

/** Both forms of `Device.create` in one. */
export type Creation<Client> = TeamOptions<Client> & { readonly isTeam: boolean };

/** A name with a token means a team too, or a caller without types would get a store that is not encrypted. */
export function creationOf<Client>(
  first: string | TeamOptions<Client>,
  second?: CreateOptions<Client>,
): Creation<Client> {
  const isObject = typeof first === "object" && second === undefined;
  if (!isObject)
    checkArguments("create", [first, second], ["the name of the store: string", "the options: object"]);
  const given = (isObject ? first : { name: first, ...second }) as TeamOptions<Client>;
  checkOptions<TeamOptions<unknown>>("create", given, {
    name: "string",
    type: "any?",
    phrase: "string?",
    token: "string?",
    keeper: "string?",
    child: "string?",
    window: "any?",
    isForAccount: "boolean?",
    signal: "signal?",
  });
  const isTeam = isObject || "token" in given || "keeper" in given;
  if (!isObject && given.name !== first)
    throw new LatticeError("invalid-argument", "create has got two names: pass only one");
  if (!isTeam && !given.isForAccount && (given.window ?? given.child) !== undefined)
    throw new LatticeError(
      "invalid-argument",
      "create: only a team on a keeper has a child and a window: use createChild",
    );
  return { ...given, isTeam };
}

export async function createOver(
  { calls }: Share,
  creation: Creation<unknown>,
  more?: { readonly isFirst: true },
): Promise<Opened> {
  const { name, phrase, token, keeper: address, child = TEAM_CHILD, window, signal } = creation;
  const root = { name, type: creation.type.type, phrase, ...more };
  const { isTeam, isForAccount } = creation;
  if (!isTeam && !isForAccount) return await calls.request("create", root, { signal, isWrite: true });
  const windowMs = window === undefined ? undefined : windowMsOf(window);
  const team = { ...root, token, address, child, windowMs, isAlone: !isTeam };
  // Only a team with a keeper is found again by a call that runs twice.
  const how = { signal, isWrite: !isTeam };
  return showAdvice(await calls.request(isForAccount ? "createAccountTeam" : "createTeam", team, how));
}
