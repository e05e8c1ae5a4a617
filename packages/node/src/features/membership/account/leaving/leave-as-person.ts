/**
 * Takes all keys of a person out of a team that this device is a member of: first their other devices and phrases, and
 * then this device (accounts.md). Leaving a team and deleting an account both do that. Driver of `chooseRemover`.
 *
 * A key can remove only younger keys of its person. Say Ann's phrase has admitted her laptop and then her phone. The
 * phone needs the phrase to take the laptop out, or else the older keys stay, and a warning names them. A phrase that
 * came after the phone, to replace a lost one, can remove no more than the phone, and is not asked for.
 */
import type { Store } from "@lattice/kernel";
import { equalBytes, type PubKey, type Reason } from "@lattice/model";
import { teamName } from "../../../../stores/store-name.ts";
import { RoleChanges, stayedWithoutOwnKeys } from "../../members/role-changes.ts";
import { askSeniorsAdvice } from "../../people/rank/seniors.ts";
import { formerRecoveryKeys, usableRecoveryKeys } from "../move/former-phrases.ts";
import type { OwnAccount } from "../own-account.ts";
import { onlyOwner, keysRemain } from "./leave-problems.ts";
import { phraseFor, type LeaveRequest } from "./leave-request.ts";
import { chooseRemover, type RankFacts } from "./leaving-rules.ts";
import { otherKeysIn } from "./team-facts.ts";

/** Throws whatever `leaveAsPerson` would refuse, and changes nothing. */
export async function assertMayLeave(own: OwnAccount, root: Store, request: LeaveRequest): Promise<void> {
  root.gate.assert("device-write");
  await removeOtherKeys(own, root, { ...request, isDryRun: true });
}

/**
 * Removes the person's other keys, and then this device. Returns a warning if older keys stay, as they do without the
 * oldest phrase. `deletesAccount` tells the admins not to readmit the person unasked.
 */
export async function leaveAsPerson(
  own: OwnAccount,
  root: Store,
  { deletesAccount, ...request }: LeaveRequest & { readonly deletesAccount?: true },
): Promise<Reason[]> {
  const hasRemovedKeys = await removeOtherKeys(own, root, { ...request, isDryRun: false });

  // The other keys have gone now, so any that is left is one that could not be removed.
  const warnings = remainingKeyWarnings(own, root);
  await own.ports.departures
    .leave(root, { signal: request.signal, deletesAccount })
    .catch((cause: unknown) => {
      // The error must say that this device is still in the team, while the person's other keys have gone.
      throw hasRemovedKeys ? stayedWithoutOwnKeys(cause) : cause;
    });
  return warnings;
}

/** Resolves with whether it has removed any key. */
async function removeOtherKeys(
  own: OwnAccount,
  root: Store,
  request: LeaveRequest & { readonly isDryRun: boolean },
): Promise<boolean> {
  const { force = false, isDryRun, signal } = request;
  const remover = chooseRemover(rankFacts(own, root), request);
  if (remover === "only-owner") throw onlyOwner(root);
  // With `isPartial`, keys that are older than the remover stay, instead of causing an error.
  const { by, isPartial } = remover;
  // If the account's phrase is not in this team, the person may have another one there. So `given` skips `phraseFor`,
  // which accepts only the account's. Without any phrase, this device signs.
  const given = by === "given-phrase" ? request.phrase : undefined;
  const phrase = by === "account-phrase" ? phraseFor(own, request, "leaving a team") : given;
  return await new RoleChanges(own.ports).removeOwnKeys(root, { phrase, isPartial, force, isDryRun, signal });
}

function rankFacts({ notes }: OwnAccount, root: Store): RankFacts {
  const { roster, author } = root;
  const recoveryKeys = usableRecoveryKeys(notes, root);
  // The account's phrase can open those of earlier accounts. It counts as older if one of them outranks this device.
  const rank = recoveryKeys.every((key) => roster.mayRevoke(author, key)) ? "younger" : "older";
  return {
    isOnlyOwner: roster.isLastOwner(author, { isPerson: true }),
    phrase: recoveryKeys.length === 0 ? "absent" : rank,
    hasOtherKeys: otherKeysIn(root).length > 0,
  };
}

/** Names the person's other keys that a team still has. */
export function remainingKeyWarnings(own: OwnAccount, root: Store): Reason[] {
  const remaining = otherKeysIn(root);
  if (remaining.length === 0) return [];
  const names = new Set(remaining.map((key) => describeKey(own, root, key)));
  return [keysRemain(teamName(root), [...names].join(", "), askSeniorsAdvice(root, remaining))];
}

function describeKey({ notes }: OwnAccount, root: Store, key: PubKey): string {
  if (root.system.isMember(key)) return root.system.deviceName(key) || "a device";
  const isFormer = formerRecoveryKeys(notes, root).some((each) => equalBytes(each, key));
  return isFormer ? "your earlier recovery phrase" : "a recovery phrase";
}
