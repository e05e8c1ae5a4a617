/**
 * Reports how far a join or a recovery has come, for the option `onProgress` of an app.
 *
 * The node's own join reports the progress of the root store. But the tables may be in a child store, which arrives after
 * that and takes the longest. So this also polls the node for the number of writes so far, and merges both sources into
 * one series of reports.
 */
import type { Device, JoinProgress } from "@lattice/handle";
import { withCalls } from "./account/device-calls.ts";
import { PROGRESS_MS } from "./limits.ts";

type Report = (progress: JoinProgress) => void;

interface ProgressOptions {
  readonly device: Device;
  /** The invite of a join. A recovery has none, and its progress covers all stores of the device. */
  readonly invite?: string;
  readonly onProgress: Report | undefined;
}

/**
 * Runs `work`, which may report its stages too. The stage `done` comes once, when `work` has succeeded. The node is
 * then asked for the final count, so the caller should keep it running beyond the end of `work`.
 */
export async function withProgress<T>(
  { device, invite, onProgress }: ProgressOptions,
  work: (report?: Report) => Promise<T>,
): Promise<T> {
  if (onProgress === undefined) return await work();
  let last: JoinProgress = { stage: "connecting", writeCount: 0 };
  let isPolling = false;
  let hasWorkEnded = false;

  const report: Report = (next) => {
    try {
      // The node does not count a store while it switches to a snapshot, but the app's count must never fall.
      last = { ...next, writeCount: Math.max(last.writeCount, next.writeCount) };
      onProgress(last);
    } catch (error) {
      // A fault of the app's display must not lose a team that has been joined.
      // oxlint-disable-next-line no-console
      console.error(error);
    }
  };

  // The `done` of the node's join comes before the team is open, so it is dropped. Other stages keep the last poll's `step`.
  const reportOfWork: Report = (next) => {
    if (next.stage !== "done") report({ ...last, ...next });
  };

  // Errors are ignored: `work` meets them itself. The count of 0 is harmless, because `report` keeps the highest.
  const askNode = () =>
    withCalls(device, (calls) => calls.request("progress", invite)).catch(() => ({ writeCount: 0 }));

  const poll = async (): Promise<void> => {
    if (isPolling) return;
    isPolling = true;
    const found = await askNode();
    isPolling = false;
    // A late answer must not be reported after `done`, or after the failure.
    if (hasWorkEnded) return;

    // A `step` is a download of known size. A join reports `syncing` by itself. A recovery, which has no invite,
    // reports no stages, so its first writes show that it is syncing.
    const isSyncing = "step" in found || (!invite && found.writeCount > 0);
    report({ ...found, stage: isSyncing ? "syncing" : last.stage });
  };

  const timer = setInterval(() => void poll(), PROGRESS_MS);
  const result = await work(reportOfWork).finally(() => {
    hasWorkEnded = true;
    clearInterval(timer);
  });

  const { writeCount } = await askNode();
  report({ stage: "done", writeCount });
  return result;
}
