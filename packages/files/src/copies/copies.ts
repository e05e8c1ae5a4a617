/**
 * Finds out which other members hold a file, by asking them, and remembers the answers in the notes.
 *
 * Invariant: if the notes name a holder, some other member has the file, unless it has lost its disk. It may not be the
 * named one, but a holder drops a file only after another member has attested it. That member then forgets all holders
 * that it knew, so it never counts on the one that relies on it.
 */
import { equalBytes, toHex, withTimeout, type FileRef, type PubKey } from "@lattice/model";
import type { Blobs } from "../disk/blobs.ts";
import { keyOf } from "../disk/chunk-list.ts";
import { STATUS_WINDOW_COUNT, SURVEY_MS } from "../limits.ts";
import type { Notes } from "../notes.ts";
import type { Peers } from "../wire/peers.ts";
import type { StoreHost } from "../store-host.ts";
import { sharedRuns } from "../shared-runs.ts";
import { unlessAborted } from "../timers.ts";
import { AnswerCache } from "./answer-cache.ts";
import { Census, type FileGroup } from "./census.ts";
import type { Stock } from "./stock.ts";

interface CopiesOptions {
  readonly host: StoreHost;
  readonly blobs: Blobs;
  readonly notes: Notes;
  readonly stock: Stock;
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

/** What this node keeps about one member until that connects again. */
interface Contact {
  readonly cache: AnswerCache;
  /** Whether the member has yet to answer `recheck`. */
  isRechecking: boolean;
  /** Asks the member about the files for which the cache has no valid answer. */
  readonly refresh: () => Promise<void>;
}

export class Copies {
  readonly #options: CopiesOptions;
  readonly #census: Census;
  readonly #byHex = new WeakMap<readonly PubKey[], Map<string, PubKey>>();
  /** By the member's key in hex. */
  readonly #contacts = new Map<string, Contact>();

  constructor(options: CopiesOptions) {
    this.#options = options;
    this.#census = new Census(options);
  }

  /** See `StoreHost.storeHolders`. A caller that looks at many files passes the same list each time. */
  storeHolders(): readonly PubKey[] {
    return this.#options.host.storeHolders();
  }

  /** The members that are known to hold all of a file. */
  holdersOf(file: FileRef, members = this.storeHolders()): PubKey[] {
    const holders = this.#options.notes.holders.get(keyOf(file));
    return holders === undefined ? [] : this.#among(members, [...holders].sort());
  }

