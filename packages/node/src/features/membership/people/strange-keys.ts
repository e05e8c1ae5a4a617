/** Finds the keys that somebody who had seen an older invite has put into a person. Released logs must fold as before, so nodes only warn. */
import type { Store } from "@lattice/kernel";
import { isWithinCut } from "@lattice/kernel/internal";
import {
  advice,
  defined,
  equalBytes,
  idTimestamp,
  reason,
  type IntentionId,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import type { weaver } from "@lattice/proto";
import { KeyKind, type SystemState } from "@lattice/systemstore";
import { writeOf } from "./write-of.ts";

export function strangeKeys(root: Store): Reason[] {
  const { system } = root;
  const remove = (key: PubKey): Reason => advice("remove-device", "remove it", shortForm(key));
  const phrases = system.recoveryKeys().filter((key) => isPlanted(root, key));
  const devices = system.memberKeys().filter((key) => isSlippedIn(root, key));
  return [
    ...phrases.map(
      (key) =>
        reason`${system.personName(key) || "a person"} has a recovery phrase ${shortForm(key)} that was not made with its first device, but by somebody who had seen its invite: an admin must ${remove(key)}`,
    ),
    ...devices.map(
      (key) =>
        reason`${system.memberName(key)} comes from a closed invite, and only an admin of another person has let it in: unless ${system.personName(key) || "its person"} knows it, ${remove(key)}`,
    ),
  ];
}

/** In a whole enrolment, the device follows its recovery key directly, and by one tick. */
function isPlanted(root: Store, key: PubKey): boolean {
  const { system } = root;
  const { id, by } = defined(system.standingOf(key)?.terms[0], "a present recovery key has a grant");
  const invite = olderInviteOf(system, key);
  if (invite === undefined || !equalBytes(by, invite)) return false;
  const isNext = (term: weaver.Term): boolean => {
    const { storePrev, timestamp } = writeOf(root, term.id).intention;
    return equalBytes(storePrev, id) && timestamp === idTimestamp(id as IntentionId) + 1n;
  };
  const follows = (device: PubKey): boolean =>
    system.kindOf(device) === KeyKind.UNSPECIFIED && system.standingOf(device)!.terms.some(isNext);
  return system.devicesOf(key).length > 0 && !system.keysOf(key).some(follows);
}

function isSlippedIn(root: Store, key: PubKey): boolean {
  const { system } = root;
  const person = system.personOf(key);
  const { terms } = system.standingOf(key)!;
  if (equalBytes(person, key) || terms.some(({ by }) => equalBytes(system.personOf(by as PubKey), person)))
    return false;
  // An admin that has used the invite itself counts as a key of the person.
  const admitter = system.op(system.admissionOf(key)!)!.author as PubKey;
  const places = system.standingOf(admitter)!.terms.map((term) => term.person ?? admitter);
  if (places.length > 0 && !places.some((each) => equalBytes(each, person))) return true;
  const invite = olderInviteOf(system, key);
  const closings = (invite ? system.standingOf(invite)!.terms : []).flatMap(({ revocations }) => revocations);
  const keepsOther = ({ cut, by }: (typeof closings)[number]): boolean =>
    cut !== undefined &&
    (cut.tips.length > 0 || equalBytes(system.personOf(by as PubKey), person)) &&
    !isWithinCut(root, system.admissionOf(key)!, cut.tips as IntentionId[]);
  return closings.some(keepsOther);
}

/** The invite that has first admitted the key, unless it is a ticket. */
function olderInviteOf(system: SystemState, key: PubKey): PubKey | undefined {
  const author = system.op(system.admissionOf(key)!)?.author as PubKey | undefined;
  return author && system.kindOf(author) === KeyKind.INVITE && !system.isTicket(author) ? author : undefined;
}
