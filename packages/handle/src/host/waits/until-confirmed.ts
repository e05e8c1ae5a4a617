import type { Store } from "@lattice/kernel";
import { LatticeError, reason } from "@lattice/model";
import { CONFIRM_ROUND_MS } from "../../limits.ts";
import { openedStore } from "../find-store.ts";
import type { Host } from "../host.ts";
import { assertMember } from "../members.ts";
import { failedAmong } from "../store-status.ts";
import { SharedWait } from "./shared-wait.ts";

/** By the id of the store. */
const waitsByHost = new WeakMap<Host, Map<string, SharedWait>>();

/** Waits for a second copy of a store and its children. Unlike `StoreService.Wait`, it has no timeout. */
export function untilConfirmed(host: Host, id: string, signal: AbortSignal): Promise<void> {
  const waits = waitsByHost.get(host) ?? new Map<string, SharedWait>();
  const shared = waits.get(id) ?? new SharedWait((abandoned) => confirm(host, id, abandoned));
  waitsByHost.set(host, waits.set(id, shared));
  return shared.wait(signal);
}

async function confirm(host: Host, id: string, signal: AbortSignal): Promise<void> {
  const { node } = host;
  const shortfall = ({ length }: readonly unknown[]): number => Math.max(0, 2 - length);
  const round = { shortfall, timeoutMs: CONFIRM_ROUND_MS, signal };
  for (;;) {
    const store = openedStore(host, id);
    await Promise.all(node.familyOf(store).open.map(async (part) => part.store.state?.rebuilt()));
    await node.custody.renewReceipts(store, round);
    if (await isConfirmed(host, store)) return;
    assertMember(node, store);
    const parts = await node.custody.wait(store, { ...round, scope: "family" });
    if (parts.every(({ short, store: { isOpen } }) => short === undefined && isOpen)) return;
    const full = parts.find((part) => part.full.length > 0);
    if (full !== undefined)
      throw new LatticeError(
        "unavailable",
        `no member that is online has room for the files in "${full.path}": free some space there`,
      );
  }
}

/** A connected member may have lost files since it has confirmed them, so it is asked before its word counts. */
async function isConfirmed(host: Host, store: Store): Promise<boolean> {
  const noted = await judge(host, store);
  if (!noted.isConfirmed || !noted.hasFiles) return noted.isConfirmed;
  await host.node.custody.refreshFiles(store);
  // A closed store refers to no files.
  return store.isOpen && (await judge(host, store)).isConfirmed;
}

/** Asks nobody. Throws if a store cannot be confirmed. */
async function judge({ node }: Host, store: Store): Promise<{ isConfirmed: boolean; hasFiles: boolean }> {
  const { unconfirmedCount, onlyHereFileCount, closed, parts: open } = await node.custody.report(store);
  const uncounted = open.map(({ path, filesProblem }) => ({ path, problem: filesProblem }));
  const failed = [...failedAmong(node, closed), ...uncounted].find(({ problem }) => problem !== "");
  if (failed !== undefined)
    throw new LatticeError(
      "failed-precondition",
      reason`"${failed.path}" cannot be confirmed: ${failed.problem}`,
    );
  return {
    isConfirmed: unconfirmedCount + onlyHereFileCount === 0 && !open.some((part) => part.hasDoubtedFiles),
    hasFiles: open.some(({ fileCount }) => fileCount > 0),
  };
}
