/**
 * Raises the cluster version, and keeps members out that are too old for it.
 *
 * Whenever one member connects to another, they exchange the versions that they support:
 *
 *   "raft.version"   [supported, in force, about, promise]   the answer has the same fields; later releases may add some
 *
 * Release 0.1 answers `unimplemented`. It supports version 1.
 *
 * Rules
 *  1. The leader puts a version in force when all members, learners included, are connected and support it, and no
 *     membership change is in progress. For the leader, a version counts as soon as it is in its log.
 *  2. While a version above 1 counts, members exchange Raft messages only with members known to support it. So a member
 *     never receives the entry that puts an unsupported version in force, nor any later entry.
 *  3. A member that learns that it is too old stops. Members of release 0.1 cannot learn it, so they are dismissed
 *     with a reason: by the leader alone if there is one, so that the reason appears only once.
 */
import { LatticeError } from "@lattice/model";
import {
  membersOf,
  NO_INDEX,
  NO_TERM,
  NOBODY,
  PackReader,
  PackWriter,
  plus,
  type LogIndex,
  type MemberId,
  type Raft,
  type Term,
} from "@lattice/raft";
import type { PeerNetwork } from "@lattice/raft-net";
import { VERSION_RETRY_MS } from "../limits.ts";
import type { MonotonicClock } from "../time/monotonic-clock.ts";
import { encodeRequests, requestsIn } from "../request-group.ts";
import type { StateMachine } from "../state-machine.ts";

/** The version information that a member reports about itself. */
export interface MemberVersion {
  /** The highest version that its release supports. */
  readonly supported: number;
  /** As of its last applied entry. */
  readonly inForce: number;
  /** See `RaftNodeOptions.about`. */
  readonly about: Uint8Array;
  /** How long it refuses to vote after it has heard a leader, whatever happens; 0 or absent without leases. */
  readonly promiseMs?: number;
}

export interface ClusterVersionOptions {
  readonly id: MemberId;
  readonly machine: Pick<StateMachine<unknown>, "applied" | "versions">;
  readonly about: Uint8Array;
  readonly promiseMs?: number;
  readonly network: Pick<PeerNetwork, "call" | "handle" | "dismiss">;
  readonly clock: MonotonicClock;
  readonly signal: AbortSignal;
  /** This member is too old for the cluster. */
  readonly failed: (error: LatticeError) => void;
}

type Core = Pick<Raft, "role" | "leader" | "term" | "log" | "commit" | "propose">;

const METHOD = "raft.version";
const FIRST_VERSION = 1;
const NOTHING = { version: 0, index: NO_INDEX };
const ALL = { countMax: Infinity, bytesMax: Infinity };
const SILENT: MemberVersion = { supported: FIRST_VERSION, inForce: FIRST_VERSION, about: new Uint8Array() };

export class ClusterVersion {
  readonly #options: ClusterVersionOptions;
  /** Connected members. */
  readonly #members = new Map<MemberId, MemberVersion>();
  /** The term in which this member is the leader. */
  #term: Term = NO_TERM;
  /**
   * The highest version in the leader's log that is not applied yet, and the index of the last entry with a
   * version.
   */
  #proposed = NOTHING;
  /** Dismissed members, until they disconnect. */
  readonly #dismissed = new Set<MemberId>();

  constructor(options: ClusterVersionOptions) {
    this.#options = options;
    options.network.handle(METHOD, (request, { member }) => {
      this.#told(member, decode(request));
      return encode(this.own);
    });
  }

  get own(): MemberVersion {
    const { machine, about, promiseMs = 0 } = this.#options;
    const { supported, inForce } = machine.versions ?? SILENT;
    return { supported, inForce, about, promiseMs };
  }

  /** Connected members, without this one. */
  get members(): ReadonlyMap<MemberId, MemberVersion> {
    return this.#members;
  }

