/**
 * A guest's side of a shared folder. Service.
 *
 * When the owner goes, the guests enter the folder again, and send their open calls to the one that gets the lock. That one
 * calls its own node through the socket too, so a takeover has one path. A write that may have begun is never sent again.
 */
import { statSync } from "node:fs";
import { resolve } from "node:path";
import { closedError, RemoteCalls, type Handlers } from "@lattice/handle";
import type { Attached, Running } from "@lattice/handle/host";
import { LatticeError, reason, reasonOf } from "@lattice/model";
import type { StoreType } from "@lattice/store";
import { dataPaths, guestSocketPath } from "../data-directory.ts";
import type { MapCalls } from "../maps/map-calls.ts";
import type { Runtime } from "../open-runtime.ts";
import type { RuntimeOptions } from "../runtime-options.ts";
import { enterFolder, type EnterOptions, type Owned } from "./enter-folder.ts";
import type { GuestCalls } from "./guest-calls.ts";
import { isReplacedError, replacedError } from "./in-place.ts";
import { CLOSE_WAIT_MS } from "./limits.ts";
import { OwnerLink } from "./owner-link.ts";
import { runningOf, sharedError } from "./running-of.ts";
import type { SavedWrites } from "./saved-writes.ts";

export class Attachment implements Attached {
  readonly #options: RuntimeOptions;
  readonly #closing = new AbortController();
  #link: OwnerLink;
  #owned: Owned | undefined;
  readonly #inode: bigint | undefined;
  /** For each store that this guest has written to, by its id. */
  readonly #saved = new Map<string, SavedWrites>();
  readonly #handingOn = new Set<Promise<void>>();
  /** Set if the calls have ended because the folder was deleted or replaced. */
  #replacement: LatticeError | undefined;
  readonly calls = new RemoteCalls<Handlers & MapCalls & GuestCalls>("guest", (message) =>
    this.#link.send(message),
  );
  readonly ended: Promise<LatticeError>;

  constructor(link: OwnerLink, options: RuntimeOptions, start: Omit<EnterOptions, "signal">) {
    // The program may change its working directory before a takeover.
    this.#options = { ...options, dataDirectory: resolve(options.dataDirectory) };
    this.#link = link;
    this.#inode = inventoryInode(this.#options.dataDirectory);
    this.ended = this.#follow({ ...start, signal: this.#closing.signal }).catch((cause: unknown) => {
      const text = reason`the program that ran the node has ended, and this one cannot take over: ${reasonOf(cause)}`;
      if (isReplacedError(cause)) this.#replacement = LatticeError.from(cause);
      const error =
        this.#replacement ??
        (this.#closing.signal.aborted ? closedError() : new LatticeError("closed", text, { cause }));
      this.#link.close();
      this.calls.fail(error);
      return error;
    });
  }

  /** Throws `in-use` until this program has taken over. */
  get runtime(): Runtime {
    if (this.#owned !== undefined) return this.#owned.runtime;
    throw new LatticeError(
      "in-use",
      `another program runs the node of ${this.#options.dataDirectory}: stop it, or connect to its socket`,
    );
  }

  async addType(type: StoreType): Promise<void> {
    await this.#owned?.runtime.node.addType(type);
  }

  async running(): Promise<Running> {
    // The answer to any call shows that no takeover is under way.
    await this.calls.request("list", undefined);
    if (this.#owned === undefined) throw sharedError(this.#options.dataDirectory);
    return runningOf(this.#owned, { isOwnGuest: true });
  }

  async assertSaved(store?: string): Promise<void> {
    const saved = [...this.#saved.values()].filter((each) => store === undefined || each.store === store);
    if (saved.length > 0) {
      const signal = AbortSignal.timeout(CLOSE_WAIT_MS);
      await this.calls.request("assertSaved", saved, { signal }).catch(throwIfReplaced);
    }
    // A program that has taken over may have signed out, which deletes the inventory.
    if (this.#owned === undefined && !this.#closing.signal.aborted) this.#assertSameFolder();
    if (this.#replacement !== undefined) throw this.#replacement;
  }

  /** The owner goes on syncing, but whatever has started this program may end the owner next. */
  async handOn(store: string): Promise<void> {
    if (this.#saved.size === 0) return;
    const signal = AbortSignal.timeout(CLOSE_WAIT_MS);
    // An owner that is suspended or has ended must not fail the close, because the writes are on disk.
    const done = this.calls.request("handOn", store, { signal }).catch(() => undefined);
    this.#handingOn.add(done);
    await done;
    this.#handingOn.delete(done);
  }

  async close(): Promise<void> {
    try {
      await Promise.all([this.assertSaved(), ...this.#handingOn]);
    } finally {
      this.#closing.abort();
      this.#link.close();
      await this.ended;
      await this.#owned?.runtime.close();
    }
  }

  async #follow(start: EnterOptions): Promise<never> {
    const { identity } = this.#link;
    for (let term = 1; ; term++) {
      this.#link.onAnswer = (message) => this.calls.receive(message);
      this.#link.onSaved = (saved) => this.#saved.set(saved.store, saved);
      this.calls.follow(term);
      await this.#link.ended;
      this.calls.follow(undefined);
      this.#link = await this.#nextLink(start);
      this.#closing.signal.throwIfAborted();
      if (this.#link.identity !== identity) throw replacedError(this.#options.dataDirectory);
      await this.#checkNewOwner(this.#link);
    }
  }

  /** The open calls wait meanwhile, so that none of them runs on an older copy of the folder. */
  async #checkNewOwner(link: OwnerLink): Promise<void> {
    if (this.#saved.size === 0) return;
    const calls = new RemoteCalls<GuestCalls>("check", (message) => link.send(message));
    link.onAnswer = (message) => calls.receive(message);
    calls.follow(1);
    await Promise.race([
      calls.request("assertSaved", [...this.#saved.values()]).catch(throwIfReplaced),
      link.ended,
    ]);
  }

  async #nextLink(start: EnterOptions): Promise<OwnerLink> {
    const { dataDirectory } = this.#options;
    if (this.#owned === undefined) {
      this.#assertSameFolder();
      const entered = await enterFolder(this.#options, start);
      if (entered instanceof OwnerLink) return entered;
      this.#owned = entered;
      // A handle may have named a type during the start.
      for (const type of start.usedTypes ?? []) await this.addType(type);
      const link = await OwnerLink.open(guestSocketPath(dataDirectory), start.signal);
      if (link instanceof OwnerLink) return link;
    }
    // Somebody has closed `runtime`.
    this.#closing.abort();
    throw closedError();
  }

  #assertSameFolder(): void {
    const { dataDirectory } = this.#options;
    const inode = inventoryInode(dataDirectory);
    if (inode === undefined || inode !== this.#inode) throw replacedError(dataDirectory);
  }
}

/** The owner has this file open, so no other one can get its number. */
function inventoryInode(folder: string): bigint | undefined {
  return statSync(dataPaths(folder).inventory, { bigint: true, throwIfNoEntry: false })?.ino;
}

/** An owner that is suspended or gone cannot answer, which says nothing about the folder. */
function throwIfReplaced(error: unknown): void {
  if (isReplacedError(error)) throw error;
}
