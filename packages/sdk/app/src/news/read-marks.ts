/**
 * The marks of one scope while a team is open. It merges those of this program, of other tabs and of the account, and
 * decides when to write.
 *
 * A mark counts at once, but is written later, because an account has little room on its keeper, which holds each write
 * for weeks. Until then, the account does not count as saved.
 */
import type { Device, StoreHandle } from "@lattice/handle";
import { LatticeError } from "@lattice/model";
import { later } from "@lattice/model/internal/later";
import { coversAll, type Clocks, type RowsClient } from "@lattice/rows/client";
import { MARK_CONFIRM_MS, MARK_DELAY_MS, MARK_PAUSE_MS, MARK_RETRY_MS_MAX } from "../limits.ts";
import { storeClosed } from "../reading/store-closed.ts";
import type { TeamParts } from "../team-parts.ts";
import { afterWrites } from "../writing/after-writes.ts";
import { heldMarks } from "../writing/held-edits.ts";
import { followMarks, hasPeers, isWriteDue, withPrivateStore, writeMarks } from "./mark-rows.ts";
import { clocksIn, Marks } from "./marks.ts";
import { PageMarks } from "./page-marks.ts";

export class ReadMarks {
  /** All that are known, whether they are written or not. */
  readonly marks = new Marks();
  /** These get the groups whose marks have grown. */
  readonly listeners = new Set<(groups: readonly string[]) => void>();
  readonly #scope: string;
  readonly #parts: TeamParts;
  readonly #device: Device;
  readonly #page: PageMarks;
  /** Names this device in `heldMarks`. */
  readonly #holder: { readonly id: string };
  readonly #closing = new AbortController();
  /** Each use of the private store keeps the node running, so the team's `close` waits for them. */
  readonly #uses = new Set<Promise<void>>();
  readonly #unwritten = new Marks();
  #lastSave = Promise.resolve();
  /** By `performance.now()`. */
  #writtenMs = -Infinity;
  /** It doubles with each attempt that writes nothing. */
  #pauseMs = MARK_PAUSE_MS;
  /** The last write, until `#confirm` has waited for it. */
  #unconfirmed: object | undefined;
  #cancelTimer: (() => void) | undefined;

