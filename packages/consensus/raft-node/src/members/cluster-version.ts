/**
 * Raises the cluster version, and keeps members out that are too old for it or for this release.
 *
 * Whenever one member connects to another, they exchange their versions:
 *
 *   "raft.version"   [supported, in force, about, promise, release]   the answer has the same fields; later releases may add some
 *
 * Rules
 *  1. Members exchange Raft messages only with members that run the previous release or a later one. The leader
 *     dismisses older ones. A member fails if older ones leave it no majority.
 *  2. So all members that take part support the base version, and a leader puts it in force before any request.
 *  3. The leader puts a later version in force when all members, learners included, are connected and support it, and no
 *     membership change is in progress. For the leader, a version counts as soon as it is in its log.
 *  4. Members exchange Raft messages only with members known to support the version that counts. So a member never
 *     receives the entry that puts an unsupported version in force, nor any later entry.
 *  5. A member that learns that it does not support the version in force fails.
 */
import { LatticeError } from "@lattice/model";
import { isTooOld, PREVIOUS_RELEASE, VERSION } from "@lattice/model/internal/version";
import {
  membersOf,
  NO_INDEX,
  NO_TERM,
  PackReader,
  PackWriter,
  plus,
  quorumReached,
  type LogIndex,
  type MemberId,
  type Raft,
  type Term,
} from "@lattice/raft";
import { idText, type PeerNetwork } from "@lattice/raft-net";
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
  /** How long it refuses to vote after it has heard a leader, whatever happens; 0 without leases. */
  readonly promiseMs: number;
  /** Such as "0.7.0". It is empty if the member is too old to say. */
  readonly release: string;
}

export interface ClusterVersionOptions {
  readonly id: MemberId;
  readonly machine: Pick<StateMachine<unknown>, "applied" | "versions">;
  readonly about: Uint8Array;
  readonly promiseMs?: number;
  readonly network: Pick<PeerNetwork, "call" | "handle" | "dismiss">;
  readonly clock: MonotonicClock;
  readonly signal: AbortSignal;
  /** See `RaftNodeOptions`. */
  readonly nameOf?: ((member: MemberId) => string) | undefined;
  readonly findRelease?: ((member: MemberId, signal: AbortSignal) => Promise<string>) | undefined;
  readonly refused: (why: string) => void;
  /** This member is too old for the cluster, or too many others are too old for this member. */
  readonly failed: (error: LatticeError) => void;
}

type Core = Pick<Raft, "role" | "term" | "log" | "commit" | "propose">;

const METHOD = "raft.version";
const FIRST_VERSION = 1;
const NOTHING = { version: 0, index: NO_INDEX };
const ALL = { countMax: Infinity, bytesMax: Infinity };
const UNVERSIONED = { supported: FIRST_VERSION, inForce: FIRST_VERSION };
const DISMISSAL = `its Lattice is older than ${PREVIOUS_RELEASE}. It is still a member: update Lattice, then restart it with the same data`;

export class ClusterVersion {
  readonly #options: ClusterVersionOptions;
  /** Connected members, except the outdated ones. */
  readonly #members = new Map<MemberId, MemberVersion>();
  /** The term in which this member is the leader. */
  #term: Term = NO_TERM;
  /**
   * The highest version in the leader's log that is not applied yet, and the index of the last entry with a
   * version.
   */
  #proposed = NOTHING;
  /** Connected members whose release is too old. */
  readonly #outdated = new Map<MemberId, "refused" | "dismissed">();

  constructor(options: ClusterVersionOptions) {
    this.#options = options;
    options.network.handle(METHOD, (request, { member }) => {
      const version = decode(request);
      // This member's own call finds the release of a member that names none.
      if (version.release !== "") this.#told(member, version);
      return encode(this.own);
    });
  }

  get own(): MemberVersion {
    const { machine, about, promiseMs = 0 } = this.#options;
    const { supported, inForce } = machine.versions ?? UNVERSIONED;
    return { supported, inForce, about, promiseMs, release: VERSION };
  }

  /** Connected members, without this one. */
  get members(): ReadonlyMap<MemberId, MemberVersion> {
    return this.#members;
  }

  connected(member: MemberId): void {
    this.#members.delete(member);
    void this.#ask(member);
  }

  lost(member: MemberId): void {
    this.#members.delete(member);
    this.#outdated.delete(member);
  }

