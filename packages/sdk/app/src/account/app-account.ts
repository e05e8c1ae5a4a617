/**
 * Builds the members of an app that concern the account: `account`, `teams`, `joinAccount` and `recover`. The calls are
 * in `account-calls.ts`, and this file adds the live values.
 *
 * Those come from the node's status of the account, whose `isSaved` says whether a keeper has everything. Apps use it
 * to decide whether a sign-out is safe, so it must never be true too long. It is corrected here in two cases that the
 * node cannot report in time: an open team still holds typing, or has only just written.
 */
import type { AccountStatus } from "@lattice/handle";
import { liveOf } from "@lattice/store/live";
import { derived } from "../reading/derived.ts";
import { Watched } from "../reading/watched.ts";
import { afterWrites } from "../writing/after-writes.ts";
import { heldEdits } from "../writing/held-edits.ts";
import { accountAccess, type AccountHost } from "./account-access.ts";
import { accountCalls } from "./account-calls.ts";
import type { WithAccount } from "./account.ts";
import { watchAccount } from "./watch-account.ts";

/** Starts nothing: the node runs only during a call, or while the app watches a live value. */
export function appAccount(host: AccountHost): WithAccount {
  const { joinAccount, recover, ...methods } = accountCalls(host);
  const ofNode = watchedStatus(host);
  const status = derived([ofNode, heldEdits], () => withUnsaved(ofNode.read().value, heldEdits.teamIds()));
  const liveField = <Name extends keyof AccountStatus>(name: Name) =>
    liveOf(derived([status], () => status.read().value[name]));

  return {
    account: { ...methods, status: liveOf(status), isSaved: liveField("isSaved") },
    teams: liveField("teams"),
    joinAccount,
    recover,
  };
}

function watchedStatus(host: AccountHost): Watched<AccountStatus> {
  const { device } = accountAccess(host);
  const { keeperToken } = host.schema;
  // An app is never closed.
  const { signal: neverAborted } = new AbortController();

  const status = new Watched<AccountStatus>({
    empty: {
      state: "none",
      name: "",
      isPhraseSaved: false,
      passkeyCount: 0,
      isSaved: false,
      teams: [],
      devices: [],
      problems: [],
    },
    async *stream(signal) {
      afterWrites.add(onWrite);
      signal.addEventListener("abort", () => afterWrites.delete(onWrite));
      yield* watchAccount({ device, keeperToken, signal });
    },
    closed: neverAborted,
  });

  /**
   * The node reports a write a moment later, and a program may ask at once. So the team counts as unsaved until a fresh
   * status arrives.
   */
  function onWrite(teamId: string): void {
    const { value } = status.read();
    const passesForSaved = value.isSaved || value.teams.some((team) => team.id === teamId && team.isSaved);
    if (passesForSaved) status.refresh(withUnsaved(value, [teamId]));
  }

  return status;
}

/** Marks some teams as not saved, and with them the whole account. An id may also be that of the private tables. */
function withUnsaved(status: AccountStatus, teamIds: readonly string[]): AccountStatus {
  if (teamIds.length === 0) return status;
  const teams = status.teams.map((team) => (teamIds.includes(team.id) ? { ...team, isSaved: false } : team));
  return { ...status, isSaved: false, teams };
}