  constructor(scope: string, parts: TeamParts, device: Device) {
    this.#scope = scope;
    this.#parts = parts;
    this.#device = device;
    this.#holder = { id: parts.people.me().key };
    this.#page = new PageMarks({ scope, deviceKey: this.#holder.id });
    parts.savingSteps.add(() => this.#save("always"));
    parts.confirmingSteps.add((signal) => this.#confirm(signal));
    parts.closingSteps.add(() => this.#close());
    // The tab that has made a mark may close before it has written that.
    const onChange = (group: string, clocks: Clocks): void => this.#hold(group, clocks);
    this.#page.watch({ onChange, onHide: () => void this.#save("if due") }, parts.closed);
    // An earlier page may have left marks.
    for (const [group, clocks] of this.#page.read()) this.mark(group, clocks);
  }

  mark(group: string, clocks: Clocks): void {
    if (coversAll(this.marks.of(group), clocks)) return;
    this.#page.raise(group, clocks);
    this.#hold(group, clocks);
  }

  /** Follows the account's marks until the signal aborts, or must be called again. `onStep` first runs when all are there. */
  async follow(onStep: () => void, signal: AbortSignal): Promise<void> {
    const over = AbortSignal.any([signal, this.#closing.signal]);
    await this.#withStore(async (store) => {
      try {
        for await (const stored of followMarks(store, this.#scope, over)) {
          const marks = new Map(
            Array.from(stored.elementsByGroup, ([group, elements]) => [group, clocksIn(elements)]),
          );
          for (const [group, ms] of stored.birthsOnlyMsByGroup) this.marks.birthsOnlyMsByGroup.set(group, ms);
          this.#raise(marks);
          // Another tab may have written the marks that this one holds.
          this.#noteWritten(marks);
          onStep();
        }
      } catch (cause) {
        // The device may have moved to another account. With `closed`, the live value would not try again.
        if (LatticeError.from(cause).code !== "closed") throw cause;
        throw new LatticeError("unavailable", "the private tables are closed", { cause });
      }
    });
  }

  #hold(group: string, clocks: Clocks): void {
    if (coversAll(this.marks.of(group), clocks)) return;
    this.#unwritten.raise(group, clocks);
    this.#reportHeld();
    this.#saveLater();
    this.#raise([[group, clocks]]);
  }

  #noteWritten(marks: ReadonlyMap<string, Clocks>): void {
    const heldCount = this.#unwritten.byGroup.size;
    this.#unwritten.forget(marks);
    if (this.#unwritten.byGroup.size === heldCount) return;
    // The node reports the write a moment later, and the account must not pass for saved in between.
    for (const listener of Array.from(afterWrites)) listener(this.#scope);
    this.#reportHeld();
  }

  #reportHeld(): void {
    heldMarks.note(this.#holder, this.#unwritten.byGroup.size > 0 && !this.#closing.signal.aborted);
  }

  #raise(marks: Iterable<readonly [group: string, clocks: Clocks]>): void {
    const grown = [...marks].filter(([group, clocks]) => this.marks.raise(group, clocks));
    if (grown.length === 0) return;
    for (const listener of this.listeners) listener(grown.map(([group]) => group));
  }

  #saveLater(): void {
    if (this.#cancelTimer !== undefined || this.#closing.signal.aborted) return;
    const delayMs = Math.max(MARK_DELAY_MS, this.#writtenMs + this.#pauseMs - performance.now());
    this.#cancelTimer = later(delayMs, () => void this.#save("if due"));
  }

  /** Never rejects. `always` is for a flush, after which the device may be signed out. */
  #save(when: "always" | "if due"): Promise<void> {
    this.#lastSave = this.#lastSave.then(() => this.#write(when));
    return this.#lastSave;
  }

  async #write(when: "always" | "if due"): Promise<void> {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    // The tab that has made a mark may be closed by now, so each write takes those of all tabs.
    for (const [group, clocks] of this.#page.read()) this.#unwritten.raise(group, clocks);
    if (this.#unwritten.byGroup.size === 0) return;
    this.#writtenMs = performance.now();
    this.#pauseMs = Math.min(2 * this.#pauseMs, MARK_RETRY_MS_MAX);
    try {
      await this.#withStore(async (store) => {
        if (when === "if due" && !(await isWriteDue(store, this.#scope))) return;
        const written = new Map(this.#unwritten.byGroup);
        await writeMarks(store, this.#scope, written);
        this.#unconfirmed = written;
        this.#pauseMs = MARK_PAUSE_MS;
        this.#noteWritten(written);
        this.#page.forget(written);
      });
    } catch (caught) {
      const { code, message } = LatticeError.from(caught);
      if (code === "closed") return;
      // oxlint-disable-next-line no-console -- No call waits for this write.
      console.warn(`Lattice: the marks of read rows are not saved yet: ${message}`);
    }
    if (this.#unwritten.byGroup.size > 0) this.#saveLater();
  }

  /** Never rejects. It waits only once for each write, so an account that is cut off does not slow down every call. */
  async #confirm(signal: AbortSignal | undefined): Promise<void> {
    const written = this.#unconfirmed;
    if (written === undefined) return;
    const over = AbortSignal.any([this.#closing.signal, ...(signal ? [signal] : [])]);
    const late = new AbortController();
    const cancel = later(MARK_CONFIRM_MS, () => late.abort());
    try {
      await this.#withStore(async (store) => {
        if (await hasPeers(store)) await store.confirmed({ signal: AbortSignal.any([over, late.signal]) });
      });
    } catch {
      // The marks are on disk, and sync later. The account's status reports its problems.
    }
    cancel();
    if (!over.aborted && this.#unconfirmed === written) this.#unconfirmed = undefined;
  }

  async #withStore(use: (store: StoreHandle<RowsClient>) => Promise<void>): Promise<void> {
    // This throws after a sign-out. The device would then start a new node, perhaps with another person's account.
    await this.#parts.store.status();
    this.#closing.signal.throwIfAborted();
    const running = withPrivateStore(this.#device, use);
    this.#uses.add(running);
    await running.finally(() => this.#uses.delete(running));
  }

  async #close(): Promise<void> {
    this.#closing.abort(storeClosed());
    this.#cancelTimer?.();
    this.#reportHeld();
    // The caller of each use gets its error.
    await Promise.allSettled(this.#uses);
  }
}
