import { advice, coded, codeIn, LatticeError, reason, reasonOf } from "@lattice/model";

/**
 * Rethrows the error of a join in words that fit a recovery. Core.
 *
 * A recovery joins the account's store with the phrase, at a device or a keeper. A join words its errors for a user
 * with an invite. `isPhraseRight` says that this node knows the phrase to be its user's.
 */
export function explainForRecovery(cause: unknown, { isPhraseRight = false } = {}): never {
  const problem = codeIn(reasonOf(cause))?.code;
  if (problem === "nobody-reachable")
    throw new LatticeError("unavailable", coded("keeper-unreachable", {}, reasonOf(cause)), { cause });
  // A keeper that was restored from a backup may have lost the account. The keeper's own message stays, so that the
  // user does not doubt a good phrase.
  if (problem === "keeper-restored") throw new LatticeError("not-found", reasonOf(cause), { cause });
  // A peer answers `invite-invalid` if it lacks the store, or if the store does not have the phrase.
  if (LatticeError.from(cause).code !== "invite-invalid") throw cause;
  const what = isPhraseRight
    ? "the phrase is right, but the keeper or device does not have its account:"
    : "the keeper or device has no account with this phrase: check the phrase; if it is right, the account is elsewhere or was lost there, so";
  const text = reason`${what} try another device of yours or the keeper of another team; if a team has no keeper or another one, get its link from a member and ${advice("join-team", "join")} with it and the phrase, which brings back the team but no private tables, and then ${advice("save-account", "save the account")}`;
  throw new LatticeError("not-found", coded("account-not-found", {}, text), { cause });
}
