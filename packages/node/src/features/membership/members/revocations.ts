/**
 * Reads the revocations of devices from a root, each with its *time*: `since`, or else the moment at which it was written.
 *
 * A cut names what its author has seen. The time says what its author has meant: the writes before it stay, and the later ones go.
 * Wherever the two differ, a node says so.
 */
import type { Store } from "@lattice/kernel";
import { isWithinCut } from "@lattice/kernel/internal";
import { bytesKey, compareBytes, hlcToMs, idTimestamp, type IntentionId, type PubKey } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { isOfDevice, KeyKind, mayWrite, type Role, type SystemState } from "@lattice/systemstore";

/** A revocation by another member that counts. */
export interface Revocation {
  readonly id: IntentionId;
  readonly name: Uint8Array;
  readonly member: PubKey;
  readonly by: PubKey;
  /** The role that the member keeps. */
  readonly role: Role;
  /** Its time. */
  readonly untilMs: number;
  readonly children: readonly Uint8Array[];
  readonly seen: weaver.SeenWrites | undefined;
}

/** A grant with which a device could write, and the revocations that have ended that. */
export interface EndedTerm {
  readonly member: PubKey;
  readonly term: weaver.Term;
  readonly revocations: readonly Revocation[];
}

/** Its key is the list of members, because each change of the system table makes a new list. */
const read = new WeakMap<readonly PubKey[], ReadonlyMap<string, Revocation>>();

/** By the `bytesKey` of their names. The same map until the system table changes. */
export function revocationsIn(members: SystemState): ReadonlyMap<string, Revocation> {
  const version = members.memberKeys();
  if (!read.has(version)) read.set(version, members.hasLevelOps() ? readAll(members) : new Map());
  return read.get(version)!;
}

/** With `withLowered`, a lower role that can still write counts too, because the rules of a store type may ask for more. */
export function endedTerms(members: SystemState, { withLowered = false } = {}): EndedTerm[] {
  const all = revocationsIn(members);
  const revoked = new Map(all.values().map(({ member }) => [bytesKey(member), member]));
  return [...revoked.values()].flatMap((member) =>
    members.standingOf(member)!.terms.flatMap((term) => {
      const revocations = term.revocations.flatMap(({ name, role, top }) =>
        (withLowered ? role < top : !mayWrite(role)) && mayWrite(top) ? (all.get(bytesKey(name)) ?? []) : [],
      );
      return revocations.length > 0 && isOfDevice(term) ? { member, term, revocations } : [];
    }),
  );
}

/**
 * The revocations because of which the first admission of a key does not count: of its admitter, or further up. The closing of an
 * invite is among them only if the inviter is out.
 */
export function admissionCuts(root: Store, key: PubKey): weaver.Revocation[] {
  const { system } = root;
  // No op has admitted the creator.
  const admitterOf = (member: PubKey) => (system.op(system.admissionOf(member)!)?.author ?? member) as PubKey;
  const id = system.admissionOf(key);
  if (id === undefined || (system.voidReason(id) ?? "") === "") return [];
  const admitter = admitterOf(key);
  const earlier = system.admissionOf(admitter);
  const cuts = (system.standingOf(admitter)?.terms ?? [])
    .flatMap(({ revocations }) => revocations)
    .filter(({ cut }) => cut && !isWithinCut(root, id, cut.tips as IntentionId[]));
  if (cuts.length === 0) return earlier && compareBytes(earlier, id) < 0 ? admissionCuts(root, admitter) : [];
  return system.kindOf(admitter) === KeyKind.INVITE && !system.isFormerMember(admitterOf(admitter))
    ? []
    : cuts;
}

/** Whether the author of an op in the root had seen another one. That is assumed if the search would take too long. */
export function hadSeen({ history }: Store, op: Uint8Array, earlier: Uint8Array): boolean {
  if (compareBytes(op, earlier) < 0) return false;
  return history.local.inPastOf(op as IntentionId, [earlier as IntentionId])?.length !== 0;
}

export function timeOf(id: Uint8Array): number {
  return hlcToMs(idTimestamp(id as IntentionId));
}

function readAll(members: SystemState): Map<string, Revocation> {
  const found = new Map<string, Revocation>();
  for (const member of members.allKeys()) {
    const terms = members.standingOf(member)!.terms.filter(isOfDevice);
    for (const { name, cut, ...revocation } of terms.flatMap(({ revocations }) => revocations)) {
      const id = revocation.id as IntentionId;
      const by = revocation.by as PubKey;
      const op = cut && members.op(id)?.op?.op;
      if (op?.oneofKind !== "revoke") continue;
      const { children, seen, role, sinceMs, atMs } = op.revoke;
      // Otherwise a reader could make admins write to every child, as often as it likes.
      if (op.revoke.isOfDevice && !terms.some((term) => mayWrite(term.role))) continue;
      const untilMs = Math.min(Number(sinceMs || atMs) || Infinity, timeOf(id) + 1);
      found.set(bytesKey(name), { id, name, member, by, role, untilMs, children, seen });
    }
  }
  return found;
}
