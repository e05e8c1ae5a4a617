/**
 * Revokes a device of this node's person in one root, which is the account or one of its teams.
 *
 * A key can revoke only the younger keys of its person, and the order differs from root to root. So each root decides
 * by itself whether this device signs, or the recovery key of the phrase.
 */
import type { Store } from "@lattice/kernel";
import { equalBytes, type PubKey } from "@lattice/model";
import { includesBytes } from "../../members/key-checks.ts";
import { RoleChanges } from "../../members/role-changes.ts";
import type { RoleOutcome } from "../../members/role-steps.ts";
import { keysOfPhrase } from "../../people/phrase/phrase.ts";
import { recoveryKeysFor } from "../../people/phrases.ts";
import { needsLostPhrase } from "../../people/rank/seniors.ts";
import { lostRecoveryKeys, usableRecoveryKeys } from "../move/former-phrases.ts";
import type { OwnAccount } from "../own-account.ts";
import { needsPhrase } from "../phrase-errors.ts";
import { strangersIn } from "./unwanted-keys.ts";
import type { RemovalRequest } from "./removal-plan.ts";

/** With `sinceMs`, the devices that the revoked one has added go with it, except those in `request.keep`. */
export async function revokeDevice(
  own: OwnAccount,
  root: Store,
  request: RemovalRequest,
): Promise<RoleOutcome> {
  const { device, sinceMs, keep = [], isDryRun = false, force = false, signal } = request;
  const phrase = phraseToSignWith(own, root, request);

  // `keepsAdmitted` and `evictsAdmitted` say what happens to the people whose admission the cut undoes. In a team, the
  // user chooses. An account has only one person, so strangers are never kept there, and go without a question.
  const isAccount = root === own.root;
  // `evictsAdmitted` also silences the warnings about the cut. So it is set only if there are strangers, and not for a
  // dry run, which should show the warnings.
  const evictsStrangers = isAccount && !isDryRun && strangersIn(root).length > 0;
  return await new RoleChanges(own.ports).remove(root, {
    member: device,
    // Without this field, the removal would take the member's whole person.
    device: { keep },
    sinceMs,
    phrase,
    // The account has checked a given phrase, which counts even in a root in which it does not sign.
    withoutPhrase: request.withoutPhrase === true || request.phrase !== undefined,
    isDryRun,
    force,
    signal,
    keepsAdmitted: !isAccount && request.keepsAdmitted,
    evictsAdmitted: evictsStrangers || request.evictsAdmitted,
  });
}

/** Whether the phrase is one that the account takes for lost, and the only way to remove the device from the root. */
export function onlyEarlierPhraseRemoves(
  own: OwnAccount,
  root: Store,
  { device, phrase }: { readonly device: PubKey; readonly phrase: string },
): boolean {
  const lostPhrases = lostRecoveryKeys(own.notes, root);
  if (!needsLostPhrase(root, { targets: [device], lostPhrases })) return false;
  const keys = recoveryKeysFor(root, keysOfPhrase(phrase).publicKey);
  return keys.some((key) => includesBytes(lostPhrases, key) && root.roster.mayRevoke(key, device));
}

/**
 * Undefined if this device signs by itself. Throws if only the phrase can remove the device, and the user has not given
 * it.
 */
function phraseToSignWith(
  own: OwnAccount,
  root: Store,
  { device, phrase, earlierPhrase }: RemovalRequest,
): string | undefined {
  if (earlierPhrase !== undefined && onlyEarlierPhraseRemoves(own, root, { device, phrase: earlierPhrase }))
    return earlierPhrase;
  const { roster, author } = root;
  const mayPhraseRevoke = usableRecoveryKeys(own.notes, root).some((key) => roster.mayRevoke(key, device));
  // The phrase would not help here. If this device does not outrank the other one either, `RoleChanges` refuses.
  if (!mayPhraseRevoke) return undefined;
  // A given phrase signs even if this device could. That also works if a thief has removed this device.
  if (phrase !== undefined) return phrase;
  // A device cannot remove itself. `RoleChanges` says so, which is more useful than asking for the phrase.
  if (equalBytes(device, author) || roster.mayRevoke(author, device)) return undefined;
  throw needsPhrase(`${own.nameOf(device)} is older than this device`);
}
