/**
 * Watches the log of one store on one machine, through crashes, restored backups and rebuilds.
 *
 * Invariants, checked after each step that changed the log:
 *  1. Durable intentions keep their position (weaver.md §4). Only one that its author has not sent yet may get a new time,
 *     and with it a new id (§3).
 *  2. Every intention comes after all its parents, and is younger than each of them (§3).
 *  3. Its author really wrote it.
 *  4. Nobody uses a position of its chain twice, except liars and authors whose disk was copied or restored.
 *  5. A write of this machine is younger than everything that the machine has witnessed, and cites all heads (§2).
 *  6. Writes of others were durable on their disks before they arrived here (§4).
 *  7. They were at most five minutes ahead of this machine's clock, unless it gets back what it had lost (§3).
 */
import { bytesKey, equalBytes, FUTURE_MS_MAX, parentsOf, type Intention } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { shortForm } from "@lattice/model/internal/short-form";
import { Violation } from "../violation.ts";
import type { Authors } from "./authors.ts";

/** The durable part of a log, to compare with when a disk is used again. */
export interface Durable {
  readonly wseq: number;
  readonly ids: readonly string[];
  readonly isDamaged: boolean;
  /** The log was rebuilt but not opened since, so it may differ from `ids`. */
  readonly rebuilt: "whole" | "in part" | undefined;
  /** Ids of this machine's writes that it has sent. */
  readonly sent: ReadonlySet<string>;
}

export interface LogWatchOptions {
  readonly machine: string;
  readonly self: string;
  readonly authors: Authors;
  /** Called when an intention gets a new time, and so a new id. */
  readonly onRedated: (before: string, after: string) => void;
}

export class LogWatch {
  readonly #options: LogWatchOptions;
  #store: Store | undefined;
  #head: object | undefined;
  #ids: string[] = [];
  #durableWseq = 0;
  /** Writes of this machine that may not be durable yet. */
  #ownPending: Intention[] = [];
  #newest = 0n;
  #heads = new HeadsWatch();
  /** A rebuild may change the order of the log, but not its contents unless the log was damaged. */
  #rebuilt: Durable["rebuilt"];
  #isDamaged = false;
  #notedWseq = 0;
  /** The chain hash of the log after the last of `#ids`. */
  #chainHash: Uint8Array | undefined;
  /** Positions of durable writes of this machine that were not sent to anybody yet. */
  #unoffered: number[] = [];
  /** The intentions that the log hid from peers when `#unoffered` was last updated. */
  #hidden: object | undefined | "unknown" = "unknown";
  readonly #sent: Set<string>;
  /** The positions of redated intentions, by each hash that they have had. */
  readonly #redated = new Map<string, number>();

  constructor(options: LogWatchOptions, durable?: Durable) {
    this.#options = options;
    this.#ids = [...(durable?.ids ?? [])];
    this.#durableWseq = durable?.wseq ?? 0;
    this.#sent = new Set(durable?.sent);
    this.#isDamaged = durable?.isDamaged ?? false;
    this.#rebuilt = durable?.rebuilt;
  }

  /** Ids in the order of the log. */
  get ids(): readonly string[] {
    return this.#ids;
  }

