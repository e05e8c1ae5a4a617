/** What leaving a team and deleting an account have in common: the user's choices, the refusals and the warnings. */
import type { Store } from "@lattice/kernel";
import { advice, coded, codeIn, LatticeError, reason, type Reason } from "@lattice/model";
import { teamName } from "../../../../stores/store-name.ts";
import type { OwnAccount } from "../own-account.ts";
import { rootLabel } from "../selectors.ts";
import { whyNotEntered } from "../teams/team-joiner.ts";
import type { LeaveChoices } from "./leaving-rules.ts";

const FORCE = advice("force", "force it");

export interface LeaveRequest extends LeaveChoices {
  /**
   * The recovery phrase. A key can remove only younger keys of its person, so only the phrase can take all devices out
   * of a team.
   */
  readonly phrase?: string | undefined;
  readonly signal: AbortSignal;
}

/**
 * Returns the account's phrase: the given one, or else the one that is still on this device. Without either, it throws
 * an error that names the `action`, unless the user says that the phrase is lost. It returns undefined then.
 */
export function phraseFor(own: OwnAccount, request: LeaveRequest, action: string): string | undefined {
  const phrase = request.phrase ?? own.phrase.unsaved;
  if (phrase !== undefined) {
    own.phrase.assert(phrase);
    return phrase;
  }
  if (request.withoutPhrase === true) return undefined;
  const text = reason`${action} needs the recovery phrase: ${advice("give-phrase", "give the phrase")}, or ${advice("without-phrase", "go on without it")} if it is lost`;
  throw new LatticeError("permission-denied", coded("phrase-needed", {}, text));
}

export function onlyOwner(root: Store): LatticeError {
  const team = teamName(root);
  const hasOtherMembers = root.system.memberKeys().length > root.system.devicesOf(root.author).length;
  const nameOwner = hasOtherMembers
    ? reason`${advice("name-owner", "make another member an owner")}, or `
    : "";
  const text = reason`you are the only owner of "${team}": ${nameOwner}${advice("destroy", "destroy it")}`;
  return new LatticeError("failed-precondition", coded("only-owner", { team }, text));
}

/**
 * The error for a root that has not synced. A *keeper* is a server that stores the root. If one answers but refuses,
 * the error gives its reason instead of "unreachable".
 */
export function notSynced(own: OwnAccount, root: Store): LatticeError {
  const { keepers } = own.encryption;
  const label = rootLabel(root);
  const [trouble] = keepers.troubles(root);
  if (trouble === undefined) return unreachable(label);
  return new LatticeError("unavailable", reason`${label} cannot sync, because ${trouble}; or ${FORCE}`);
}

/** The error for a team that this device could not enter. */
export function notEntered(team: string, cause: LatticeError): LatticeError {
  const why = whyNotEntered(cause);
  if (codeIn(why)?.code === "nobody-reachable") return unreachable(`"${team}"`, reason` (${why})`);
  // `member-behind`: each peer that has answered lacks the team's latest changes of members.
  const remedy = codeIn(why)?.code === "member-behind" ? ": start a device that has them," : ";";
  const text = reason`this device must enter "${team}" to leave it, but ${why}${remedy} or ${FORCE}`;
  return new LatticeError("unavailable", coded("team-missing", { team }, text));
}

function unreachable(label: string, detail: Reason = ""): LatticeError {
  const text = reason`cannot reach a keeper or a member of ${label}${detail}: ${advice("retry", "try again")} when one is online, or ${FORCE}`;
  return new LatticeError("unavailable", coded("keeper-unreachable", {}, text));
}

/** The warning for a team that this device could not enter, and so could not leave. */
export function allKeysRemain(team: string): Reason {
  return keysRemain(
    team,
    "all your devices that are in it, and the recovery phrase",
    advice("ask-admin", "ask an admin", "an admin"),
  );
}

/** `keys` names the devices and phrases that stay. `seniors` says who may remove them, if anybody may. */
export function keysRemain(team: string, keys: string, seniors: Reason | undefined): Reason {
  const remedy = seniors ? reason`${seniors} to remove you` : "nobody outranks them, so they stay";
  const text = reason`this device cannot take these out of "${team}": ${keys}; ${remedy}`;
  return coded("keys-remain", { team, keys }, text);
}
