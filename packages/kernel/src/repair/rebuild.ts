/**
 * Rebuilds a store from the undamaged part of its log (`store rebuild`). Driver.
 *
 * A new log and a new state grow beside the old ones while the store answers. The store is closed only to copy
 * its last writes and to switch the files. A crash or an error before the switch changes nothing.
 *
 * If any record is unusable, the store is closed at once, because new writes would depend on what is lost. The
 * old file is then kept under another name, and peers send back what was lost.
 */
import { systemClock, type Clock, type Random } from "@lattice/model";
import type { Storage } from "@lattice/storage";
import type { StoreType } from "@lattice/store";
import type { RoleSource } from "@lattice/systemstore";
import { LogCopy } from "./log-copy.ts";
import { WitnessLog } from "../log/log.ts";
import { Pacer } from "../base/pacer.ts";
import type { DraftState, StorePlace } from "../base/place.ts";
import { Projection } from "../state/projection.ts";
import type { LogRows } from "./sound-records.ts";
import type { Store } from "../driver/store.ts";
import { stateTables } from "../base/tables.ts";
import type { UpkeepOptions } from "./upkeep.ts";

/** The result of `rebuildStore`. */
export interface RebuiltLog {
  readonly intentionCount: number;
  /** One line for each unusable record. */
  readonly lost: readonly string[];
}

/** Options of `rebuildStore`. */
export interface RebuildOptions extends UpkeepOptions {
  /** The store, if it is open. It answers until `close` is called, shortly before the end. */
  readonly live?: { readonly store: Store; close(): Promise<void> } | undefined;
  /** The type of the store. Without it, the state is projected when the store is opened. */
  readonly type?: StoreType | undefined;
  /** The members of the root, for a child store. */
  readonly roles?: RoleSource | undefined;
  readonly clock?: Clock;
  /** Called before the new log replaces the old one, so that the caller can record the loss durably. */
  readonly beforeReplace?: (lost: readonly string[]) => Promise<void>;
}

/** Rebuilds the log and the state of a store. The caller opens the store afterwards. */
export async function rebuildStore(
  place: StorePlace,
  random: Random,
  options: RebuildOptions = {},
): Promise<RebuiltLog> {
  const rebuild = new Rebuild(place, random, options);
  try {
    if (options.live !== undefined) {
      await rebuild.follow(options.live.store);
      await options.live.close();
    }
    // Opening it locks it: another process may be rebuilding it.
    const old = place.openLog();
    let rebuilt: RebuiltLog;
    try {
      rebuilt = await rebuild.finish(old);
    } finally {
      await old.close();
    }
    await options.beforeReplace?.(rebuilt.lost);
    rebuild.replace({ keepOld: rebuilt.lost.length > 0 });
    return rebuilt;
  } catch (error) {
    // Frees the space, because the disk may be full.
    await rebuild.discard();
    throw error;
  }
}

class Rebuild {
  readonly #place: StorePlace;
  readonly #random: Random;
  readonly #options: RebuildOptions;
  readonly #pacer: Pacer;
  #target: Storage | undefined;
  #draft: DraftState | undefined;
  #copy: LogCopy | undefined;
  #projection: Projection | undefined;

  constructor(place: StorePlace, random: Random, options: RebuildOptions) {
    this.#place = place;
    this.#random = random;
    this.#options = options;
    this.#pacer = new Pacer(options.clock ?? systemClock, options.signal);
  }

  /** Copies from an open store in rounds, for as long as each round leaves less than the one before. */
  async follow(store: Store): Promise<void> {
    for (let before = Infinity; ;) {
      const lastWseq = store.durableWseq;
      const left = lastWseq - (this.#copy?.records.wseq ?? 0);
      if (left === 0 || left >= before) return;
      before = left;
      for (let hasMore = true; hasMore;) {
        if (!store.isOpen || this.#copy?.hasLoss === true) return;
        hasMore = await this.#step(store.logRows, { lastWseq, total: store.durableWseq });
      }
      if (this.#copy?.hasLoss === true) return;
      await this.#draft?.sync();
    }
  }

  /** Copies the rest from the log of the closed store, and closes the new files. */
  async finish(old: Storage): Promise<RebuiltLog> {
    const total = headWseq(old) ?? 0;
    while (await this.#step(old, { total }));
    const copy = this.#copy!;
    copy.records.end(total);
    await this.#write(copy);
    const lost = copy.finish(old);
    await this.#target!.flush();
    await this.#target!.close();
    await this.#draft?.storage.close();
    await this.#draft?.sync();
    return { intentionCount: copy.log.head.wseq, lost };
  }

  /** A crash between these steps leaves a complete log without a state. */
  replace(options: { keepOld: boolean }): void {
    this.#place.removeState();
    this.#place.replaceLog(options);
    this.#draft?.replaceState();
  }

  async discard(): Promise<void> {
    const [target, draft] = [this.#target, this.#draft];
    this.#target = this.#draft = this.#copy = this.#projection = undefined;
    if (target === undefined) return;
    // The file is removed, so writes that fail do not matter.
    await target.close().catch(() => undefined);
    await draft?.discard();
    this.#place.removeNewLog();
  }

  /** Returns whether there is more to copy. Starts again if writes that it had copied were redated. */
  async #step(old: LogRows, { lastWseq, total }: { lastWseq?: number; total: number }): Promise<boolean> {
    const copy = (this.#copy ??= this.#begin(old));
    if (!copy.records.isPrefixOf(old)) {
      await this.discard();
      return true;
    }
    const hasMore = copy.records.read(old, lastWseq);
    const done = copy.records.wseq;
    this.#options.onProgress?.({ stage: "copy", done, total: Math.max(done, total) });
    await this.#pacer.pause();
    await this.#write(copy);
    return hasMore;
  }

  #begin(old: LogRows): LogCopy {
    const { type, roles } = this.#options;
    this.#target = this.#place.openNewLog();
    const copy = new LogCopy({ old, target: this.#target, random: this.#random });
    if (type === undefined) return copy;
    this.#draft = this.#place.openDraftState?.(stateTables(type));
    this.#projection =
      this.#draft && new Projection({ storage: this.#draft.storage, log: copy.log, type, roles });
    return copy;
  }

  async #write(copy: LogCopy): Promise<void> {
    while (copy.writeBatch()) {
      await this.#pacer.pause();
      await this.#target!.flush();
      await this.#pacer.pause();
      while (this.#projection?.isBehind === true) {
        this.#projection.step();
        await this.#draft!.storage.flush();
        await this.#pacer.pause();
      }
    }
  }
}

/** Returns undefined if the head is damaged too. */
function headWseq(old: Storage): number | undefined {
  try {
    return new WitnessLog(old).head.wseq;
  } catch {
    return undefined;
  }
}
