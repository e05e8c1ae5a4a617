/**
 * Reads the revocations of devices for all features that must react to one (weaver.md §7). They are in the *system
 * table* of the *root*: the store that lists the members, whose children share them.
 *
 * A revocation removes a member or lowers its role. It has a *cut*, which names the member's last writes that its
 * author has seen. It also has a *time*, which says what its author has meant: the writes before it stay, and the later
 * ones go. That is the time that the user has given, or else the moment of the revocation. The two can differ, as when
 * Ben has written offline before Ann removed him. Admins are then warned.
 *
 * The table calls a grant of a role a `Term`, and lists under it the revocations that end it. A *step down*, with which
 * a key lowers its own role, is listed there too, but has no cut. A revocation's *name* identifies it in child stores
 * too.
 */
import type { Store } from "@lattice/kernel";
import { isWithinCut } from "@lattice/kernel/internal";
import {
  bytesKey,
  compareBytes,
  equalBytes,
  hlcToMs,
  idTimestamp,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { isOfDevice, mayWrite, tipsOfWrites, type Role, type SystemState } from "@lattice/systemstore";
import { isInvite } from "./key-checks.ts";

/** A revocation that has effect, and that is not a step down. */
export interface Revocation {
  readonly id: IntentionId;
  readonly name: Uint8Array;
  readonly member: PubKey;
  readonly by: PubKey;
  /** The role that the member keeps. */
  readonly role: Role;
  /** Its time. The member's writes before it are meant to stay. */
  readonly untilMs: number;
  /** The ids of the child stores in which its author has written the cut itself. */
  readonly children: readonly Uint8Array[];
  /** The member's last writes that its author has seen in the other children. */
  readonly seen: weaver.SeenWrites | undefined;
}

/** A grant to a device (not an invite or a recovery key), and the revocations that have ended its right to write. */
export interface EndedTerm {
  readonly member: PubKey;
  readonly term: weaver.Term;
  readonly revocations: readonly Revocation[];
}

/** The cut of one revocation in one store. */
export interface Cut {
  /** The name of the revocation. */
  readonly revocation: Uint8Array;
  /** The last writes that stay. */
  readonly tips: IntentionId[];
}

/** The cache is keyed by the list of members, because each change of the system table makes a new list. */
const cache = new WeakMap<readonly PubKey[], ReadonlyMap<string, Revocation>>();

/**
 * `members` is the root's system table. Returns its revocations by the `bytesKey` of their names. The map is the same
 * object until the system table changes.
 */
export function revocationsIn(members: SystemState): ReadonlyMap<string, Revocation> {
  const version = members.memberKeys();
  // *Level ops* are the system ops that release 0.1 did not know. A store without them has no revocations, so its rows
  // need not be decoded.
  if (!cache.has(version)) cache.set(version, members.hasLevelOps() ? readAll(members) : new Map());
  return cache.get(version)!;
}

/**
 * Lists the grants under which a device may no longer write. With `withLowered`, it also lists those that leave a lower
 * role that can still write, because a store type may require the higher role for some writes.
 */
export function endedTerms(members: SystemState, { withLowered = false } = {}): EndedTerm[] {
  const all = revocationsIn(members);
  // A revocation ends the roles above `role`, up to `top`: the highest role of the grant that its author may end.
  const endsWriting = ({ role, top }: weaver.Revocation): boolean =>
    mayWrite(top) && (withLowered ? role < top : !mayWrite(role));

  const revoked = new Map(all.values().map(({ member }) => [bytesKey(member), member]));
  return [...revoked.values()].flatMap((member) =>
    members.standingOf(member)!.terms.flatMap((term) => {
      const revocations = term.revocations
        .filter(endsWriting)
        .flatMap(({ name }) => all.get(bytesKey(name)) ?? []);
      return revocations.length > 0 && isOfDevice(term) ? { member, term, revocations } : [];
    }),
  );
}

/** The last writes that stay under a grant, for each of its revocations that has a cut in this store. */
export function cutsOf({ system, parent }: Store, { term, revocations }: EndedTerm): Cut[] {
  return revocations.flatMap(({ name }) => {
    // In a root, the cut is a part of the revocation. A child has its own cut, and loses no write until it gets that.
    const cut = parent
      ? system.cutOf(name)
      : term.revocations.find((each) => equalBytes(each.name, name))?.cut;
    return cut ? { revocation: name, tips: tipsOfWrites(cut) as IntentionId[] } : [];
  });
}

/**
 * Finds the revocations because of which the first admission of a key does not count. Say Ben admits Cara, who admits
 * Dan. For Dan, those are the revocations of Cara that cut his admission, or else those of Ben that cut hers. An invite
 * is a key too, and is *closed* by a revocation when it is over. Such a closing is routine, so it is returned only if
 * the inviter is out.
 */
export function admissionCuts(root: Store, key: PubKey): weaver.Revocation[] {
  const { system } = root;
  // No op has admitted the creator of the store, so it counts as its own admitter.
  const admitterOf = (member: PubKey) => (system.op(system.admissionOf(member)!)?.author ?? member) as PubKey;
  const id = system.admissionOf(key);
  // An op that counts has an empty reason for being void.
  if (id === undefined || !system.voidReason(id)) return [];

  const admitter = admitterOf(key);
  const cuts = (system.standingOf(admitter)?.terms ?? [])
    .flatMap(({ revocations }) => revocations)
    .filter(({ cut }) => cut && !isWithinCut(root, id, cut.tips as IntentionId[]));
  if (cuts.length > 0) {
    const isOrdinaryClosing = isInvite(system, admitter) && !system.isFormerMember(admitterOf(admitter));
    return isOrdinaryClosing ? [] : cuts;
  }

  // The search goes only to earlier admissions, so it ends even if keys have admitted each other.
  const above = system.admissionOf(admitter);
  return above && compareBytes(above, id) < 0 ? admissionCuts(root, admitter) : [];
}

/**
 * Whether the author of an op in the root had seen another one. `inPastOf` gives up with undefined if a great many
 * writes lie between the two, and the answer is then assumed to be yes.
 */
export function hadSeen({ history }: Store, op: Uint8Array, earlier: Uint8Array): boolean {
  // Ids sort by time, and an op is later than all that its author has seen.
  if (compareBytes(op, earlier) < 0) return false;
  const seen = history.local.inPastOf(op as IntentionId, [earlier as IntentionId]);
  return seen === undefined || seen.length > 0;
}

/** The date of a write, in milliseconds. It is a part of the id. */
export function timeOf(id: Uint8Array): number {
  return hlcToMs(idTimestamp(id as IntentionId));
}

function readAll(members: SystemState): Map<string, Revocation> {
  const found = new Map<string, Revocation>();
  for (const member of members.keysWhere(({ standing }) => standing.revocations.length > 0)) {
    const terms = members.standingOf(member)!.terms.filter(isOfDevice);
    for (const { name, cut, ...revocation } of terms.flatMap(({ revocations }) => revocations)) {
      const id = revocation.id as IntentionId;
      const by = revocation.by as PubKey;
      // A step down has no cut, and is left out.
      const op = cut && members.op(id)?.op?.op;
      if (op?.oneofKind !== "revoke") continue;

      // A reader can add and remove its own devices as often as it likes. That must not make admins write a cut to
      // every child, so a device that could never write is left out, unless it goes with its whole person.
      const { children, seen, role, sinceMs, atMs, isOfDevice: isRemovedAlone } = op.revoke;
      if (isRemovedAlone && !terms.some((term) => mayWrite(term.role))) continue;

      // `sinceMs` is the user's time, and `atMs` the revoker's clock. The op has 0 or nothing for one that it does not
      // state. The time is at most that of the op itself, plus 1 ms so that the writes in the same millisecond stay.
      const statedMs = Number(sinceMs || atMs) || Infinity;
      const untilMs = Math.min(statedMs, timeOf(id) + 1);
      found.set(bytesKey(name), { id, name, member, by, role, untilMs, children, seen });
    }
  }
  return found;
}
