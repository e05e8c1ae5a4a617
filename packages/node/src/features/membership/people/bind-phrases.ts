/** Makes the step down of a replaced phrase binding (people.md §4). */
import type { Store } from "@lattice/kernel";
import { revocationOp } from "@lattice/kernel/internal";
import { bytesKey, compareBytes, defined, equalBytes, type PubKey, type Random } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { CUT_TIPS_MAX, KeyKind, mayEndGrant, NONCE_BYTES, Role } from "@lattice/systemstore";
import { ownActor } from "./actor.ts";
import { systemStep, type Step } from "./key-chain.ts";
import { writeOf } from "./write-of.ts";

/** A recovery key that has given up its role could still date an enrolment back. So any key that outranks it cuts it there. */
export async function bindRetiredPhrases(root: Store, random: Random): Promise<void> {
  const { system } = root;
  const isDue = (key: PubKey): boolean =>
    system.isFormerMember(key) &&
    system.standingOf(key)!.terms.some(({ kind }) => kind === KeyKind.RECOVERY) &&
    unboundTerms(root, key).length > 0;
  const due = system.hasTickets() ? system.allKeys().filter(isDue) : [];
  await ownActor(root).write(due.map((key) => binding(root, key, random)));
}

/** The grants that only a step down has ended, and that this node can cut. */
function unboundTerms({ system, author }: Store, key: PubKey): weaver.Term[] {
  const isUnbound = (term: weaver.Term): boolean =>
    endingsOf(term).length > 0 && endingsOf(term).every(({ cut }) => cut === undefined);
  return system
    .standingOf(key)!
    .terms.filter((term) => !term.isTicket && isUnbound(term) && mayEndGrant(system, author, key, term));
}

function endingsOf({ revocations }: weaver.Term): weaver.Revocation[] {
  return revocations.filter(({ role }) => role === Role.UNSPECIFIED);
}

/** Keeps what counts now, and has arrived up to its end. Any other op is a thief's, whose date could be false. */
function binding(root: Store, member: PubKey, random: Random): Step {
  const { system } = root;
  const terms = unboundTerms(root, member);
  // A readmission begins anew. A grant from its own person could be a thief's, to move the end.
  const isReadmission = ({ by }: weaver.Term): boolean =>
    !equalBytes(system.personOf(by as PubKey), system.personOf(member));
  const last = terms.findLast(isReadmission) ?? defined(terms[0], "only an unbound phrase is bound");
  const end = Math.min(...endingsOf(last).map(({ id }) => writeOf(root, id).ordinal));
  const kept = [...system.ops()]
    .filter(({ author, void: reason }) => equalBytes(author, member) && reason === "")
    .map(({ id }) => writeOf(root, id))
    .filter(({ ordinal }) => ordinal <= end)
    .map(({ intention }) => intention);
  const inner = new Set(kept.map(({ storePrev }) => bytesKey(storePrev)));
  const tips = kept
    .flatMap(({ id }) => (inner.has(bytesKey(id)) ? [] : [id]))
    .slice(0, CUT_TIPS_MAX)
    .sort(compareBytes);
  const revocation = {
    member,
    role: Role.UNSPECIFIED,
    nonce: random.bytes(NONCE_BYTES),
    children: [],
    isOfDevice: true,
  };
  return systemStep(revocationOp(root, revocation, tips), tips);
}
