/**
 * Keeps a thief from using a recovery phrase after its user has replaced it or has left (people.md §4). This runs after
 * each sync of a *root*, the store that holds a team's members, and before an invite for a group is made.
 *
 * A phrase acts in a store through its *recovery key*. When the phrase is retired, that key *steps down*: it gives up
 * its role with an op of its own. But a step down applies only to ops with a later date, and an author chooses its own
 * dates. So any node that may revoke the key does that too:
 *
 * 1. Ben's phrase leaks. On Tuesday he replaces it, and the old key steps down.
 * 2. Ann's node revokes the old key. The revocation names the key's last ops that count, its *cut* or `tips`.
 * 3. On Friday, a thief admits a device with the old key, and dates that op Monday. It is not in the cut, and is void.
 *
 * A `Term` is one grant of a role to a key. Its `revocations` include the steps down, which have no cut.
 */
import type { Store } from "@lattice/kernel";
import { revocationOp } from "@lattice/kernel/internal";
import { bytesKey, defined, equalBytes, type IntentionId, type PubKey, type Random } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { CUT_TIPS_MAX, KeyKind, mayEndGrant, NONCE_BYTES, Role } from "@lattice/systemstore";
import { ownActor } from "./actor.ts";
import { systemStep, type Step } from "./key-chain.ts";
import { isMigrated } from "./migration/assert-migrated.ts";
import { writeOf } from "./write-of.ts";

/** Revokes each recovery key that has only stepped down, if this node may revoke it. */
export async function revokeRetiredPhrases(root: Store, random: Random): Promise<void> {
  const { system } = root;
  const isDue = (key: PubKey): boolean =>
    system.isFormerMember(key) &&
    system.standingOf(key)!.terms.some(({ kind }) => kind === KeyKind.RECOVERY) &&
    steppedDownTerms(root, key).length > 0;
  // A store of an earlier release is *migrated* once an admin's node has given it today's rules. Only then can a phrase
  // be replaced there, so this waits for that.
  const due = isMigrated(root) ? system.allKeys().filter(isDue) : [];
  // An empty list writes nothing.
  await ownActor(root).write(due.map((key) => revocationOf(root, key, random)));
}

function revocationOf(root: Store, member: PubKey, random: Random): Step {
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
  // A cut counts only if the write that carries it also has the tips as parents. The second argument adds them.
  return systemStep(revocationOp(root, revocation, tips), tips);
}

/**
 * The cut keeps the key's ops that count now, and that have arrived on this node no later than its step down. An op
 * that has arrived later is taken for a thief's, whatever its date.
 */
function keptTips(root: Store, member: PubKey): IntentionId[] {
  const lastOrdinal = ordinalOfStepDown(root, member);
  const kept = [...root.system.ops()]
    // An op that counts has an empty reason for being void.
    .filter(({ author, void: voidReason }) => equalBytes(author, member) && voidReason === "")
    .map(({ id }) => writeOf(root, id))
    .filter(({ ordinal }) => ordinal <= lastOrdinal)
    .map(({ intention }) => intention);

  // An `intention` is a signed write, and its `storePrev` is the key's previous write. Two holders of the key can
  // continue from the same write, which makes branches. A cut names only the last write of each branch.
  const continued = new Set(kept.map(({ storePrev }) => bytesKey(storePrev)));
  const tips = kept.map(({ id }) => id).filter((id) => !continued.has(bytesKey(id)));
  // A cut with more tips would have no effect, so a key with more branches loses the latest ones.
  return tips.slice(0, CUT_TIPS_MAX);
}

/**
 * The *ordinal* of the key's step down, which is its position in this node's order of arrival.
 *
 * A key can have several grants, each with its own steps down. This chooses the last grant from another person, or else
 * the oldest grant. Among the steps down from that grant, the first to arrive counts.
 */
function ordinalOfStepDown(root: Store, member: PubKey): number {
  const { system } = root;
  const terms = steppedDownTerms(root, member);
  // Say Ben leaves, Ann readmits him, and he leaves again. His key's ops up to the second step down must stay, so Ann's
  // grant is chosen. A later grant from a key of Ben's own is ignored. A thief could write such a grant, and step down
  // again, so that the cut keeps the thief's ops.
  const isReadmission = ({ by }: weaver.Term): boolean =>
    !equalBytes(system.personOf(by as PubKey), system.personOf(member));
  const term =
    terms.findLast(isReadmission) ?? defined(terms[0], "only a key that has stepped down is revoked");
  return Math.min(...endingsOf(term).map(({ id }) => writeOf(root, id).ordinal));
}

/**
 * The grants that only a step down has ended, and that this node may revoke. A holder of the key can also make it an
 * invite (`isTicket`). Such a grant is left out, because another kind of revocation ends it.
 */
function steppedDownTerms({ system, author }: Store, key: PubKey): weaver.Term[] {
  const hasOnlySteppedDown = (term: weaver.Term): boolean =>
    endingsOf(term).length > 0 && endingsOf(term).every(({ cut }) => cut === undefined);
  return system
    .standingOf(key)!
    .terms.filter(
      (term) => !term.isTicket && hasOnlySteppedDown(term) && mayEndGrant(system, author, key, term),
    );
}

/** The revocations and steps down that leave no role. */
function endingsOf({ revocations }: weaver.Term): weaver.Revocation[] {
  return revocations.filter(({ role }) => role === Role.UNSPECIFIED);
}
