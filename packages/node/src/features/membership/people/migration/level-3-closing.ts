/**
 * Builds the revocation that ends, or *closes*, an invite of an earlier release, and chooses the one user that it keeps
 * (people.md §6).
 *
 * At *level 3*, an earlier version of the protocol, an invite is a signing key that everybody with the token has. A
 * *use* is a sequence, or *chain*, of that key's writes: it admits a new device, and then *steps down*, giving up its
 * own role. The invite's key also identifies its user, so if Ben and Cara both used it, they would be one person. So
 * the closing keeps only one use: the first to arrive on this node, because a holder can give a use any date.
 *
 * A revocation says what it keeps in its *cut*: the revoked key's last writes that still count, its `tips`.
 */
import { cutTips, type Store } from "@lattice/kernel";
import { isWithinCut, revocationOp } from "@lattice/kernel/internal";
import { compareBytes, equalBytes, type IntentionId, type PubKey, type Random } from "@lattice/model";
import { CUT_TIPS_MAX, KeyKind, NONCE_BYTES, Role } from "@lattice/systemstore";
import { systemStep, type Step } from "../key-chain.ts";
import { writeOf } from "../write-of.ts";

/**
 * The one use that the closing keeps may be a thief's. So it also keeps the admissions of the `keptDevices` devices,
 * which the caller wants to stay.
 */
export function level3Closing(
  root: Store,
  key: PubKey,
  { random, keptDevices }: { random: Random; keptDevices: readonly PubKey[] },
): Step {
  const use = keptUse(root, key);
  const admissions = keptDevices.flatMap((device) => admissionToKeep(root, { invite: key, device }) ?? []);
  const outsideUse = admissions.filter((id) => !isWithinCut(root, id, use));
  // A cut with more tips would have no effect. The use comes first, so that it is never dropped. The sort only gives
  // the op a stable form.
  const tips = [...use, ...outsideUse].slice(0, CUT_TIPS_MAX).sort(compareBytes);

  // An invite has no role in child stores, so they need no cuts. A cut counts only if the write that carries it also
  // has the tips as parents, so `systemStep` gets them too.
  const revocation = { member: key, role: Role.UNSPECIFIED, nonce: random.bytes(NONCE_BYTES), children: [] };
  return systemStep(revocationOp(root, revocation, tips), tips);
}

/** The last writes of the key that the closing keeps. Empty if the invite has written nothing. */
function keptUse(root: Store, key: PubKey): IntentionId[] {
  const { system } = root;
  const { terms } = system.standingOf(key)!;
  // A write counts only if all closings keep it. So a later closing repeats the choice of an earlier one, unless the
  // earlier one kept nothing. The `terms` are the key's grants, oldest first.
  const earlierCuts = terms.flatMap(({ revocations }) => revocations.flatMap(({ cut }) => cut ?? []));
  const kept = earlierCuts.find(({ tips }) => tips.length > 0);
  if (kept !== undefined) return kept.tips as IntentionId[];

  const tips = cutTips(root, key, undefined).map(({ intention }) => intention.id);
  // A thief can make a stolen device's key an invite. Its closing keeps all that this node has, so that it does not cut
  // that device's past.
  const wasAlwaysInvite = terms[0]!.kind === KeyKind.INVITE;
  if (!wasAlwaysInvite) return tips;

  // A whole use ends in a step down. If there is none, the tips of the key's chains stand for the uses.
  const stepDowns = stepDownsOf(root, key);
  const ends = stepDowns.length > 0 ? stepDowns : tips;
  const arrival = (id: IntentionId): number => writeOf(root, id).ordinal;
  return ends.sort((a, b) => arrival(a) - arrival(b)).slice(0, 1);
}

/** The ids of the key's steps down that count. They are copied, because `ops` yields views of the storage's buffer. */
function stepDownsOf({ system }: Store, key: PubKey): IntentionId[] {
  return [...system.ops()]
    .filter(({ author, op, void: voidReason }) => {
      const hasEffect = voidReason === "";
      return hasEffect && equalBytes(author, key) && op.op.oneofKind === "stepDown";
    })
    .map(({ id }) => id.slice() as IntentionId);
}

/**
 * The admission of a device that has its role only from this invite. It must be the first write of its chain, because a
 * cut keeps all earlier ones too. A thief can copy the device's signed consent to be admitted, admit its own keys
 * first, and then that device again. Keeping that later admission would keep the thief's keys.
 */
function admissionToKeep(
  root: Store,
  { invite, device }: { invite: PubKey; device: PubKey },
): IntentionId | undefined {
  const grants = root.roster.grantsOf(device);
  // With a grant from another key, the device stays anyway.
  if (!grants.every(({ by }) => equalBytes(by, invite))) return undefined;

  const beginsChain = (id: IntentionId): boolean =>
    equalBytes(writeOf(root, id).intention.storePrev, root.history.genesis.intention.id);
  return grants.map(({ id }) => id.slice() as IntentionId).find(beginsChain);
}
