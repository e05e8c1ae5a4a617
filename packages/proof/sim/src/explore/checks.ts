/**
 * Rules that every state of the world must obey (Raft figure 3). `chronicle.ts` and `member-checks.ts` have
 * the others.
 *
 *  1. Log matching: if two entries have the same index and term, they and all entries before them are equal, in memory and
 *     on disk, on all members.
 *  2. State machine safety: an entry that a member considers committed is the one that was committed at that index.
 *  3. Leader completeness: a leader has everything that was committed in earlier terms.
 *  4. Committed entries are on the disks of a majority. During joint consensus, a majority of the outgoing voters is needed only
 *     for entries up to the membership change: every later leader needs a majority of the incoming voters, which have the rest.
 */
import type { Membership } from "@lattice/raft";
import { Violation } from "../violation.ts";
import type { LogView, MemberView } from "./atlas.ts";
import type { Chronicle } from "./chronicle.ts";

export class Checks {
  readonly #matching = new Set<number>();

  verify(members: readonly MemberView[], chronicle: Chronicle): void {
    verifyQuorum(chronicle, new Map(members.map((member) => [member.id, this.#heldBy(member, chronicle)])));
    for (const [at, a] of members.entries()) {
      for (const b of members.slice(at)) this.#verifyPair(a, b);
    }
  }

  /** Returns how many of the committed entries the member's disk has. */
  #heldBy(member: MemberView, chronicle: Chronicle): number {
    const known = chronicle.heldByMember.get(member.number);
    if (known !== undefined) return known;
    verifyCommitted(member, chronicle);
    verifyComplete(member, chronicle);
    const end = chronicle.committed.length;
    const held = (differsFrom(chronicle, member.disk, end) ?? end + 1) - 1;
    chronicle.heldByMember.set(member.number, held);
    return held;
  }

  #verifyPair(a: MemberView, b: MemberView): void {
    this.#verifyMatch(a.log, b.log);
    this.#verifyMatch(a.log, b.disk);
    this.#verifyMatch(a.disk, b.log);
    this.#verifyMatch(a.disk, b.disk);
  }

  #verifyMatch(a: LogView, b: LogView): void {
    if (a === b) return;
    const pair = a.number * PAIR + b.number;
    if (this.#matching.has(pair)) return;
    verifyMatch(a, b);
    this.#matching.add(pair);
  }
}

const PAIR = 2 ** 26;

function verifyMatch(a: LogView, b: LogView): void {
  const end = Math.min(a.base + a.keys.length, b.base + b.keys.length);
  let isAlike = false;
  for (let index = end; index > Math.max(a.base, b.base); index--) {
    const atA = index - a.base - 1;
    const atB = index - b.base - 1;
    isAlike ||= a.terms[atA] === b.terms[atB];
    if (!isAlike || a.keys[atA] === b.keys[atB]) continue;
    throw new Violation(
      "log matching",
      `two logs differ at entry ${index}, but agree on the term of that entry or a later one`,
    );
  }
}

/** Returns the first index up to `end` at which the log differs from the committed entries or ends. */
function differsFrom({ committed }: Chronicle, { base, keys }: LogView, end: number): number | undefined {
  for (let index = base + 1; index <= end; index++) {
    if (keys[index - base - 1] !== committed[index - 1]!.key) return index;
  }
  return undefined;
}

function verifyCommitted({ id, commit, log }: MemberView, chronicle: Chronicle): void {
  const differs = differsFrom(chronicle, log, commit);
  if (differs === undefined) return;
  throw new Violation(
    "state machine safety",
    `member ${id} applies an entry ${differs} that is not the committed one`,
  );
}

function verifyComplete({ id, term, isLeader, log }: MemberView, chronicle: Chronicle): void {
  if (!isLeader) return;
  const end = chronicle.committed.findLastIndex(({ inTerm }) => inTerm < term) + 1;
  const differs = differsFrom(chronicle, log, end);
  if (differs === undefined) return;
  const { inTerm } = chronicle.committed[differs - 1]!;
  throw new Violation(
    "leader completeness",
    `member ${id} is the leader in term ${term} without entry ${differs}, committed in term ${inTerm}`,
  );
}

function verifyQuorum({ membership, committed }: Chronicle, held: ReadonlyMap<number, number>): void {
  const { voters, outgoing } = membership.membership!;
  if (isHeld(voters, held, committed.length) && isHeld(outgoing, held, membership.index)) return;
  const each = [...held].map(([id, index]) => `member ${id} up to ${index}`).join(", ");
  throw new Violation(
    "committed on a majority",
    `${committed.length} entries are committed, but the disks hold: ${each}`,
  );
}

function isHeld(voters: Membership["voters"], held: ReadonlyMap<number, number>, index: number): boolean {
  return voters.length === 0 || voters.filter((id) => held.get(id)! >= index).length * 2 > voters.length;
}
