/** Reports how far a join or a recovery has come. It asks the node, because the tables arrive after the node's own join. */
import type { Device, JoinProgress } from "@lattice/handle";
import { withCalls } from "./account/device-calls.ts";
import { PROGRESS_MS } from "./limits.ts";

type Report = (progress: JoinProgress) => void;

/** `work` may report stages too. "done" comes once, when it has succeeded. The node should still run then. */
export async function withProgress<T>(
  { device, invite, onProgress }: { device: Device; invite?: string; onProgress: Report | undefined },
  work: (report?: Report) => Promise<T>,
): Promise<T> {
  if (onProgress === undefined) return await work();
  let last: JoinProgress = { stage: "connecting", writeCount: 0 };
  let isAsking = false;
  let isOver = false;
  // A store is not counted while it switches to a snapshot.
  const report: Report = (next) => {
    try {
      onProgress((last = { ...next, writeCount: Math.max(last.writeCount, next.writeCount) }));
    } catch (error) {
      // A fault of the app's display must not lose a team that has been joined.
      // oxlint-disable-next-line no-console
      console.error(error);
    }
  };
  // An older tab lacks the call, and `work` meets all other errors itself.
  const ask = () =>
    withCalls(device, (calls) => calls.request("progress", invite)).catch(() => ({ writeCount: 0 }));
  const look = async (): Promise<void> => {
    if (isAsking) return;
    isAsking = true;
    const found = await ask();
    isAsking = false;
    if (!isOver)
      report({
        ...found,
        stage: "step" in found || (!invite && found.writeCount > 0) ? "syncing" : last.stage,
      });
  };
  const timer = setInterval(() => void look(), PROGRESS_MS);
  const result = await work((next) => next.stage !== "done" && report({ ...last, ...next })).finally(() => {
    isOver = true;
    clearInterval(timer);
  });
  report({ stage: "done", writeCount: (await ask()).writeCount });
  return result;
}
