/**
 * The handshake of a connection. The side that opens it sends a hello and waits for the answer. A member can
 * also be refused later, when it is removed.
 *
 *   hello    [preface, version, cluster, from, to, lane]   cluster, from and to are 0 in an introduction
 *   welcome  [version, cluster, member]
 *   refusal  [version, cluster, member, why, as of, text]
 *
 * Invariant: all messages on a connection have the `from` and `to` of its hello.
 */
import { LatticeError } from "@lattice/model";
import {
  logIndex,
  memberId,
  NOBODY,
  type LogIndex,
  type MemberId,
  type PackReader,
  type PackWriter,
} from "@lattice/raft";
import { idText } from "./errors.ts";
import type { ClusterId } from "./peer-network.ts";

/** The version of the protocol. Only equal versions can connect. */
export const VERSION = 1;
const PREFACE = Buffer.from("lattice raft");
const TEXT_BYTES_MAX = 1024;

export const Lane = {
  /** Raft messages and calls. */
  STREAM: 0,
  /** Chunks of snapshots. */
  BULK: 1,
  /** Calls by non-members to open methods. */
  INTRODUCTION: 2,
} as const;
export type Lane = (typeof Lane)[keyof typeof Lane];

export interface Hello {
  readonly version: number;
  readonly cluster: ClusterId;
  readonly from: MemberId;
  readonly to: MemberId;
  readonly lane: Lane;
}

export interface Welcome {
  readonly version: number;
  readonly cluster: ClusterId;
  readonly member: MemberId;
}

export const Why = { VERSION: 0, CLUSTER: 1, MEMBER: 2, NOT_A_MEMBER: 3, BUSY: 4 } as const;
export type Why = (typeof Why)[keyof typeof Why];

export interface RefusalNote extends Welcome {
  readonly why: Why;
  /** The log index of the membership that the refusing side knows. */
  readonly asOf: LogIndex;
  readonly text: string;
}

export function writeHello(to: PackWriter, hello: Hello): void {
  to.array(6);
  to.bin(PREFACE);
  to.uint(hello.version);
  to.uint(hello.cluster);
  to.uint(hello.from);
  to.uint(hello.to);
  to.uint(hello.lane);
}

/** Throws `corrupt`. */
export function readHello(from: PackReader): Hello {
  from.array(6);
  if (Buffer.compare(from.bin(), PREFACE) !== 0)
    throw new LatticeError("corrupt", "the connection is not from a cluster member");
  const version = from.uint();
  const cluster = from.uint();
  const sender = memberId(from.uint());
  const receiver = memberId(from.uint());
  const lane = from.uint();
  if (lane > Lane.INTRODUCTION) throw new LatticeError("corrupt", `the hello has the unknown lane ${lane}`);
  return { version, cluster, from: sender, to: receiver, lane: lane as Lane };
}

export function writeWelcome(to: PackWriter, { version, cluster, member }: Welcome): void {
  to.array(3);
  to.uint(version);
  to.uint(cluster);
  to.uint(member);
}

export function readWelcome(from: PackReader): Welcome {
  from.array(3);
  return { version: from.uint(), cluster: from.uint(), member: memberId(from.uint()) };
}

export function writeRefusal(to: PackWriter, refusal: RefusalNote): void {
  to.array(6);
  to.uint(refusal.version);
  to.uint(refusal.cluster);
  to.uint(refusal.member);
  to.uint(refusal.why);
  to.uint(refusal.asOf);
  to.bin(Buffer.from(refusal.text).subarray(0, TEXT_BYTES_MAX));
}

export function readRefusal(from: PackReader): RefusalNote {
  from.array(6);
  const version = from.uint();
  const cluster = from.uint();
  const member = memberId(from.uint());
  const why = from.uint();
  if (why > Why.BUSY) throw new LatticeError("corrupt", `the refusal has the unknown reason ${why}`);
  const asOf = logIndex(from.uint());
  return { version, cluster, member, why: why as Why, asOf, text: Buffer.from(from.bin()).toString() };
}

export interface Host {
  readonly cluster: ClusterId;
  readonly id: MemberId;
  readonly asOf: LogIndex;
  readonly isMember: (id: MemberId) => boolean;
}

/** Returns undefined to accept the connection. */
export function judgeHello(hello: Hello, host: Host): RefusalNote | undefined {
  const by = { version: VERSION, cluster: host.cluster, member: host.id, asOf: host.asOf };
  if (hello.version !== VERSION) {
    return {
      ...by,
      why: Why.VERSION,
      text: `this member uses protocol version ${VERSION}, not ${hello.version}`,
    };
  }
  if (hello.lane === Lane.INTRODUCTION) return undefined;
  if (hello.cluster !== host.cluster) {
    const text = `this is a member of cluster ${idText(host.cluster)}, not of ${idText(hello.cluster)}`;
    return { ...by, why: Why.CLUSTER, text };
  }
  if (hello.to !== host.id) {
    return { ...by, why: Why.MEMBER, text: `this is member ${idText(host.id)}, not ${idText(hello.to)}` };
  }
  if (hello.from === NOBODY || !host.isMember(hello.from)) {
    const text = `${idText(hello.from)} is not a member of cluster ${idText(host.cluster)} by entry ${host.asOf}`;
    return { ...by, why: Why.NOT_A_MEMBER, text };
  }
  return undefined;
}
