/**
 * Finds out which other members hold a file, by asking them, and remembers the answers in the notes.
 *
 * Invariant: if the notes name a holder, some other member has the file, unless it has lost its disk. It may not be the
 * named one, but a holder drops a file only after another member has attested it. That member then forgets all holders
 * that it knew, so it never counts on the one that relies on it.
 */
import { toHex, withTimeout, type FileRef, type PubKey } from "@lattice/model";
import type { Blobs } from "./disk/blobs.ts";
import { keyOf } from "./disk/chunk-list.ts";
import { STATUS_WINDOW_COUNT, SURVEY_MS } from "./limits.ts";
import type { Notes } from "./notes.ts";
import type { Peers } from "./wire/peers.ts";
import type { StoreHost } from "./store-host.ts";
import { unlessAborted } from "./timers.ts";

interface CopiesOptions {
  readonly host: StoreHost;
  readonly blobs: Blobs;
  readonly notes: Notes;
  readonly peers: Peers;
  readonly closing: AbortSignal;
  /** Whether this node is dropping a file, by `keyOf`. */
  readonly isReleasing: (key: string) => boolean;
}

/** What one member has said about some files. */
export interface Answers {
  /** The files that it holds, and those that it does not hold completely. */
  readonly held: FileRef[];
  readonly lacked: FileRef[];
  heldBytes: number;
  /** Those that it was asked to keep, and has no room for. */
  readonly unfit: FileRef[];
}

export interface ConfirmOptions {
  /** Whether this node will rely on the answer and drop its copy. The member then reads the whole file first. */
  readonly attest: boolean;
  readonly except?: readonly PubKey[] | undefined;
  readonly signal?: AbortSignal | undefined;
}

export class Copies {
  readonly #options: CopiesOptions;
  readonly #byHex = new WeakMap<readonly PubKey[], Map<string, PubKey>>();

  constructor(options: CopiesOptions) {
    this.#options = options;
  }

  /** See `StoreHost.storeHolders`. A caller that looks at many files passes the same list each time. */
  storeHolders(): readonly PubKey[] {
    return this.#options.host.storeHolders();
  }

  /** The members that are known to hold all of a file. */
  holdersOf(file: FileRef, members = this.storeHolders()): PubKey[] {
    const holders = this.#options.notes.holders.get(keyOf(file));
    if (holders === undefined) return [];
    if (!this.#byHex.has(members)) this.#byHex.set(members, new Map(members.map((key) => [toHex(key), key])));
    const byHex = this.#byHex.get(members)!;
    return [...holders]
      .sort()
      .map((hex) => byHex.get(hex))
      .filter((key) => key !== undefined);
  }

  /** Whether all of a file is on this node. */
  isHere(file: FileRef): Promise<boolean> {
    return this.#options.blobs.isComplete(file);
  }

  /** The files that the state refers to, and that are complete here. */
  async here(): Promise<FileRef[]> {
    const { host, blobs } = this.#options;
    if (blobs.sizes.size === 0) return [];
    const files: FileRef[] = [];
    for (const { file } of host.references().values()) if (await blobs.isComplete(file)) files.push(file);
    return files;
  }

  /** The files that are complete here, and that no other member is known to hold. */
  async onlyHere(here?: readonly FileRef[]): Promise<FileRef[]> {
    const files = here ?? (await this.here());
    const members = files.length === 0 ? [] : this.#options.host.storeHolders();
    return files.filter((file) => this.holdersOf(file, members).length === 0);
  }

  /** Returns the files for which no member says now that it holds them. One that held a file earlier may have lost it. */
  async unconfirmed(
    files: readonly FileRef[],
    { attest, except, signal }: ConfirmOptions,
  ): Promise<FileRef[]> {
    const { host, peers, closing } = this.#options;
    const over = signal === undefined ? closing : AbortSignal.any([signal, closing]);
    const knownCount = (peer: PubKey): number =>
      files.filter((file) => this.holdersOf(file, [peer]).length).length;
    // The session of a member or keeper outlasts its removal by a moment.
    const counting = new Set(host.members().map(toHex)).difference(new Set(except?.map(toHex)));
    const members = peers.usable().filter((peer) => counting.has(toHex(peer)));
    const ranked = members
      .map((peer) => ({ peer, count: knownCount(peer) }))
      .sort((a, b) => b.count - a.count);
    let rest = [...files];
    for (const { peer } of ranked) {
      if (rest.length === 0) break;
      const held = new Set((await unlessAborted(this.ask(peer, rest, { attest }), over)).held);
      rest = rest.filter((file) => !held.has(file));
    }
    return rest;
  }

  /** Gives members a moment to say which of these files they hold, and tells them which this node holds. Never rejects. */
  async survey(files: readonly FileRef[], members = this.#options.peers.usable()): Promise<void> {
    const { host, notes, closing } = this.#options;
    if (files.length === 0 || closing.aborted) return;
    const asking = Promise.allSettled(members.map((peer) => this.ask(peer, files)));
    // The survey counts the answers that came in time.
    await withTimeout({ clock: host.clock, timeoutMs: SURVEY_MS, signal: closing }, (over) =>
      unlessAborted(asking, over),
    ).catch(() => undefined);
    // The notes stay in memory, and the next save writes them.
    await notes.save().catch(() => undefined);
  }

  /** Asks a member again about the files that it is known to hold, because it may have changed while it was away. */
  recheck(peer: PubKey): Promise<void> {
    const { host, notes } = this.#options;
    if (notes.holders.size === 0) return Promise.resolve();
    const files = [...host.references().values()].map(({ file }) => file);
    return this.survey(
      files.filter((file) => this.holdersOf(file, [peer]).length > 0),
      [peer],
    );
  }

  /** If the member stops answering, the remaining files are in neither list. */
  async ask(
    peer: PubKey,
    files: readonly FileRef[],
    { keep = false, attest = false } = {},
  ): Promise<Answers> {
    const { blobs, notes, peers, isReleasing } = this.#options;
    const answers: Answers = { held: [], lacked: [], heldBytes: 0, unfit: [] };
    const askOne = async (file: FileRef): Promise<boolean> => {
      const holds = (await blobs.isComplete(file)) && !isReleasing(keyOf(file));
      const answer = await peers.client(peer)?.status({ file, holds, keep, attest });
      if (answer === undefined) return false;
      const isHeld = answer.bytes === Number(file.size);
      (isHeld ? answers.held : answers.lacked).push(file);
      answers.heldBytes += answer.bytes ?? 0;
      if (answer.isFull) answers.unfit.push(file);
      notes.noteHolder(keyOf(file), toHex(peer), isHeld);
      return true;
    };
    await blobs.flush();
    for (let at = 0; at < files.length; at += STATUS_WINDOW_COUNT)
      if ((await Promise.all(files.slice(at, at + STATUS_WINDOW_COUNT).map(askOne))).includes(false)) break;
    return answers;
  }
}