  /** Whether to exchange Raft messages with a member. */
  admits(member: MemberId): boolean {
    return (this.#members.get(member)?.supported ?? 0) >= this.#counting;
  }

  /** Lets a new leader look for versions in its log, and raise them. Call it before proposing or taking a `Ready`. */
  enter(raft: Core): void {
    const { role, term, log } = raft;
    const leads = role === "leader" ? term : NO_TERM;
    if (leads === this.#term) return;
    this.#term = leads;
    this.#proposed = NOTHING;
    const { machine } = this.#options;
    if (leads === NO_TERM || machine.versions === undefined) return;
    for (const entry of log.slice(plus(machine.applied.index, 1), log.lastIndex, ALL)) {
      for (const request of requestsIn(entry)) this.#note(machine.versions.raisedBy(request), entry.index);
    }
    this.#raise(raft);
  }

  tick(raft: Core): void {
    if (this.#outdated.size > 0) this.#excludeOutdated(raft);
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
    const { versions } = this.#options.machine;
    if (versions === undefined || versions.supported <= this.#counting) return;
    const version = Math.min(versions.supported, Math.max(versions.base, this.#supportedByOthers(raft)));
    if (version <= this.#counting) return;
    const requests = versions.raise(version);
    if (requests.length === 0) return;
    const proposed = raft.propose([encodeRequests(requests)]);
    // If the proposal was refused, the next tick tries again.
    if (!("reason" in proposed)) this.#note(version, proposed.index);
  }

  /** Returns 0 while that is not certain. */
  #supportedByOthers({ log, commit }: Core): number {
    if (log.membershipIndex > commit) return 0;
    const others = membersOf(log.membership).filter((member) => member !== this.#options.id);
    return Math.min(...others.map((member) => this.#members.get(member)?.supported ?? 0));
  }

  /** Never rejects. */
  async #ask(member: MemberId): Promise<void> {
    const { network, signal, clock, findRelease } = this.#options;
    try {
      const version = decode(await network.call(member, METHOD, encode(this.own), { signal }));
      const release = version.release || ((await findRelease?.(member, signal)) ?? "");
      this.#told(member, { ...version, release });
    } catch (error) {
      const { code, details } = LatticeError.from(error);
      if (code === "unimplemented") this.#refuse(member);
      // If the connection was lost, the next connection asks again.
      else if (details["outcome"] === undefined && !signal.aborted)
        clock.after(VERSION_RETRY_MS, () => void this.#ask(member));
    }
  }

  #told(member: MemberId, version: MemberVersion): void {
    const { supported } = this.own;
    if (isTooOld(version.release)) return this.#refuse(member);
    if (version.inForce > supported)
      return this.#options.failed(tooOld({ inForce: version.inForce, supported }));
    this.#outdated.delete(member);
    this.#members.set(member, version);
  }

  #refuse(member: MemberId): void {
    if (this.#outdated.has(member)) return;
    this.#outdated.set(member, "refused");
    this.#options.refused(this.#outdatedText([member]));
  }

  /** Only a leader dismisses, so that one updated member cannot stop a working cluster of older ones. */
  #excludeOutdated({ role, log }: Core): void {
    const { network, failed } = this.#options;
    if (quorumReached(log.membership, (member) => Number(!this.#outdated.has(member))) === 0)
      return failed(new LatticeError("failed-precondition", this.#outdatedText([...this.#outdated.keys()])));
    if (role !== "leader") return;
    for (const [member, state] of this.#outdated)
      if (state === "refused" && network.dismiss(member, DISMISSAL)) this.#outdated.set(member, "dismissed");
  }

  #outdatedText(members: readonly MemberId[]): string {
    const { nameOf = idText } = this.#options;
    const names = members.map((member) => nameOf(member)).toSorted();
    return (
      `Lattice ${VERSION} refuses members older than ${PREVIOUS_RELEASE} (${names.join(", ")}): ` +
      `stop all members, update them, then start them again`
    );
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

function encode({ supported, inForce, about, promiseMs, release }: MemberVersion): Uint8Array {
  const to = new PackWriter();
  to.array(5);
  to.uint(supported);
  to.uint(inForce);
  to.bin(about);
  to.uint(promiseMs);
  to.bin(Buffer.from(release));
  return to.written;
}

function decode(bytes: Uint8Array): MemberVersion {
  const from = new PackReader(bytes);
  const count = from.array();
  const version = { supported: from.uint(), inForce: from.uint(), about: from.bin() };
  const promiseMs = count > 3 ? from.uint() : 0;
  return { ...version, promiseMs, release: count > 4 ? Buffer.from(from.bin()).toString() : "" };
}