  connected(member: MemberId): void {
    // A dismissed member reconnects until it has stopped.
    if (this.#dismissed.has(member)) return;
    this.#members.delete(member);
    void this.#ask(member);
  }

  lost(member: MemberId): void {
    this.#members.delete(member);
    this.#dismissed.delete(member);
  }

  /** Whether to exchange Raft messages with a member. */
  admits(member: MemberId): boolean {
    const version = this.#counting;
    return version === FIRST_VERSION || (this.#members.get(member)?.supported ?? 0) >= version;
  }

  /** Lets a new leader look for versions in its log. Call it before taking a `Ready`. */
  enter({ role, term, log }: Core): void {
    const leads = role === "leader" ? term : NO_TERM;
    if (leads === this.#term) return;
    this.#term = leads;
    this.#proposed = NOTHING;
    const { machine } = this.#options;
    if (leads === NO_TERM || machine.versions === undefined) return;
    for (const entry of log.slice(plus(machine.applied.index, 1), log.lastIndex, ALL)) {
      for (const request of requestsIn(entry)) this.#note(machine.versions.raisedBy(request), entry.index);
    }
  }

  tick(raft: Core): void {
    if (raft.leader === this.#options.id || raft.leader === NOBODY) this.#dismissSilent();
    if (this.#term !== NO_TERM) this.#raise(raft);
  }

  #note(version: number | undefined, index: LogIndex): void {
    if (version !== undefined) this.#proposed = { version: Math.max(version, this.#proposed.version), index };
  }

  get #counting(): number {
    const { applied, versions } = this.#options.machine;
    const inForce = versions?.inForce ?? FIRST_VERSION;
    // Once the entry is applied, the machine knows the version in force.
    return applied.index < this.#proposed.index ? Math.max(inForce, this.#proposed.version) : inForce;
  }

  #raise(raft: Core): void {
    const { id, machine } = this.#options;
    const { versions } = machine;
    if (versions === undefined || versions.supported <= this.#counting) return;
    if (raft.log.membershipIndex > raft.commit) return;
    const others = membersOf(raft.log.membership).filter((member) => member !== id);
    const supported = others.map((member) => this.#members.get(member)?.supported ?? 0);
    const version = Math.min(versions.supported, ...supported);
    if (version <= this.#counting) return;
    const requests = versions.raise(version);
    if (requests.length === 0) return;
    const proposed = raft.propose([encodeRequests(requests)]);
    // If the proposal was refused, the next tick tries again.
    if (!("reason" in proposed)) this.#note(version, proposed.index);
  }

  /** Never rejects. */
  async #ask(member: MemberId): Promise<void> {
    const { network, signal, clock } = this.#options;
    try {
      this.#told(member, decode(await network.call(member, METHOD, encode(this.own), { signal })));
    } catch (error) {
      const { code, details } = LatticeError.from(error);
      if (code === "unimplemented") this.#told(member, SILENT);
      // If the connection was lost, the next connection asks again.
      else if (details["outcome"] === undefined && !signal.aborted)
        clock.after(VERSION_RETRY_MS, () => void this.#ask(member));
    }
  }

  #told(member: MemberId, version: MemberVersion): void {
    const { supported } = this.own;
    if (version.inForce > supported) {
      this.#options.failed(tooOld({ inForce: version.inForce, supported }));
      return;
    }
    this.#members.set(member, version);
  }

  #dismissSilent(): void {
    for (const [member, version] of this.#members) {
      if (version !== SILENT || this.admits(member) || this.#dismissed.has(member)) continue;
      const why =
        `its Lattice is too old for cluster version ${this.#counting}. It is still a member: update Lattice, then restart it ` +
        `with the same data`;
      if (this.#options.network.dismiss(member, why)) this.#dismissed.add(member);
    }
  }
}

/** The error of a member that does not support the version in force. */
export function tooOld({ inForce, supported }: Pick<MemberVersion, "inForce" | "supported">): LatticeError {
  return new LatticeError(
    "failed-precondition",
    `the cluster runs version ${inForce}, but this Lattice supports only version ${supported}: update Lattice, then start ` +
      `this member again`,
  );
}

function encode({ supported, inForce, about, promiseMs = 0 }: MemberVersion): Uint8Array {
  const to = new PackWriter();
  to.array(4);
  to.uint(supported);
  to.uint(inForce);
  to.bin(about);
  to.uint(promiseMs);
  return to.written;
}

function decode(bytes: Uint8Array): MemberVersion {
  const from = new PackReader(bytes);
  const count = from.array();
  const version = { supported: from.uint(), inForce: from.uint(), about: from.bin() };
  return { ...version, promiseMs: count > 3 ? from.uint() : 0 };
}
