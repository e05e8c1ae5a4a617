/** Asks as few members as necessary to fetch files, and waits until they have them. */
import { steadyNow, toHex, withTimeout, type FileRef, type PubKey } from "@lattice/model";
import { backOffMs, pause } from "@lattice/model/internal/waiting";
import { keyOf } from "../disk/chunk-list.ts";
import type { Copies } from "./copies.ts";
import { POLL_MS, POLL_MS_MIN, STALL_MS } from "../limits.ts";
import type { Notes } from "../notes.ts";
import type { Peers } from "../wire/peers.ts";
import type { StoreHost } from "../store-host.ts";
import { unlessAborted } from "../timers.ts";

interface ReplicatorOptions {
  readonly host: StoreHost;
  readonly notes: Notes;
  readonly peers: Peers;
  readonly copies: Copies;
  readonly closing: AbortSignal;
}

export interface ReplicateOptions {
  /** How many more members must hold the files if these do. */
  readonly shortfall: (holders: readonly PubKey[]) => number;
  readonly timeoutMs: number;
  /** Whether to give up once no connected member makes progress, and not to wait for others. Default: false. */
  readonly endsAtStall?: boolean;
  readonly signal?: AbortSignal | undefined;
}

export interface Replication {
  /** Whether enough members hold the files, or the state no longer refers to them. */
  isDone: boolean;
  /** The members that have said during this call that they hold them all. */
  readonly holders: PubKey[];
  /** The members that have no room for them. */
  readonly full: PubKey[];
}

/** How far a member has come, and since when. */
interface Progress {
  readonly bytes: number;
  readonly sinceMs: number;
}

interface Round extends Pick<ReplicateOptions, "shortfall" | "endsAtStall"> {
  readonly replication: Replication;
  readonly progress: Map<string, Progress>;
}

export class Replicator {
  readonly #options: ReplicatorOptions;

  constructor(options: ReplicatorOptions) {
    this.#options = options;
  }

  /** Resolves when it is done, when the time is up, or when the members that could help have no room. */
  async replicate(
    files: readonly FileRef[],
    { timeoutMs, signal, ...wish }: ReplicateOptions,
  ): Promise<Replication> {
    const { host, notes, closing } = this.#options;
    const replication: Replication = { isDone: false, holders: [], full: [] };
    const stop = signal === undefined ? closing : AbortSignal.any([signal, closing]);
    await withTimeout({ clock: host.clock, timeoutMs, signal: stop }, (over) =>
      this.#poll(files, { ...wish, replication, progress: new Map() }, over).catch((error: unknown) => {
        if (!over.aborted || signal?.aborted === true) throw error;
      }),
    );
    // The copies exist even if the note of them is not saved yet.
    await notes.save().catch(() => undefined);
    return replication;
  }

  async #poll(all: readonly FileRef[], round: Round, signal: AbortSignal): Promise<void> {
    const { host, peers, copies } = this.#options;
    const { replication, shortfall } = round;
    const before = host.references();
    // The survey shows whom to prefer.
    if (peers.usable().length > 1) await unlessAborted(copies.survey(all), signal);
    for (let count = 0; ; count++) {
      const now = host.references();
      // No member takes a file that has been replaced meanwhile.
      const isReplaced = (key: string): boolean => before.has(key) && !now.has(key);
      const files = now !== before && host.isSettled() ? all.filter((file) => !isReplaced(keyOf(file))) : all;
      const chosen = files.length === 0 ? [] : this.#choose(files, round);
      await unlessAborted(Promise.all(chosen.map((peer) => this.#askToKeep(peer, files, round))), signal);
      replication.isDone = files.length === 0 || shortfall(replication.holders) === 0;
      if (replication.isDone || (replication.full.length > 0 && shortfall(this.#withRoom(replication)) > 0))
        return;
      if (
        round.endsAtStall === true &&
        this.#choose(files, round).every((peer) => this.#isStalled(peer, round))
      )
        return;
      const pauseMs = backOffMs(count, { minMs: POLL_MS_MIN, maxMs: POLL_MS });
      await unlessAborted(pause(host.clock, pauseMs), signal);
    }
  }

  /** The first and the last request cover all files, because the member may lose some. Those between cover the rest. */
  async #askToKeep(peer: PubKey, files: readonly FileRef[], round: Round): Promise<void> {
    const { host, copies } = this.#options;
    const { replication, progress } = round;
    const last = progress.get(toHex(peer));
    const advance = (bytes: number): boolean => {
      if (bytes <= (last?.bytes ?? -1)) return false;
      progress.set(toHex(peer), { bytes, sinceMs: steadyNow(host.clock) });
      return true;
    };
    const rest = last === undefined || last.bytes < 0 ? [] : copies.lackedBy(peer, files);
    const asked = rest.length === 0 ? files : rest;
    const doneBytes = bytesOf(files) - bytesOf(asked);
    // A member reports each file that it has fetched from this node. While it does, requests would only slow it down.
    if (rest.length > 0 && advance(doneBytes)) return;

    const { held, lacked, heldBytes, unfit } = await copies.ask(peer, asked, { keep: true });
    if (held.length === files.length) replication.holders.push(peer);
    else if (unfit.length > 0) replication.full.push(peer);
    else if (held.length + lacked.length < asked.length)
      progress.set(toHex(peer), { bytes: -1, sinceMs: -Infinity });
    else advance(doneBytes + heldBytes);
  }

  /** Prefers members that hold the files or are fetching them. One that has stalled is still asked, but does not count. */
  #choose(files: readonly FileRef[], round: Round): PubKey[] {
    const { peers, copies } = this.#options;
    const { replication, shortfall, progress } = round;
    const rank = (peer: PubKey): number =>
      copies.lackedBy(peer, files).length === 0 ? 2 : Number(progress.has(toHex(peer)));
    const ranked = peers.usable().map((peer) => ({ peer, rank: rank(peer) }));
    const settled = new Set([...replication.holders, ...replication.full].map(toHex));
    const counted = [...replication.holders];
    const chosen: PubKey[] = [];
    for (const { peer } of ranked.sort((a, b) => b.rank - a.rank)) {
      if (settled.has(toHex(peer)) || shortfall([...counted, peer]) >= shortfall(counted)) continue;
      chosen.push(peer);
      if (!this.#isStalled(peer, round)) counted.push(peer);
    }
    return chosen;
  }

  #isStalled(peer: PubKey, { progress }: Round): boolean {
    const sinceMs = progress.get(toHex(peer))?.sinceMs ?? Infinity;
    return steadyNow(this.#options.host.clock) - sinceMs >= STALL_MS;
  }

  /** Includes members that are offline, because they may come back in time. */
  #withRoom({ full }: Replication): PubKey[] {
    const keys = new Set(full.map(toHex));
    return this.#options.host.members().filter((member) => !keys.has(toHex(member)));
  }
}

function bytesOf(files: readonly FileRef[]): number {
  return files.reduce((sum, { size }) => sum + Number(size), 0);
}
