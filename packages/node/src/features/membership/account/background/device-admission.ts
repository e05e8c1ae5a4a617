/**
 * Admits the other devices of an account to its teams (accounts.md).
 *
 * A device admits only those that it has linked, and those that the account had when it entered the team. Otherwise it would admit
 * what a thief has linked, even where the thief was removed.
 */
import type { Store } from "@lattice/kernel";
import { cipherOf } from "@lattice/kernel/internal";
import type { RootCipher } from "@lattice/keyring";
import { bytesKey, equalBytes, type PubKey } from "@lattice/model";
import { KeyKind, signStandingConsent, verifyStandingConsent } from "@lattice/systemstore";
import { mayWriteUnasked } from "../../../secrecy/encryption/key-duties.ts";
import { isUnconfirmed } from "../../people/grants.ts";
import type { OwnAccount } from "../own-account.ts";

/** Lets each other device of the account admit this one. */
export async function writeConsents(own: OwnAccount): Promise<void> {
  const { self, signer } = own.ports;
  const { consents } = own.notes;
  const due = own.devices.filter(
    (each) => !equalBytes(each, self) && !consents.has(bytesKey(self) + bytesKey(each)),
  );
  await Promise.all(
    due.map((device) =>
      own.write({
        oneofKind: "consent",
        consent: { device, signature: signStandingConsent(signer, device) },
      }),
    ),
  );
}

/** The devices that this node should admit to a team, and that the team has never known. */
function owedDevices(own: OwnAccount, team: Store): PubKey[] {
  const { self } = own.ports;
  if (!team.system.hasTickets()) return [];
  const named = own
    .listed(team)!
    .listings.flatMap(({ author, isCut, devices }) => (equalBytes(author, self) && !isCut ? devices : []));
  const isOwed = (device: PubKey): boolean =>
    named.some((each) => equalBytes(each, device)) || hasLinked(own.open(), device);
  return own.devices.filter((device) => team.system.admissionOf(device) === undefined && isOwed(device));
}

export async function admitDevices(own: OwnAccount, team: Store): Promise<void> {
  const { system, author } = team;
  // A consent names one device, which may be one that has just been admitted.
  for (let admitted = 0; mayWriteUnasked(team); admitted++) {
    const [next] = owedDevices(own, team).flatMap((member) =>
      system.devicesOf(author).flatMap((device) => {
        const signature = own.notes.consents.get(bytesKey(member) + bytesKey(device));
        const consent = signature && {
          person: system.personOf(author),
          kind: KeyKind.UNSPECIFIED,
          signature,
          device,
        };
        return consent && verifyStandingConsent(member, consent) ? { member, consent } : [];
      }),
    );
    if (next === undefined) {
      if (admitted > 0) await (cipherOf(team) as RootCipher | undefined)?.passKeysOn();
      return;
    }
    const name = own.open().system.deviceName(next.member);
    const admit = { ...next, role: system.roleNow(author), secretHash: new Uint8Array(0), name };
    await team.submitSystem({ oneofKind: "admit", admit });
    if (system.admissionOf(next.member) === undefined) return;
  }
}

/** Only the closing of the ticket shows which of its users is meant. */
function hasLinked({ system, author }: Store, device: PubKey): boolean {
  const ticket = system.op(system.admissionOf(device)!)?.author as PubKey | undefined;
  const maker = ticket && system.inviteTermOf(ticket)?.by;
  return maker !== undefined && equalBytes(maker, author) && !isUnconfirmed(system, device);
}
