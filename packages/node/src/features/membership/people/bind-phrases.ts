/**
 * Revokes the recovery keys that have only stepped down (people.md §4). `People` calls it after each sync of a root.
 *
 * A recovery phrase opens a *recovery key* in each store. When the phrase is replaced, or its person leaves, that key
 * *steps down*: it gives up its role with an op of its own. But a step down applies only to ops with a later date, so a
 * thief with the old phrase could still admit a device with an earlier one. Therefore any node that outranks the key
 * writes a *binding*: a revocation whose cut ends at the step down.
 *
 * A `Term` is one grant of a role to a key. Its `revocations` include the steps down, which have no cut.
 */
import type { Store } from "@lattice/kernel";
import { revocationOp } from "@lattice/kernel/internal";
import {
  bytesKey,
  compareBytes,
  defined,
  equalBytes,
  type IntentionId,
  type PubKey,
  type Random,
} from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { CUT_TIPS_MAX, KeyKind, mayEndGrant, NONCE_BYTES, Role } from "@lattice/systemstore";
import { ownActor } from "./actor.ts";
import { systemStep, type Step } from "./key-chain.ts";
import { writeOf } from "./write-of.ts";

/**
 * Writes a binding for each former recovery key that needs one, and that this node outranks. Phrases can be replaced
 * only from level 4 on, so lower levels get none. `hasTickets` tests for that level.
 */
export async function bindRetiredPhrases(root: Store, random: Random): Promise<void> {
  const { system } = root;
  const isDue = (key: PubKey): boolean =>
    system.isFormerMember(key) &&
    system.standingOf(key)!.terms.some(({ kind }) => kind === KeyKind.RECOVERY) &&
    unboundTerms(root, key).length > 0;
  const due = system.hasTickets() ? system.allKeys().filter(isDue) : [];
  // An empty list writes nothing.
  await ownActor(root).write(due.map((key) => binding(root, key, random)));
}

function binding(root: Store, member: PubKey, random: Random): Step {
  const tips = keptTips(root, member);
  const revocation = {
    member,
    role: Role.UNSPECIFIED,
    // Every revocation has a nonce, which gives it a name that its target cannot predict.
    nonce: random.bytes(NONCE_BYTES),
    // A recovery key has no role in child stores, so they need no cuts.
    children: [],
    // Despite its name, the flag marks the revocation of any single key, as opposed to that of a whole person.
    isOfDevice: true,
  };
  // A cut counts only if its tips are also parents of its intention, so the step cites them.
  return systemStep(revocationOp(root, revocation, tips), tips);
}

/**
 * The cut keeps the key's ops that count now, and that have arrived on this node no later than its step down. Any other
 * op is a thief's, whose date could be false.
 */
function keptTips(root: Store, member: PubKey): IntentionId[] {
  const lastOrdinal = ordinalOfStepDown(root, member);
  const kept = [...root.system.ops()]
    // An op that counts has an empty reason for being void.
    .filter(({ author, void: voidReason }) => equalBytes(author, member) && voidReason === "")
    .map(({ id }) => writeOf(root, id))
    .filter(({ ordinal }) => ordinal <= lastOrdinal)
    .map(({ intention }) => intention);

  // A cut names only the last write of each branch. `storePrev` is the previous write in the key's chain.
  const continued = new Set(kept.map(({ storePrev }) => bytesKey(storePrev)));
  const tips = kept.map(({ id }) => id).filter((id) => !continued.has(bytesKey(id)));
  // A cut with more tips would be void, so a key with more branches loses the latest ones. The ops come in the order of
  // their ids already, so the sort changes nothing.
  return tips.slice(0, CUT_TIPS_MAX).sort(compareBytes);
}

/**
 * The *ordinal* of the key's step down, which is its position in this node's order of arrival. If there are several,
 * the first to arrive counts.
 */
function ordinalOfStepDown(root: Store, member: PubKey): number {
  const { system } = root;
  const terms = unboundTerms(root, member);
  // After a readmission by another person, the step down from that grant counts. A later grant from the key's own
  // person is ignored: a thief could write one, so that the cut keeps more of its ops.
  const isReadmission = ({ by }: weaver.Term): boolean =>
    !equalBytes(system.personOf(by as PubKey), system.personOf(member));
  const term = terms.findLast(isReadmission) ?? defined(terms[0], "only an unbound phrase is bound");
  return Math.min(...endingsOf(term).map(({ id }) => writeOf(root, id).ordinal));
}

/**
 * The grants that only a step down has ended, and that this node can cut. A key can also have a grant as a ticket,
 * which only a closing ends, and not a binding.
 */
function unboundTerms({ system, author }: Store, key: PubKey): weaver.Term[] {
  const isUnbound = (term: weaver.Term): boolean =>
    endingsOf(term).length > 0 && endingsOf(term).every(({ cut }) => cut === undefined);
  return system
    .standingOf(key)!
    .terms.filter((term) => !term.isTicket && isUnbound(term) && mayEndGrant(system, author, key, term));
}

/** The revocations and steps down that leave no role. */
function endingsOf({ revocations }: weaver.Term): weaver.Revocation[] {
  return revocations.filter(({ role }) => role === Role.UNSPECIFIED);
}
