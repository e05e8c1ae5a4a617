/**
 * Keeps an initial member with an empty directory out of Raft until the cluster is known to be new. The member cannot
 * tell a first start from a lost disk, and any other initial member may be the only one that knows.
 *
 *  1. The directory gets a random *nonce*. The member neither dials nor accepts other members while it waits.
 *  2. If all initial members answer twice in a row with the same nonces, they all waited at one moment, so none
 *     remembered anything. The member saves these nonces, and tells the others before it takes part.
 *  3. A member that finds its nonce among the saved ones of another takes part too. So a crash delays nobody else.
 *  4. A member that finds only other nonces there has lost its directory, and stops.
 */
import { LatticeError } from "@lattice/model";
import { pause } from "@lattice/model/internal/waiting";
import type { MemberId } from "@lattice/raft";
import type { PeerNetwork } from "@lattice/raft-net";
import type { MonotonicClock } from "@lattice/raft-node";
import { FOUNDING_RETRY_MS } from "../limits.ts";
import type { MemberRow } from "../machine/member-rows.ts";
import type { ClusterMemberOptions, Log } from "../member/options.ts";
import { idText } from "../member/start/identity.ts";
import { readMemberFile, writeMemberFile, type Standing } from "../member/start/member-file.ts";
import { listFlagOf } from "../moves/listed-urls.ts";
import { judgeWitnesses } from "./judge-witnesses.ts";
import { askWitness, serveStanding, type Witness } from "./standing.ts";

export interface FoundingOptions {
  readonly startOptions: ClusterMemberOptions;
  readonly self: MemberId;
  /** The initial members, if this one waits. */
  readonly rows: readonly MemberRow[];
  readonly standing: Standing;
  readonly network: Pick<PeerNetwork, "handle" | "cluster">;
  readonly clock: MonotonicClock;
  readonly log: Log;
  /** Called when the member may connect to the others, unless it could from the start. */
  readonly opened: () => void;
  /** Ends this member. */
  readonly fail: (error: LatticeError) => void;
  /** Aborted when the member stops. */
  readonly signal: AbortSignal;
}

export class Founding {
  readonly #options: FoundingOptions;
  /** Ends the pause between two rounds when another member reports the founding. */
  readonly #founded = new AbortController();
  /** Why each member did not count when it was last asked. */
  readonly #failures = new Map<MemberId, string>();
  #standing: Standing;
  #isOpen: boolean;
  #missing: readonly MemberRow[] = [];

  constructor(options: FoundingOptions) {
    this.#options = options;
    this.#standing = options.standing;
    this.#isOpen = options.standing.isFounded;
    serveStanding(options.network, (told) => this.#answer(told));
    if (!this.#isOpen) this.#run().catch((error: unknown) => options.fail(LatticeError.from(error)));
  }

  /** Until then, the empty state of this member says nothing about its cluster. */
  get isFounded(): boolean {
    return this.#standing.isFounded;
  }

  /** Whether this member may connect to the others. */
  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** Undefined unless initial members are missing. */
  get advice(): string | undefined {
    if (this.isFounded || this.#missing.length === 0) return undefined;
    const { dataDirectory } = this.#options.startOptions;
    const named = this.#missing.map(({ id, name }) => `"${name}" (${this.#failures.get(id)})`);
    return (
      `a new cluster needs all initial members, so this one waits for ${named.join(", ")}: start each with the same ` +
      `${listFlagOf(this.#options.startOptions)} and token. If the cluster is not new, ${dataDirectory} has lost its ` +
      `data: mount its disk, or start a member that still has data`
    );
  }

  async #run(): Promise<void> {
    const { opened, signal } = this.#options;
    await this.#wait();
    if (signal.aborted) return;
    // The others must remember the founding before the first write, in case this directory is lost next.
    await this.#askAll();
    if (signal.aborted) return;
    this.#isOpen = true;
    opened();
  }

  /** Resolves when the cluster is founded, or the member stops. */
  async #wait(): Promise<void> {
    const { startOptions, self: id, rows, network, clock } = this.#options;
    const signal = AbortSignal.any([this.#options.signal, this.#founded.signal]);
    const url = rows.find((row) => row.id === id)!.peerUrls[0]!;
    const nonce = this.#standing.nonces[0]!;
    const member = { ...startOptions, id, clusterId: network.cluster, rows, url, nonce };
    let earlier: string | undefined;
    while (!signal.aborted) {
      const witnesses = await this.#askAll();
      if (signal.aborted) return;
      const verdict = judgeWitnesses(witnesses, member);
      if (verdict.kind === "lost") throw verdict.error;
      if (verdict.kind === "incomplete") {
        earlier = undefined;
        this.#noteMissing(verdict.missing);
        await pause(clock, FOUNDING_RETRY_MS, signal);
      } else if (verdict.kind === "founded" || verdict.nonces.join() === earlier) this.#save(verdict.nonces);
      else earlier = verdict.nonces.join();
    }
  }

  async #askAll(): Promise<Witness[]> {
    const { rows, self } = this.#options;
    const others = rows.filter(({ id }) => id !== self);
    const asked = others.flatMap(({ id, peerUrls }) => peerUrls.map((url) => this.#ask(id, url)));
    return (await Promise.all(asked)).filter((witness) => witness !== undefined);
  }

  async #ask(id: MemberId, url: string): Promise<Witness | undefined> {
    const { startOptions, network, signal } = this.#options;
    try {
      const request = { own: this.#standing, credentials: startOptions.peer.tls, signal };
      const witness = await askWitness(url, request);
      const who = witness.cluster === network.cluster ? "a member" : "another cluster";
      this.#failures.set(id, `${who} answers at ${url}, but cannot found this one`);
      return witness;
    } catch (reason) {
      const { code, message } = LatticeError.from(reason);
      this.#failures.set(id, code === "cancelled" ? `${url} did not answer in time` : message);
      return undefined;
    }
  }

  #answer(told: Standing): Standing {
    const isInvited = !this.isFounded && told.isFounded && told.nonces.includes(this.#standing.nonces[0]!);
    if (isInvited && !this.#options.signal.aborted) this.#save(told.nonces);
    return this.#standing;
  }

  #save(nonces: readonly number[]): void {
    const { startOptions, network, log } = this.#options;
    const { dataDirectory } = startOptions;
    const standing = { isFounded: true, nonces };
    const file = readMemberFile(dataDirectory);
    if (file === undefined) throw new LatticeError("failed-precondition", `${dataDirectory} is gone`);
    writeMemberFile(dataDirectory, { ...file, standing });
    this.#standing = standing;
    this.#founded.abort();
    log("info", `has founded cluster ${idText(network.cluster)} with all initial members`);
  }

  #noteMissing(missing: readonly MemberRow[]): void {
    const isNew =
      missing.length !== this.#missing.length || missing.some((row) => !this.#missing.includes(row));
    this.#missing = missing;
    if (isNew) this.#options.log("info", this.advice!);
  }
}
