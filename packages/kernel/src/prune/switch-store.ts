/**
 * Moves a store to another checkpoint (pruning.md §5). Driver.
 *
 * It is a rebuild whose new log begins at the snapshot, and takes only the writes that this does not cover. The old log becomes
 * an archive. If the checkpoint does not cover what the present one does, the difference comes from the archives.
 */
import {
  equalBytes,
  FUTURE_MS_MAX,
  hlcToMs,
  idTimestamp,
  LatticeError,
  systemClock,
  type PubKey,
  type Random,
} from "@lattice/model";
import type { Storage } from "@lattice/storage";
import type { Archives, StorePlace } from "../base/place.ts";
import type { Tip } from "../base/tips.ts";
import type { Store } from "../driver/store.ts";
import type { Coverage } from "../log/coverage.ts";
import { WitnessLog } from "../log/log.ts";
import {
  replaceStore,
  type NewLog,
  type RebuildOptions,
  type RebuildPlan,
  type RebuiltLog,
} from "../repair/rebuild.ts";
import { assertReadable } from "../state/snapshot-loader.ts";
import { claimsBeforeSpans, claimsOn, noteUnproven, unprovenBy } from "./left-behind.ts";
import type { SnapshotSource } from "./snapshot-source.ts";

export interface SwitchOptions extends RebuildOptions {
  readonly source: SnapshotSource;
  readonly self: PubKey;
  /** From one of these checkpoints it switches even without the archives. Other members then bring the writes, or nobody does. */
  readonly replaces?: readonly Uint8Array[] | undefined;
}

/**
 * The caller opens the store afterwards. Throws `invalid-argument` for a bad snapshot, and `failed-precondition` if this node
 * cannot use it. The store is then as before.
 */
export function switchStore(place: StorePlace, random: Random, options: SwitchOptions): Promise<RebuiltLog> {
  return replaceStore(place, random, options, new Switch(archivesOf(place), options));
}

export function archivesOf({ archives }: StorePlace): Archives {
  if (archives !== undefined) return archives;
  throw new LatticeError(
    "failed-precondition",
    "this node has no place for archives, so it cannot follow checkpoints",
  );
}

/** The new log counts all writes as sent, and the archive would offer them again with their old dates. */
function assertNotAhead({ history: { unsent, local } }: Store): void {
  if (unsent.isEmpty || unsent.waitMs(idTimestamp(local.ownTip().id)) <= 0) return;
  throw new LatticeError(
    "failed-precondition",
    "this node's writes are dated ahead, and a switch would make that final: correct the clock",
  );
}

/** An archive can be open only once at a time. */
export async function withArchive<T>(
  archives: Archives,
  name: number,
  use: (archive: Storage) => T | Promise<T>,
): Promise<T> {
  const archive = archives.open(name);
  try {
    return await use(archive);
  } finally {
    await archive.close();
  }
}

class Switch implements RebuildPlan {
  readonly #archives: Archives;
  readonly #options: SwitchOptions;
  /** This node's latest writes that only its archives have. */
  #lacked: Tip[] = [];
  /** The archives whose writes the new log takes. */
  #taken: number[] = [];

  constructor(archives: Archives, options: SwitchOptions) {
    this.#archives = archives;
    this.#options = options;
  }

  async begin({ copy, old, pause, take, project }: NewLog): Promise<void> {
    if (this.#options.live !== undefined) assertNotAhead(this.#options.live.store);
    try {
      const snapshot = await copy.beginAt(this.#options.source, pause);
      if (hlcToMs(snapshot.coverage.latest) > this.#nowMs + FUTURE_MS_MAX)
        throw new LatticeError(
          "failed-precondition",
          "the snapshot is dated ahead of this node's clock: check the clock",
        );
      if (this.#options.type !== undefined) assertReadable(snapshot, this.#options.type);
      await project();
    } catch (cause) {
      const { code, details } = LatticeError.from(cause);
      // A source that reads the present log may meet damage there.
      if (code !== "corrupt" || details["table"] === "witness") throw cause;
      throw new LatticeError("invalid-argument", "the snapshot has invalid rows", { cause });
    }
    const present = new WitnessLog(old as Storage);
    this.#taken = await this.#neededArchives(present, copy.log.coverage!);
    for (const name of this.#taken) {
      await withArchive(this.#archives, name, take);
    }
    this.#lacked = [];
    for (const name of this.#archives.list()) {
      const tips = await this.#read(name, (log) => log.tipsOf(this.#options.self));
      this.#lacked.push(...tips.filter((tip) => !present.holds(tip)));
    }
  }

  /** Marks the old log unless every covered write of this node is known to precede the last id of its span. */
  async end(old: Storage, copy: NewLog["copy"]): Promise<void> {
    const { self } = this.#options;
    const present = new WitnessLog(old);
    const fresh = copy.log;
    // A write before a peer has sent them back would fork this node's log.
    if (present.tipsOf(self).some((tip) => !fresh.holds(tip)))
      copy.noteLost("writes of this node were only in the old snapshot");
    const logs = { old: present, fresh };
    const claims = [
      ...claimsOn([...present.tipsOf(self), ...this.#lacked], logs),
      ...claimsBeforeSpans(self, logs),
    ];
    for (const name of this.#taken)
      claims.push(...(await this.#read(name, (log) => claimsBeforeSpans(self, { old: log, fresh }))));
    let open = unprovenBy(present, claims);
    for (const name of this.#archives.list().toReversed())
      if (open.length > 0) open = await this.#read(name, (log) => unprovenBy(log, open));
    if (open.length > 0) await noteUnproven(old);
  }

  replaceLog(): Promise<void> {
    // The order of the names is that of the switches, also if the clock was set back.
    return this.#archives.replaceLog(
      Math.max(Math.floor(this.#nowMs), (this.#archives.list().at(-1) ?? 0) + 1),
    );
  }

  /** Oldest first. They reach back to a snapshot that covers nothing more than the new one. */
  async #neededArchives(present: WitnessLog, coverage: Coverage): Promise<number[]> {
    const needed: number[] = [];
    const names = this.#archives.list();
    for (let base = present.coverage!; !coverage.includes(base);) {
      const name = names.pop();
      if (
        name === undefined &&
        this.#options.replaces?.some((each) => equalBytes(each, present.snapshot!.ref.name))
      )
        break;
      if (name === undefined)
        throw new LatticeError(
          "failed-precondition",
          "it lacks writes that this node has only in its own snapshot",
          { details: { rival: "true" } },
        );
      base = await this.#read(name, (log) => log.coverage!);
      needed.unshift(name);
    }
    return needed;
  }

  #read<T>(name: number, read: (log: WitnessLog) => T): Promise<T> {
    return withArchive(this.#archives, name, (archive) => read(new WitnessLog(archive)));
  }

  get #nowMs(): number {
    return (this.#options.clock ?? systemClock).now();
  }
}
