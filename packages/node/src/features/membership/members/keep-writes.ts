/** Gives back their effect to the writes that a revocation has cut unseen (weaver.md §7). */
import { assertEffect, writeCut, type Store } from "@lattice/kernel";
import { assertAdmin } from "@lattice/kernel/internal";
import { equalBytes, LatticeError, type Clock, type PubKey } from "@lattice/model";
import { TICKET_LEVEL } from "@lattice/systemstore";
import type { Membership } from "../../../stores/membership.ts";
import type { StoreCatalog } from "../../../stores/store-catalog.ts";
import type { MemberReadiness, Upgrades } from "../../health/upgrade/upgrade.ts";
import { missedWrites, type MissedWrites } from "./missed-writes.ts";

export interface KeepRequest {
  readonly devices: readonly PubKey[];
  /** Keeps the writes that are dated before this. Default: the time of the revocation. */
  readonly untilMs?: number | undefined;
  readonly isDryRun?: boolean | undefined;
}

export interface Kept {
  /** Those with cut writes of the devices. `cutCount` of them are later, and stay cut. */
  readonly stores: readonly { store: Store; name: string; keptCount: number; cutCount: number }[];
  /** Whether the level of the root rises, which cannot be undone. */
  readonly raisesLevel: boolean;
  /** Members and keepers that this pauses, or may pause. */
  readonly outdated: readonly MemberReadiness[];
}

interface KeepPorts {
  readonly clock: Clock;
  readonly catalog: StoreCatalog;
  readonly membership: Membership;
  readonly upgrades: Upgrades;
}

/** Resolves when that is on disk, and the writes show. */
export async function keepWrites(root: Store, request: KeepRequest, ports: KeepPorts): Promise<Kept> {
  const { clock, catalog, membership, upgrades } = ports;
  const { devices, untilMs, isDryRun } = request;
  assertAdmin(root, "keep cut writes");
  if (untilMs !== undefined && untilMs > clock.now())
    throw new LatticeError("invalid-argument", "the time up to which writes are kept must be in the past");
  if (devices.every((key) => equalBytes(key, root.author)))
    throw new LatticeError("permission-denied", "a member cannot keep its own cut writes: ask another admin");
  const stores = [root, ...catalog.below(root)];
  await Promise.all(stores.map(async ({ state }) => await state?.rebuilt()));
  const missedIn = (store: Store, limitMs: number | undefined): MissedWrites[] =>
    missedWrites(store, root.system, limitMs).filter(
      ({ member }) => !equalBytes(member, root.author) && devices.some((key) => equalBytes(key, member)),
    );
  const countOf = (all: readonly MissedWrites[]): number => all.reduce((sum, { count }) => sum + count, 0);
  const counts = stores.flatMap((store) => {
    const keptCount = countOf(missedIn(store, untilMs));
    const allCount = countOf(missedIn(store, ALWAYS_MS));
    const name = catalog.nameOf(catalog.entryOf(store)!);
    return allCount === 0 ? [] : { store, name, keptCount, cutCount: allCount - keptCount };
  });
  const due = counts.filter(({ keptCount }) => keptCount > 0).map(({ store }) => store);
  const raisesLevel = due.includes(root) && root.system.levelNow() < TICKET_LEVEL;
  const outdated = (raisesLevel ? membership.peersOf(root) : [])
    .map((peer) => ({ peer, readiness: upgrades.levelOf(peer, TICKET_LEVEL) }))
    .filter(({ readiness }) => readiness !== "ready");
  if (isDryRun === true) return { stores: counts, raisesLevel, outdated };
  if (raisesLevel) await upgrades.raiseFence(root, TICKET_LEVEL);
  for (const store of due) {
    for (const { member, cuts } of missedIn(store, untilMs))
      for (const cut of cuts) assertEffect(store, await writeCut(store, { ...cut, member }));
    await store.state?.rebuilt();
  }
  return { stores: counts, raisesLevel, outdated };
}

/** Later than any write. */
const ALWAYS_MS = 2 ** 47;
