/**
 * Follows the status of a device's account, for `app.account.status` and `app.teams`.
 *
 * Those live values belong to the app, and so outlast any one run of the node. A sign-out stops the node, and they must
 * then show that there is no account. So the watch starts the next node when its stream ends, or fails with `closed`. A
 * node runs while somebody holds a *share* of it.
 */
import { supplyTokens, type AccountStatus, type Device } from "@lattice/handle";
import { LatticeError } from "@lattice/model";
import { foregroundTimers, pause } from "@lattice/model/internal/waiting";
import { REOPEN_PAUSE_MS } from "../limits.ts";
import type { AppSchema } from "../team.ts";
import { shareOf } from "./device-calls.ts";

interface WatchOptions {
  /** The device, or a function that finds it for each run of the node. */
  readonly device: Device | (() => Promise<Device>);
  /**
   * Gets a token with which a keeper takes back a team that it has lost, as after a restore. With this option, the
   * watch supplies those tokens, so that this also works while no team is open.
   */
  readonly keeperToken?: AppSchema["keeperToken"];
  readonly signal: AbortSignal;
}

/** Yields the status now and after each change, until the signal aborts. The node runs for that long. */
export async function* watchAccount(options: WatchOptions): AsyncIterable<AccountStatus> {
  const { device, keeperToken, signal } = options;
  for (let attemptsSinceStatus = 0; !signal.aborted; attemptsSinceStatus++) {
    // The count is 1 at the first attempt after a status, which starts at once. Later ones pause, because a node that
    // stays closed answers immediately, and this loop would then block the event loop.
    if (attemptsSinceStatus > 1) await pause(foregroundTimers, REOPEN_PAUSE_MS);

    const share = shareOf(typeof device === "function" ? await device() : device);
    try {
      // This runs beside the stream until the share closes or the signal aborts, and never rejects.
      if (keeperToken) void supplyTokens(share.calls, keeperToken, share.until(signal));
      for await (const status of share.calls.stream("watchAccount", undefined, { signal })) {
        attemptsSinceStatus = 0;
        yield status;
      }
    } catch (error) {
      if (LatticeError.from(error).code !== "closed") throw error;
    } finally {
      await share.close();
    }
  }
}

/** Returns the id of the account's first team that is on the device, and in which the device is still a member. */
export async function firstTeam(device: Device): Promise<string | undefined> {
  const { signal: neverAborted } = new AbortController();
  // Returning after the first status ends the watch.
  for await (const { teams } of watchAccount({ device, signal: neverAborted }))
    return teams.find(({ state }) => state === "member")?.id;
  return undefined;
}
