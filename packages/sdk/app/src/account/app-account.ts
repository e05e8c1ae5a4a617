/**
 * Builds the members of an app that concern the account: `account`, `teams`, `onNotice`, `joinAccount` and `recover`.
 * The calls are in `account-calls.ts`, and this file adds the live values.
 *
 * Those come from the node's status of the account, whose `isSaved` says whether a keeper has everything. Apps use it
 * to decide whether a sign-out is safe, so it must turn false as soon as there is a new edit. It is corrected here in
 * two cases that the node cannot report in time: an open team still holds typing or read marks that it writes with
 * a delay (`heldEdits`, `heldMarks`), or it has only just written (it then calls the listeners in `afterWrites`). Both are shared by the
 * whole program, because open teams and the account do not know each other.
 */
import type { AccountStatus } from "@lattice/handle";
import { checkCalls } from "@lattice/model";
import { liveOf } from "@lattice/store/live";
import { ACCOUNT_RULES } from "../app-rules.ts";
import { derived } from "../reading/derived.ts";
import { Watched } from "../reading/watched.ts";
import { afterWrites } from "../writing/after-writes.ts";
import { heldEdits, heldMarks } from "../writing/held-edits.ts";
import { accountAccess, type AccountHost } from "./account-access.ts";
import { accountCalls } from "./account-calls.ts";
import type { WithAccount } from "./account.ts";
import { watchAccount } from "./watch-account.ts";

/** The status until the node has reported, and after a sign-out. */
const NO_ACCOUNT: AccountStatus = {
  state: "none",
  name: "",
  isPhraseSaved: false,
  passkeyCount: 0,
  isOnline: false,
  isSaved: false,
  teams: [],
  devices: [],
  problems: [],
};

/** Starts nothing: the node runs only during a call, or while the app watches a live value. */
export function appAccount(host: AccountHost): WithAccount {
  const ofNode = watchedStatus(host);
  const { joinAccount, recover, ...methods } = accountCalls({
    ...host,
    // The next node needs a moment to start. Until then, the status would still name the person who has signed out.
    holdCallsDuring: (signOut) => host.holdCallsDuring(signOut).then(() => ofNode.refresh(NO_ACCOUNT)),
  });
  const status = derived([ofNode, heldEdits, heldMarks], () =>
    withHeldMarks(withUnsaved(ofNode.read().value, heldEdits.ids())),
  );
  const livePart = <Part>(partOf: (value: AccountStatus) => Part) =>
    liveOf(derived([status], () => partOf(status.read().value)));
  const teams = livePart((value) => value.teams.filter(({ isDeleted }) => !isDeleted));
  // A node syncs from its start, so the first listener also gets the notices that have arrived before it.
  let unheardSinceMs: number | undefined = Date.now();

  return {
    account: checkCalls(
      "account.",
      { ...methods, status: liveOf(status), isSaved: livePart(({ isSaved }) => isSaved) },
      ACCOUNT_RULES,
    ),
    teams,
    onNotice(listener) {
      const { accountSchema, device } = accountAccess(host);
      // This throws if the app has no accounts.
      accountSchema();
      const listening = { teams, device, listener, sinceMs: unheardSinceMs ?? Date.now() };
      const stopped = new AbortController();
      // A page that cannot load the code still works, and hears only its open teams.
      import("../notices/in-all-teams.ts")
        .then(({ hearAllTeams }) => {
          if (stopped.signal.aborted) return;
          unheardSinceMs = undefined;
          hearAllTeams(listening, stopped.signal);
        })
        .catch(() => undefined);
      return () => stopped.abort();
    },
    joinAccount,
    recover,
  };
}

function watchedStatus(host: AccountHost): Watched<AccountStatus> {
  const { device } = accountAccess(host);
  // A keeper that was restored from a backup may have lost teams, and needs a new token to take each back. If the app
  // has this function, the watch uses it to get those tokens.
  const { keeperToken } = host.schema;
  // `Watched` needs a signal for its end, but an app is never closed.
  const { signal: neverAborted } = new AbortController();

  const status = new Watched<AccountStatus>({
    empty: NO_ACCOUNT,
    async *stream(signal) {
      // The listener exists only while the status is watched, so the shared set holds on to no unused app.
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
    // If the status calls neither the account nor this team saved, there is nothing to correct.
    const passesForSaved = value.isSaved || value.teams.some((team) => team.id === teamId && team.isSaved);
    // `refresh` shows this value at once, and asks the node again.
    if (passesForSaved) status.refresh(withUnsaved(value, [teamId]));
  }

  return status;
}

/**
 * Marks some teams as not saved, and with them the whole account. An id may also be that of the private tables, which
 * are not in `teams`. Then only the account is marked.
 */
function withUnsaved(status: AccountStatus, teamIds: readonly string[]): AccountStatus {
  // Without such teams, the node's own verdict holds.
  if (teamIds.length === 0) return status;
  const teams = status.teams.map((team) => (teamIds.includes(team.id) ? { ...team, isSaved: false } : team));
  return { ...status, isSaved: false, teams };
}

function withHeldMarks(status: AccountStatus): AccountStatus {
  const isHeld = status.devices.some(
    ({ isThisDevice, key }) => isThisDevice && heldMarks.ids().includes(key),
  );
  return isHeld ? { ...status, isSaved: false } : status;
}
