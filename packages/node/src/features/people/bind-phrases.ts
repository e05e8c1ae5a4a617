/** Makes the step down of a replaced phrase binding (people.md §4). */
import type { Store } from "@lattice/kernel";
import { revocationOp } from "@lattice/kernel/internal";
import {
  bytesKey,
  compareBytes,
  equalBytes,
  type IntentionId,
  type PubKey,
  type Random,
} from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { CUT_TIPS_MAX, KeyKind, NONCE_BYTES, Role } from "@lattice/systemstore";
import { ownActor } from "./actor.ts";
import { systemStep, type Step } from "./key-chain.ts";

/** A recovery key that has given up its role could still date an enrolment back. So any key that outranks it cuts it there. */
export async function bindRetiredPhrases(root: Store, random: Random): Promise<void> {
  const { system, roster, author } = root;
  const isDue = (key: PubKey): boolean =>
    system.isFormerMember(key) &&
    system.standingOf(key)!.terms.some(({ kind }) => kind === KeyKind.RECOVERY) &&
    endingsOf(root, key).length > 0 &&
    endingsOf(root, key).every(({ cut }) => cut === undefined) &&
    roster.mayRevoke(author, key);
  const due = system.hasTickets() ? system.allKeys().filter(isDue) : [];
  await ownActor(root).write(due.map((key) => binding(root, key, random)));
}

function endingsOf({ system }: Store, key: PubKey): weaver.Revocation[] {
  return system
    .standingOf(key)!
    .terms.flatMap(({ revocations }) => revocations.filter(({ role }) => role === Role.UNSPECIFIED));
}

/** Keeps what counts now, and has arrived up to its end. Any other op is a thief's, whose date could be false. */
function binding(root: Store, member: PubKey, random: Random): Step {
  const { local } = root.history;
  const end = Math.min(...endingsOf(root, member).map(({ id }) => local.get(id as IntentionId)!.ordinal));
  const kept = [...root.system.ops()]
    .filter(({ author, void: reason }) => equalBytes(author, member) && reason === "")
    .map(({ id }) => local.get(id)!)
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
