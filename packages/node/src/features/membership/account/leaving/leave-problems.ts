/**
 * The errors and warnings that leaving a team and deleting an account have in common. Each says what is in the way, and
 * what the user can do about it. A *root* is the top store of a team or of the account.
 */
import type { Store } from "@lattice/kernel";
import { advice, coded, codeIn, LatticeError, reason, type Reason } from "@lattice/model";
import { teamName } from "../../../../stores/store-name.ts";
import type { OwnAccount } from "../own-account.ts";
import { rootLabel } from "../selectors.ts";
import { whyNotEntered } from "../teams/team-joiner.ts";

const FORCE = advice("force", "force it");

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
 * The error for a root that has not synced. If a keeper answers but refuses, the error gives its reason instead of
 * "unreachable".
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
