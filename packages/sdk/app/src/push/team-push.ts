/** Builds `team.push`. A first visit pays for this file, so all that can wait is in `page-push.ts`, which loads late. */
import { hasPushMark } from "@lattice/browser/internal/push-mark";
import type { Device } from "@lattice/handle";
import { checkCalls, LatticeError, retryableImport, type CallRules } from "@lattice/model";
import { Listeners, liveOf, type Snapshot } from "@lattice/store/live";
import type { TeamParts } from "../team-parts.ts";
import type { PagePush } from "./page-push.ts";
import type { PushStatus, TeamPush } from "./push-types.ts";
import { workerScript } from "./worker-script.ts";

const loadCode = retryableImport(() => import("./page-push.ts"));

export function teamPush(parts: TeamParts, device: Device): TeamPush {
  const listeners = new Listeners();
  let snapshot: Snapshot<PushStatus> = {
    value: { state: "off", droppedCount: 0 },
    isReady: false,
    error: undefined,
  };
  const publish = (change: Partial<typeof snapshot>): void => {
    snapshot = { ...snapshot, ...change };
    listeners.notify();
  };
  const onError = (error: unknown): void => publish({ error: LatticeError.from(error) });
  let loaded: PagePush | undefined;
  const load = async (): Promise<PagePush> => {
    const late = await loadCode();
    return (loaded ??= new late.PagePush(parts, device, publish));
  };

  if (workerScript()) {
    const loadIfEnabled = (): void => void (hasPushMark() && load().catch(onError));
    loadIfEnabled();
    // Another tab may enable push, and then close.
    addEventListener("storage", loadIfEnabled, { signal: parts.closed });
  }

  const push: TeamPush = {
    async enable(options) {
      if (loaded) return await loaded.enable(options);
      // Safari asks only during the click, which is over when the code has loaded.
      const asking = workerScript() ? Notification.requestPermission() : undefined;
      await (await load()).enable(options, asking);
    },
    disable: async () => await (await load()).disable(),
    status: liveOf({
      read: () => snapshot,
      watch(onChange) {
        load().then((late) => late.followStatus(), onError);
        return listeners.add(onChange);
      },
    }),
  };
  const rules: CallRules<TeamPush> = {
    rejecting: { enable: [{ fallback: "string" }], disable: [] },
    throwing: {},
  };
  return checkCalls("push.", push, rules);
}