  get durable(): Durable {
    return {
      wseq: this.#durableWseq,
      ids: this.#ids.slice(0, this.#durableWseq),
      isDamaged: this.#isDamaged,
      rebuilt: this.#rebuilt,
      sent: new Set(this.#sent),
    };
  }

  /** Returns the id of the durable intention that has or had this hash. */
  durableId(hash: Uint8Array): string | undefined {
    const end = bytesKey(hash);
    const redated = this.#redated.get(end);
    if (redated !== undefined && redated <= this.#durableWseq) return this.#ids[redated - 1];
    for (let at = this.#durableWseq - 1; at >= 0; at--)
      if (this.#ids[at]!.endsWith(end)) return this.#ids[at];
    return undefined;
  }

  noteRebuild(): void {
    this.#rebuilt ??= "whole";
  }

  /** The invariants are not checked until the log is rebuilt. */
  noteDamage(): void {
    this.#isDamaged = true;
  }

  noteRepair(): void {
    this.#isDamaged = false;
    this.#rebuilt = "in part";
  }

  get isDamaged(): boolean {
    return this.#isDamaged;
  }

  check(store: Store, nowMs: number): void {
    if (this.#isDamaged) return this.#noteOwn(store);
    // The clock may have been different when the existing records arrived.
    const latestMs = store === this.#store ? nowMs + FUTURE_MS_MAX : Infinity;
    if (store !== this.#store) this.#reopened(store);
    const { log } = store;
    if (log.head !== this.#head || store.replica.offered.hidden !== this.#hidden) this.#noteOffered(store);
    if (log.head === this.#head && store.durableWseq === this.#durableWseq) return;
    this.#head = log.head;
    this.#followRedating(store);
    if (!this.#isPrefix(store, this.#ids.length)) this.#takenBack(store);
    for (let wseq = this.#ids.length + 1; wseq <= log.head.wseq; wseq++)
      this.#checkNext(store, wseq, latestMs);
    if (store.durableWseq < this.#durableWseq) {
      this.#fail(
        "durability",
        `${this.#durableWseq} intentions were durable, but now only ${store.durableWseq} are`,
      );
    }
    const { authors, self } = this.#options;
    for (let wseq = this.#durableWseq + 1; wseq <= store.durableWseq; wseq++) {
      const { intention } = log.at(wseq);
      if (bytesKey(intention.author) !== self) continue;
      this.#unoffered.push(wseq);
      authors.flushed(intention);
    }
    this.#noteOffered(store);
    if (store.durableWseq === log.head.wseq) this.#ownPending = [];
    this.#durableWseq = store.durableWseq;
    this.#chainHash = log.chainHashAt(this.#ids.length);
  }

  /**
   * Fixes the position of writes once they were sent. The only member of a store sends to nobody, even if a
   * rebuilt log does not record that: the node withholds those writes again as soon as it writes on.
   */
  #noteOffered(store: Store): void {
    const { log, replica } = store;
    this.#hidden = replica.offered.hidden;
    if (this.#unoffered.length === 0) return;
    if (replica.roles.memberCount?.() === 1) {
      // A second member can join the root store without any change to this log.
      this.#hidden = "unknown";
      return;
    }
    this.#unoffered = this.#unoffered.filter((wseq) => {
      if (wseq > log.head.wseq) return false;
      const record = log.at(wseq);
      if (!replica.offered.isOffered(record)) return true;
      this.#options.authors.place(store, record.intention);
      this.#sent.add(bytesKey(record.intention.id));
      return false;
    });
  }

  /** Handles positions whose id has changed: the intention was redated, or a crash undid that. */
  #followRedating({ log }: Store): void {
    const count = Math.min(this.#ids.length, log.head.wseq);
    const isSame = this.#chainHash !== undefined && equalBytes(log.chainHashAt(count), this.#chainHash);
    if (count === 0 || isSame) return;
    const { authors, self, onRedated } = this.#options;
    let isChanged = false;
    for (let wseq = 1; wseq <= count; wseq++) {
      const { intention } = log.at(wseq);
      const before = this.#ids[wseq - 1]!;
      const after = bytesKey(intention.id);
      if (before === after) continue;
      // Another copy of this machine may have sent the write under its old id. That is a fork, which copies may cause.
      const isSent = authors.mayWriteTwice(self) ? this.#sent.has(before) : authors.isPlaced(before);
      if (bytesKey(intention.author) !== self || isSent) {
        if (wseq <= this.#durableWseq)
          this.#fail("durability", "a durable intention was replaced by another");
        return;
      }
      this.#ids[wseq - 1] = after;
      for (const id of [before, after]) this.#redated.set(hashOf(id), wseq);
      authors.wrote(intention);
      authors.flushed(intention);
      onRedated(before, after);
      isChanged = true;
    }
    if (!isChanged) return;
    this.#forget();
    for (let wseq = 1; wseq <= count; wseq++) this.#note(log.at(wseq).intention);
  }

  /** Records the writes of this machine while the log is damaged. */
  #noteOwn({ log }: Store): void {
    for (let wseq = Math.max(this.#ids.length, this.#notedWseq) + 1; wseq <= log.head.wseq; wseq++) {
      const { intention } = log.at(wseq);
      if (bytesKey(intention.author) === this.#options.self) {
        this.#options.authors.wrote(intention);
        this.#options.authors.flushed(intention);
      }
      this.#notedWseq = wseq;
    }
  }

  /** Writes that were not durable may be lost or may have reached the disk. */
  died(): void {
    for (const intention of this.#ownPending) this.#options.authors.flushed(intention);
    this.#ownPending = [];
    this.#notedWseq = 0;
    this.#store = undefined;
    this.#head = undefined;
    this.#ids.length = this.#durableWseq;
  }

  #reopened(store: Store): void {
    this.died();
    this.#store = store;
    this.#forget();
    if (this.#rebuilt === undefined) this.#followRedating(store);
    if (this.#rebuilt !== undefined) this.#checkRebuilt(store);
    else if (!this.#isPrefix(store, this.#durableWseq)) {
      this.#fail(
        "durability",
        `${this.#durableWseq} intentions were durable, but the log does not begin with them; it holds ${store.log.head.wseq}`,
      );
    }
    for (let wseq = 1; wseq <= this.#ids.length; wseq++) this.#note(store.log.at(wseq).intention);
  }

  #checkRebuilt(store: Store): void {
    const isThere = new Set<string>();
    for (const { intention } of store.log.records({ from: 1 })) isThere.add(bytesKey(intention.id));
    // The store runs during a rebuild, so a crash may have undone a redating.
    const redated = new Set([...isThere].map((id) => this.#redated.get(hashOf(id))));
    const lost = this.#ids.filter((id, at) => !isThere.has(id) && !redated.has(at + 1));
    if (lost.length > 0 && this.#rebuilt !== "in part")
      this.#fail("rebuild", `${lost.length} intentions were lost`);
    for (const id of isThere) {
      const before = this.#ids[(this.#redated.get(hashOf(id)) ?? 0) - 1];
      if (before !== undefined && !isThere.has(before) && this.#rebuilt === "whole")
        this.#options.onRedated(before, id);
    }
    this.#rebuilt = undefined;
    this.#ids = [];
    this.#durableWseq = 0;
  }

  /** Whether the log still begins with the first `count` known ids. */
  #isPrefix({ log }: Store, count: number): boolean {
    if (log.head.wseq < count) return false;
    return count === 0 || bytesKey(log.at(count).intention.id) === this.#ids[count - 1];
  }

  #takenBack(store: Store): void {
    if (!this.#isPrefix(store, this.#durableWseq))
      this.#fail("durability", "a durable intention was rolled back");
    this.#ids.length = this.#durableWseq;
    this.#forget();
    for (let wseq = 1; wseq <= this.#ids.length; wseq++) this.#note(store.log.at(wseq).intention);
  }

  #checkNext(store: Store, wseq: number, latestMs: number): void {
    const { log } = store;
    const { intention } = log.at(wseq);
    const name = shortForm(intention.hash);
    if (wseq > 1) {
      for (const parent of parentsOf(intention)) {
        const at = log.wseqOf(parent);
        if (at === undefined || at >= wseq)
          this.#fail("causality", `${name} comes before one of its parents`);
        if (log.at(at).intention.timestamp >= intention.timestamp) {
          this.#fail("causality", `${name} is not younger than one of its parents`);
        }
      }
    }
    const isOwn = bytesKey(intention.author) === this.#options.self;
    const isWrittenHere = isOwn && !this.#options.authors.knows(intention);
    if (isOwn && !this.#options.authors.knows(intention) && intention.timestamp <= this.#newest) {
      this.#fail("clock", `${name} is older than an intention that its author had seen`);
    }
    // Others know the genesis of a child store from the parent store, sometimes before its creator has
    // created the child.
    if (isOwn) this.#ownPending.push(intention);
    if (isOwn || wseq === 1) this.#options.authors.wrote(intention);
    else this.#options.authors.place(store, intention);
    if (!this.#options.authors.knows(intention)) {
      this.#fail(
        "forgery",
        `${name} of ${shortForm(intention.author)} was accepted, but its author did not write it`,
      );
    }
    const aheadMs = Number(intention.timestamp >> 16n) - latestMs;
    if (!isOwn && aheadMs > 0 && !this.#options.authors.hasRead(this.#options.self, intention))
      this.#fail("future", `${name} was accepted ${aheadMs} ms too early`);
    this.#note(intention);
    if (isWrittenHere && intention.ops.length > 0 && this.#heads.count > 1) {
      this.#fail("frontier", `${name} does not cite every head that its author had seen`);
    }
    if (!isOwn && wseq > 1 && !this.#options.authors.mayBeSent(intention)) {
      this.#fail("early", `${name} was sent before it was durable`);
    }
    this.#ids.push(bytesKey(intention.id));
  }

  #forget(): void {
    this.#newest = 0n;
    this.#heads = new HeadsWatch();
  }

  #note(intention: Intention): void {
    if (intention.timestamp > this.#newest) this.#newest = intention.timestamp;
    this.#heads.note(intention);
    this.#options.authors.read(this.#options.self, intention);
  }

  #fail(check: string, message: string): never {
    throw new Violation(check, `${this.#options.machine}: ${message}`);
  }
}

function hashOf(id: string): string {
  return id.slice(-bytesKey(new Uint8Array(32)).length);
}

/** Computes the heads of a log from its records alone: the intentions that no other cites. */
class HeadsWatch {
  readonly #heads = new Set<string>();

  /** Must be called for every record, in the order of the log. */
  note(intention: Intention): void {
    for (const parent of parentsOf(intention)) this.#heads.delete(bytesKey(parent));
    this.#heads.add(bytesKey(intention.id));
  }

  /**
   * This is 1 after every write of the log's own node, because the write cites all heads (weaver.md §2).
   * Merges come before it.
   */
  get count(): number {
    return this.#heads.size;
  }
}
