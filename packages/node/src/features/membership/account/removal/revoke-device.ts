/** Revokes a device of this node's person in one root, which is the account or one of its teams. Driver. */
import type { Store } from "@lattice/kernel";
import type { PubKey } from "@lattice/model";
import { includesBytes } from "../../members/key-checks.ts";
import { RoleChanges } from "../../members/role-changes.ts";
import type { RoleOutcome } from "../../members/role-steps.ts";
import { keysOfPhrase } from "../../people/phrase/phrase.ts";
import { recoveryKeysFor } from "../../people/add-phrase.ts";
import { needsLostPhrase } from "../../people/rank/seniors.ts";
import { lostRecoveryKeys, usableRecoveryKeys } from "../move/former-phrases.ts";
import type { OwnAccount } from "../own-account.ts";
import { needsPhrase } from "../phrase-errors.ts";
import { strangersIn } from "./unwanted-keys.ts";
import type { RemovalRequest } from "./removal-plan.ts";
import { signerIn } from "./removal-rules.ts";

/**
 * `sinceMs` is the time of a theft. The device's writes since then are *cut*: they lose their effect. The devices that
 * it has added then go with it, except those in `request.keep`.
 */
export async function revokeDevice(
  own: OwnAccount,
  root: Store,
  request: RemovalRequest,
): Promise<RoleOutcome> {
  const { device, sinceMs, keep = [], isDryRun = false, force = false, signal } = request;
  const phrase = phraseToSignWith(own, root, request);

  // `keepsAdmitted` and `evictsAdmitted` say what happens to the people whose admission the cut undoes. In a team, the
  // user chooses. An account has only one person, so *strangers*, the other people that a thief has admitted to it, go
  // without a question.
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
    // A phrase that the device has added goes with it. That locks out a user who has made it to replace a lost one, so
    // `withoutPhrase` must allow it. A user who gives the account's phrase is safe, even if that does not sign here.
    withoutPhrase: request.withoutPhrase === true || request.phrase !== undefined,
    isDryRun,
    // A *rehearsal* is a dry run that fails if the real removal would. The account needs none, because it comes first,
    // and so refuses before any change. A team that has removed this device cannot be judged until the device is back
    // in.
    isRehearsal: request.isRehearsal === true && !isAccount && own.isActive(root),
    force,
    signal,
    keepsAdmitted: !isAccount && request.keepsAdmitted,
    evictsAdmitted: evictsStrangers || request.evictsAdmitted,
  });
}

/**
 * Whether only this phrase can remove the device, and it is a *lost* one: it belongs to an earlier account, and the
 * present account lacks its words. A user who finds it again gives it as `earlierPhrase`.
 */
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
 * Undefined if this device signs by itself. A key can remove only younger keys of its person, so an older device needs
 * the phrase. Throws if the user has not given it then.
 */
function phraseToSignWith(own: OwnAccount, root: Store, request: RemovalRequest): string | undefined {
  const { device, phrase, earlierPhrase } = request;
  if (earlierPhrase !== undefined && onlyEarlierPhraseRemoves(own, root, { device, phrase: earlierPhrase }))
    return earlierPhrase;
  const signer = signerIn(root, request, usableRecoveryKeys(own.notes, root));
  if (signer === "missing-phrase") throw needsPhrase(`${own.nameOf(device)} is older than this device`);
  return signer === "phrase" ? phrase : undefined;
}
