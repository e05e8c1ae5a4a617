/** Asks as few members as necessary to fetch files, and waits until they have them. */
import { steadyNow, toHex, withTimeout, type FileRef, type PubKey } from "@lattice/model";
import { pause } from "@lattice/model/internal/waiting";
import { keyOf } from "./disk/chunk-list.ts";
import type { Copies } from "./copies.ts";
import { POLL_MS, STALL_MS } from "./limits.ts";
import type { Notes } from "./notes.ts";
import type { Peers } from "./wire/peers.ts";
import type { StoreHost } from "./store-host.ts";
import { unlessAborted } from "./timers.ts";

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

interface Round extends Pick<ReplicateOptions, "shortfall" | "endsAtStall"> {
  readonly replication: Replication;
  readonly progress: Map<string, { readonly bytes: number; readonly sinceMs: number }>;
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
    const { host, copies } = this.#options;
    const { replication, shortfall } = round;
    const before = host.references();
    // No member takes a file that has been replaced meanwhile.
    const isReplaced = (key: string): boolean =>
      before.has(key) && host.isSettled() && !host.references().has(key);
    await unlessAborted(copies.survey(all), signal);
    for (;;) {
      const files = all.filter((file) => !isReplaced(keyOf(file)));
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
      await unlessAborted(pause(host.clock, POLL_MS), signal);
    }
  }

  async #askToKeep(peer: PubKey, files: readonly FileRef[], { replication, progress }: Round): Promise<void> {
    const { host, copies } = this.#options;
    const { held, lacked, heldBytes: bytes, unfit } = await copies.ask(peer, files, { keep: true });
    if (held.length === files.length) replication.holders.push(peer);
    else if (unfit.length > 0) replication.full.push(peer);
    else if (held.length + lacked.length < files.length)
      progress.set(toHex(peer), { bytes: -1, sinceMs: -Infinity });
    else if (bytes > (progress.get(toHex(peer))?.bytes ?? -1))
      progress.set(toHex(peer), { bytes, sinceMs: steadyNow(host.clock) });
  }

  /** Prefers members that hold the files or are fetching them. One that has stalled is still asked, but does not count. */
  #choose(files: readonly FileRef[], round: Round): PubKey[] {
    const { peers, copies } = this.#options;
    const { replication, shortfall, progress } = round;
    const rank = (peer: PubKey): number =>
      files.every((file) => copies.holdersOf(file, [peer]).length > 0)
        ? 2
        : Number(progress.has(toHex(peer)));
    const settled = new Set([...replication.holders, ...replication.full].map(toHex));
    const counted = [...replication.holders];
    const chosen: PubKey[] = [];
    for (const peer of peers.usable().sort((a, b) => rank(b) - rank(a))) {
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
