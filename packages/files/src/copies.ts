/** Knows which other members hold a file, from their own word, and asks them to keep files. */
import { steadyNow, toHex, withTimeout, type FileRef, type PubKey } from "@lattice/model";
import type { Blobs } from "./blobs.ts";
import { keyOf } from "./chunk-list.ts";
import { POLL_MS, STALL_MS, STATUS_WINDOW_COUNT, SURVEY_MS } from "./limits.ts";
import type { Notes } from "./notes.ts";
import type { Peers } from "./peers.ts";
import type { StoreHost } from "./store-host.ts";
import { unlessAborted } from "./timers.ts";

interface CopiesOptions {
  readonly host: StoreHost;
  readonly blobs: Blobs;
  readonly notes: Notes;
  readonly peers: Peers;
  readonly closing: AbortSignal;
}

export interface SpreadOptions {
  /** How many more members must hold the files if these do. */
  readonly shortfall: (holders: readonly PubKey[]) => number;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

interface Progress {
  readonly bytes: number;
  readonly sinceMs: number;
}

export class Copies {
  readonly #options: CopiesOptions;

  constructor(options: CopiesOptions) {
    this.#options = options;
  }

  /** The present members that are known to hold all of a file. */
  holdersOf(file: FileRef, members = this.#options.host.members()): PubKey[] {
    const holders = this.#options.notes.holders.get(keyOf(file));
    return holders === undefined ? [] : members.filter((member) => holders.has(toHex(member)));
  }

  /** The files that the state refers to, that are complete here, and that no other member is known to hold. */
  async onlyHere(): Promise<FileRef[]> {
    const { host, blobs } = this.#options;
    if (blobs.sizes.size === 0) return [];
    const members = host.members();
    const files: FileRef[] = [];
    for (const { file } of host.references().values())
      if (this.holdersOf(file, members).length === 0 && (await blobs.isComplete(file))) files.push(file);
    return files;
  }

  /** Like `onlyHere`, but trusts only members that answer now. One that held a file earlier may have deleted its copy. */
  async unconfirmed(): Promise<FileRef[]> {
    const { host, blobs } = this.#options;
    const here: FileRef[] = [];
    for (const { file } of host.references().values()) if (await blobs.isComplete(file)) here.push(file);
    const confirmed = await this.survey(here);
    return here.filter((file) => !confirmed.has(keyOf(file)));
  }

  /** Gives members a moment to say which of these files they hold, and tells them which this node holds. Returns the former, by `keyOf`. */
  async survey(files: readonly FileRef[], members = this.#options.peers.usable()): Promise<Set<string>> {
    const { host, notes, closing } = this.#options;
    const confirmed = new Set<string>();
    if (files.length === 0) return confirmed;
    const asking = Promise.all(members.map((peer) => this.#ask(peer, files, { keep: false, confirmed })));
    await withTimeout({ clock: host.clock, timeoutMs: SURVEY_MS, signal: closing }, (over) =>
      unlessAborted(asking, over),
    ).catch(() => undefined);
    await notes.save().catch(() => undefined);
    return confirmed;
  }

  /**
   * Asks as few members as necessary to fetch the files. Returns those that have said during this call that they hold
   * them all, when they are enough or the time is up.
   */
  async spread(
    files: readonly FileRef[],
    { shortfall, timeoutMs, signal }: SpreadOptions,
  ): Promise<PubKey[]> {
    const { host, notes, closing } = this.#options;
    const holders = new Map<string, PubKey>();
    const limit = { clock: host.clock, timeoutMs, signal: AbortSignal.any([signal, closing]) };
    await withTimeout(limit, async (over) => {
      await this.#poll(files, { holders, shortfall, signal: over }).catch((error: unknown) => {
        if (!over.aborted || signal.aborted) throw error;
      });
    });
    await notes.save().catch(() => undefined);
    return [...holders.values()];
  }

  async #poll(
    files: readonly FileRef[],
    { holders, shortfall, signal }: Omit<SpreadOptions, "timeoutMs"> & { holders: Map<string, PubKey> },
  ): Promise<void> {
    const { clock } = this.#options.host;
    const progress = new Map<string, Progress>();
    const askOne = async (peer: PubKey): Promise<void> => {
      const { bytes, isAll, isSilent } = await this.#ask(peer, files, { keep: true });
      if (isAll) holders.set(toHex(peer), peer);
      if (isSilent) progress.set(toHex(peer), { bytes: -1, sinceMs: -Infinity });
      else if (bytes > (progress.get(toHex(peer))?.bytes ?? -1))
        progress.set(toHex(peer), { bytes, sinceMs: steadyNow(clock) });
    };
    await unlessAborted(this.survey(files), signal);
    for (;;) {
      const chosen = this.#choose(files, { holders, shortfall, progress });
      await unlessAborted(Promise.all(chosen.map(askOne)), signal);
      if (shortfall([...holders.values()]) === 0) return;
      await unlessAborted(new Promise<void>((resolve) => void clock.after(POLL_MS, resolve)), signal);
    }
  }

  /** Prefers members that hold the files or are fetching them. One that has stalled is still asked, but does not count. */
  #choose(
    files: readonly FileRef[],
    known: Pick<SpreadOptions, "shortfall"> & {
      holders: Map<string, PubKey>;
      progress: Map<string, Progress>;
    },
  ): PubKey[] {
    const { host, peers } = this.#options;
    const { holders, shortfall, progress } = known;
    const rank = (peer: PubKey): number =>
      files.every((file) => this.holdersOf(file, [peer]).length > 0) ? 2 : Number(progress.has(toHex(peer)));
    const counted = [...holders.values()];
    const chosen: PubKey[] = [];
    for (const peer of peers.usable().sort((a, b) => rank(b) - rank(a))) {
      if (holders.has(toHex(peer)) || shortfall([...counted, peer]) >= shortfall(counted)) continue;
      chosen.push(peer);
      const sinceMs = progress.get(toHex(peer))?.sinceMs ?? Infinity;
      if (steadyNow(host.clock) - sinceMs < STALL_MS) counted.push(peer);
    }
    return chosen;
  }

  async #ask(
    peer: PubKey,
    files: readonly FileRef[],
    { keep, confirmed }: { keep: boolean; confirmed?: Set<string> },
  ): Promise<{ bytes: number; isAll: boolean; isSilent: boolean }> {
    const { blobs, notes, peers } = this.#options;
    const sum = { bytes: 0, isAll: true, isSilent: false };
    const askOne = async (file: FileRef): Promise<boolean> => {
      const holds = await blobs.isComplete(file);
      const held = await peers.link(peer)?.status({ file, holds, keep });
      if (typeof held === "number") sum.bytes += held;
      sum.isAll &&= held === Number(file.size);
      if (held === Number(file.size)) confirmed?.add(keyOf(file));
      if (held !== undefined) notes.noteHolder(keyOf(file), toHex(peer), held === Number(file.size));
      return held !== undefined;
    };
    await blobs.flush();
    for (let at = 0; at < files.length; at += STATUS_WINDOW_COUNT) {
      const answered = await Promise.all(files.slice(at, at + STATUS_WINDOW_COUNT).map(askOne));
      sum.isSilent = answered.includes(false);
      if (sum.isSilent) break;
    }
    return sum;
  }
}