  /** The files among these that a member is not known to hold. */
  lackedBy(member: PubKey, files: readonly FileRef[]): FileRef[] {
    const hex = toHex(member);
    return files.filter((file) => !this.#options.notes.isHolder(keyOf(file), hex));
  }

  /**
   * All files that the state refers to, with the members that are known to hold them. The groups have the same arrays of
   * `files` for as long as nothing changes.
   */
  async groups(): Promise<FileGroup<PubKey>[]> {
    const groups = await this.#census.groups();
    const members = groups.some(({ holders }) => holders.length > 0) ? this.storeHolders() : [];
    return groups.map((group) => ({ ...group, holders: this.#among(members, group.holders) }));
  }

  /** Whether a member is known now to hold all files of a group, which may be old. */
  holdsGroup(member: PubKey, { files, holders }: FileGroup<PubKey>): boolean {
    if (this.#census.isCurrent(files)) return holders.some((key) => equalBytes(key, member));
    return this.lackedBy(member, files).length === 0;
  }

  /** Whether all of a file is on this node. */
  isHere(file: FileRef): Promise<boolean> {
    return this.#options.blobs.isComplete(file);
  }

  /** The files that the state refers to, and that are complete here. */
  async here(): Promise<FileRef[]> {
    const { blobs, stock } = this.#options;
    if (blobs.isEmpty) return [];
    const { references, complete } = await stock.list();
    return [...complete].flatMap((key) => references.get(key)?.file ?? []);
  }

  /** The files that are complete here, and that no other member is known to hold. */
  async onlyHere(): Promise<FileRef[]> {
    if (this.#options.blobs.isEmpty) return [];
    const groups = await this.groups();
    return groups.flatMap(({ files, isHere, holders }) => (isHere && holders.length === 0 ? files : []));
  }

  /** Returns the files for which no member says now that it holds them. One that held a file earlier may have lost it. */
  async unconfirmed(
    files: readonly FileRef[],
    { attest, except, signal }: ConfirmOptions,
  ): Promise<FileRef[]> {
    const { host, peers, closing } = this.#options;
    const over = signal === undefined ? closing : AbortSignal.any([signal, closing]);
    const knownCount = (peer: PubKey): number => files.length - this.lackedBy(peer, files).length;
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
  async survey(files: readonly FileRef[]): Promise<void> {
    if (files.length > 0) await this.#giveMoment((peer) => this.ask(peer, files));
  }

  /** Like `survey`, for all files that the state refers to. It costs one request for a member at which nothing has changed. */
  async surveyAll(): Promise<void> {
    if (this.#options.host.references().size > 0)
      await this.#giveMoment((peer) => this.#contactOf(peer).refresh());
  }

  /** Asks a member again about the files that it is known to hold, because it may have changed while it was away. */
  async recheck(peer: PubKey): Promise<void> {
    const { host, notes } = this.#options;
    const hex = toHex(peer);
    this.#contacts.delete(hex);
    if (notes.holders.size === 0) return;
    const files = [...host.references()].flatMap(([key, { file }]) => (notes.isHolder(key, hex) ? file : []));
    if (files.length === 0) return;
    const recheck = async (): Promise<void> => {
      const contact = this.#contactOf(peer);
      contact.isRechecking = true;
      try {
        // With a stamp, the answers also serve the next survey.
        if (await this.#renewStamp(peer, contact.cache)) await this.ask(peer, files);
      } finally {
        contact.isRechecking = false;
      }
    };
    await this.#giveMoment(recheck, [peer]);
  }

  /** Leaves out the members that have yet to answer `recheck`. They still show as holders, but no wait may rely on them. */
  reliable(holders: readonly PubKey[]): PubKey[] {
    return holders.filter((key) => this.#contacts.get(toHex(key))?.isRechecking !== true);
  }

  /** If the member stops answering, the remaining files are in neither list. */
  async ask(
    peer: PubKey,
    files: readonly FileRef[],
    { keep = false, attest = false } = {},
  ): Promise<Answers> {
    const { blobs, notes, peers, isReleasing } = this.#options;
    const answers: Answers = { held: [], lacked: [], heldBytes: 0, unfit: [] };
    const hex = toHex(peer);
    const cache = this.#contacts.get(hex)?.cache;
    const askOne = async (file: FileRef): Promise<boolean> => {
      const key = keyOf(file);
      const holds = (await blobs.isComplete(file)) && !isReleasing(key);
      const stamp = cache?.stamp;
      const answer = await peers.client(peer)?.status({ file, holds, keep, attest });
      if (answer === undefined) return false;
      const isHeld = answer.bytes === Number(file.size);
      (isHeld ? answers.held : answers.lacked).push(file);
      answers.heldBytes += answer.bytes ?? 0;
      if (answer.isFull) answers.unfit.push(file);
      notes.noteHolder(key, hex, isHeld);
      cache?.note(key, { holds, isHeld }, stamp);
      return true;
    };
    await blobs.flush();
    for (let at = 0; at < files.length; at += STATUS_WINDOW_COUNT)
      if ((await Promise.all(files.slice(at, at + STATUS_WINDOW_COUNT).map(askOne))).includes(false)) break;
    return answers;
  }

  async #giveMoment(
    ask: (peer: PubKey) => Promise<unknown>,
    members = this.#options.peers.usable(),
  ): Promise<void> {
    const { host, notes, closing } = this.#options;
    if (closing.aborted) return;
    const asking = Promise.allSettled(members.map(ask));
    // A survey counts the answers that came in time.
    await withTimeout({ clock: host.clock, timeoutMs: SURVEY_MS, signal: closing }, (over) =>
      unlessAborted(asking, over),
    ).catch(() => undefined);
    // The notes stay in memory, and the next save writes them.
    await notes.save().catch(() => undefined);
  }

  #contactOf(peer: PubKey): Contact {
    let contact = this.#contacts.get(toHex(peer));
    if (contact === undefined) {
      const cache = new AnswerCache();
      contact = { cache, isRechecking: false, refresh: sharedRuns(() => this.#refresh(peer, cache)) };
      this.#contacts.set(toHex(peer), contact);
    }
    return contact;
  }

  async #refresh(peer: PubKey, cache: AnswerCache): Promise<void> {
    const { notes, stock, isReleasing } = this.#options;
    if (!(await this.#renewStamp(peer, cache))) return;
    const { version, references, complete } = await stock.list();
    const versions = [version, notes.version, cache.stamp?.epoch, cache.stamp?.version].join();
    if (versions === cache.completeAt) return;
    const hex = toHex(peer);
    const open: FileRef[] = [];
    for (const [key, { file }] of references) {
      const expected = { holds: complete.has(key) && !isReleasing(key), isHeld: notes.isHolder(key, hex) };
      if (!cache.has(key, expected)) open.push(file);
    }
    cache.keepOnly(references);
    if (open.length === 0) cache.completeAt = versions;
    else await this.ask(peer, open);
  }

  /** Returns whether the member is worth further requests. */
  async #renewStamp(peer: PubKey, cache: AnswerCache): Promise<boolean> {
    const { peers } = this.#options;
    cache.stamp = await peers.client(peer)?.stamp();
    return cache.stamp !== undefined || peers.usable().some((each) => equalBytes(each, peer));
  }

  #among(members: readonly PubKey[], hexes: readonly string[]): PubKey[] {
    if (!this.#byHex.has(members)) this.#byHex.set(members, new Map(members.map((key) => [toHex(key), key])));
    const byHex = this.#byHex.get(members)!;
    return hexes.map((hex) => byHex.get(hex)).filter((key) => key !== undefined);
  }
}
