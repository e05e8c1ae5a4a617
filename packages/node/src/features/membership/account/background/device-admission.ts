/**
 * Admits the other devices of an account to its teams, as a background task (accounts.md).
 *
 * A key joins a person only with its own consent. So each device writes a *standing consent* for each other device into
 * the account. With the consent of Ann's phone, her laptop can admit the phone to any team as her device, even while
 * the phone is offline.
 *
 * A device admits only those that it has linked itself, and those that the account had when it entered the team.
 * Otherwise it would admit the devices that a thief has linked, even to a team that has removed the thief.
 */
import type { Store } from "@lattice/kernel";
import { cipherOf } from "@lattice/kernel/internal";
import type { RootCipher } from "@lattice/keyring";
import { equalBytes, type PubKey } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { KeyKind, signStandingConsent, verifyStandingConsent } from "@lattice/systemstore";
import { isMigrated } from "../../people/migration/assert-migrated.ts";
import { mayWriteUnasked } from "../../../secrecy/encryption/key-distributor.ts";
import { isUnconfirmed } from "../../people/grants.ts";
import type { OwnAccount } from "../own-account.ts";
import { consentIn } from "../own/notes.ts";
import { otherDevices } from "../sources/holders.ts";

/** Lets each other device of the account admit this one. */
export async function writeConsents(own: OwnAccount): Promise<void> {
  const { self, signer } = own.ports;
  const { notes } = own;
  const due = otherDevices(own).filter((to) => consentIn(notes, { from: self, to }) === undefined);
  const write = (device: PubKey): Promise<void> =>
    own.write({ oneofKind: "consent", consent: { device, signature: signStandingConsent(signer, device) } });
  await Promise.all(due.map(write));
}

/**
 * `team` must be listed in the account. Admits one device at a time, because the consent of the next may name the one
 * that has just been admitted.
 */
export async function admitDevices(own: OwnAccount, team: Store): Promise<void> {
  const { system, author } = team;
  let hasAdmitted = false;
  // The team may close, or remove this device, during any admission.
  while (mayWriteUnasked(team)) {
    const next = nextAdmission(own, team);
    if (next === undefined) {
      // The new devices can read the team only when they get its keys. If the loop ends early, `KeyDistributor` passes
      // those on in the background. A root without encryption has no cipher.
      if (hasAdmitted) await (cipherOf(team) as RootCipher | undefined)?.passKeysOn();
      return;
    }

    const name = own.rootOrThrow().system.deviceName(next.member);
    // The device gets the same role as this one. `secretHash` is empty, because no invite is used.
    const admit = { ...next, role: system.roleNow(author), secretHash: new Uint8Array(0), name };
    await team.submitSystem({ oneofKind: "admit", admit });
    // An admission without effect would be repeated endlessly.
    if (system.admissionOf(next.member) === undefined) return;
    hasAdmitted = true;
  }
}

/** Finds a device to admit whose valid consent names a device that this node's person has in the team. */
function nextAdmission(
  own: OwnAccount,
  team: Store,
): { member: PubKey; consent: weaver.Consent } | undefined {
  const { system, author } = team;
  for (const member of devicesToAdmit(own, team))
    for (const device of system.devicesOf(author)) {
      const signature = consentIn(own.notes, { from: member, to: device });
      if (signature === undefined) continue;
      // A device is a key of no special kind.
      const consent = { person: system.personOf(author), kind: KeyKind.UNSPECIFIED, signature, device };
      // Reading the notes does not check these signatures, and the team would not accept a bad one.
      if (verifyStandingConsent(member, consent)) return { member, consent };
    }
  return undefined;
}

/** A device that the team has ever known is left out, because it may have been removed. */
function devicesToAdmit(own: OwnAccount, team: Store): PubKey[] {
  const { self } = own.ports;
  // A team of an earlier release admits further devices only with the phrase, until an admin's node has migrated it.
  if (!isMigrated(team)) return [];
  // The note with which this node has listed the team names the devices that the account had then. A note that a
  // removal of this node has undone (`isCut`) does not count.
  const devicesAtEntry = own
    .listed(team)!
    .listings.flatMap(({ author, isCut, devices }) => (equalBytes(author, self) && !isCut ? devices : []));
  const isTrusted = (device: PubKey): boolean =>
    devicesAtEntry.some((each) => equalBytes(each, device)) || hasLinked(own.rootOrThrow(), device);
  return own.devices.filter((device) => team.system.admissionOf(device) === undefined && isTrusted(device));
}

/**
 * Whether this node has made the link with which a device entered the account. A link is an invite, which anybody who
 * has seen it can use. So the device counts only once it is *confirmed*: a key of its person has closed the invite,
 * and has named this admission as the one that counts.
 */
function hasLinked({ system, author }: Store, device: PubKey): boolean {
  // `ticket` is the invite's own key, which signs the admission of its user.
  const ticket = system.op(system.admissionOf(device)!)?.author as PubKey | undefined;
  const maker = ticket && system.inviteTermOf(ticket)?.by;
  return maker !== undefined && equalBytes(maker, author) && !isUnconfirmed(system, device);
}
