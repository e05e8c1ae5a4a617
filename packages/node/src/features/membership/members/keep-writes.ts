/**
 * Lets an admin keep the writes that a revocation has cut only because the revoker had not seen them (weaver.md §7).
 *
 * A revocation's *cut* names the member's last writes that count. One that the member made earlier, but had not yet
 * sent to the revoker, is *missed*, and has no effect. Cuts of one revocation add up, so this writes a further one into
 * each store with such writes. The member itself stays revoked.
 *
 * Say Ben writes offline on Monday, and Ann removes him on Tuesday. When Monday's writes reach her, she can keep them.
 * The stores are the *root*, which lists the members, and its children.
 */
import { assertEffect, writeCut, type Store } from "@lattice/kernel";
import { assertAdmin } from "@lattice/kernel/internal";
import { equalBytes, LatticeError, type Clock, type PubKey, type Reason } from "@lattice/model";
import { nameInTeam } from "../../../stores/children/data-child-name.ts";
import { assertMigrated } from "../people/migration/assert-migrated.ts";
import type { StoreCatalog } from "../../../stores/store-catalog.ts";
import { includesBytes } from "./key-checks.ts";
import { missedWrites, type MissedWrites } from "./missed-writes.ts";
import { keylessWarnings, keylessWrites } from "./preview/keyless-writes.ts";

/** A time that is later than any write, and still fits the 48 bits of a timestamp. */
const END_OF_TIME_MS = 2 ** 47;

export interface KeepRequest {
  /** The revoked devices whose writes are kept. */
  readonly devices: readonly PubKey[];
  /** Keeps the writes that are dated before this. Default: the time of the revocation. */
  readonly untilMs?: number | undefined;
  readonly isDryRun?: boolean | undefined;
}

export interface Kept {
  /** The stores with cut writes of the devices. `cutCount` counts those that are dated too late, and stay cut. */
  readonly stores: readonly { store: Store; name: string; keptCount: number; cutCount: number }[];
  /** These name the kept writes that nobody can read, which `keptCount` leaves out. */
  readonly warnings: Reason[];
}

interface KeepPorts {
  readonly clock: Clock;
  readonly catalog: StoreCatalog;
}

/** Resolves when the new cuts are on disk, and the writes show. */
export async function keepWrites(root: Store, request: KeepRequest, ports: KeepPorts): Promise<Kept> {
  const { clock, catalog } = ports;
  const { devices, untilMs, isDryRun } = request;
  assertAdmin(root, "keep cut writes");
  if (untilMs !== undefined && untilMs > clock.now())
    throw new LatticeError("invalid-argument", "the time up to which writes are kept must be in the past");
  // A cut limits its member, so that member must not extend it. If other devices are named too, `missedIn` skips it.
  if (devices.every((key) => equalBytes(key, root.author)))
    throw new LatticeError("permission-denied", "a member cannot keep its own cut writes: ask another admin");

  // Only a complete state knows which writes are cut.
  const stores = [root, ...catalog.below(root)];
  await Promise.all(stores.map(async ({ state }) => await state?.rebuilt()));
  const missedIn = (store: Store, limitMs: number | undefined): MissedWrites[] =>
    missedWrites(store, root.system, limitMs).filter(
      ({ member }) => !equalBytes(member, root.author) && includesBytes(devices, member),
    );
  const countOf = (all: readonly MissedWrites[]): number => all.reduce((sum, { ids }) => sum + ids.length, 0);
  // A write is *keyless* if only its revoked author has the encryption key, so that nobody else can read it.
  const keyless = (
    await Promise.all(stores.map((store) => keylessWrites(store, missedIn(store, untilMs))))
  ).flat();

  const counts = stores.flatMap((store) => {
    const missedCount = countOf(missedIn(store, untilMs));
    const keptCount = missedCount - keyless.filter((write) => write.store === store).length;
    // Without a limit of time, all cut writes of the devices count as missed.
    const allCount = countOf(missedIn(store, END_OF_TIME_MS));
    const name = nameInTeam(catalog, catalog.entryOf(store)!);
    return allCount === 0 ? [] : { store, name, keptCount, cutCount: allCount - missedCount };
  });
  const kept = { stores: counts, warnings: keylessWarnings(root, keyless) };
  if (isDryRun === true) return kept;

  // A cut keeps all writes of its member up to the last one, so it cannot skip those that are keyless.
  const due = stores.filter((store) => missedIn(store, untilMs).length > 0);
  // A root in the format of an earlier release cannot take a further cut, so this throws before anything is written.
  if (due.includes(root)) assertMigrated(root);
  for (const store of due) {
    for (const { member, cuts } of missedIn(store, untilMs))
      for (const cut of cuts) {
        const written = await writeCut(store, { ...cut, member });
        assertEffect(store, written);
      }
    // The kept writes show only when the state has applied them.
    await store.state?.rebuilt();
  }
  return kept;
}
