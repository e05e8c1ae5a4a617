/**
 * Checks the few signed writes with which a joining node, the *newcomer*, admits itself, before a member adds them to
 * its log (people.md §3, §6). Together they are its *enrolment*, and each is a *step*. The newcomer signs them with the
 * key of its invite, a *ticket*, or with the *recovery key* that its phrase opens.
 *
 * The newcomer is not trusted. With only a part of an enrolment, the log could have a recovery key that the newcomer
 * has chosen, but not its device. So the log must be able to take all steps at once, each step must be valid, and
 * together they must have the expected shape.
 */
import { decodeOps, type Store } from "@lattice/kernel";
import {
  assert,
  bytesKey,
  compareBytes,
  decodeIntention,
  equalBytes,
  FUTURE_MS_MAX,
  hlcToMs,
  parentsOf,
  verifyIntention,
  type Intention,
  type PubKey,
} from "@lattice/model";
import type { sync, weaver } from "@lattice/proto";
import { faultOfAdmit, KeyKind, verifyConsent, verifyUse, type SystemState } from "@lattice/systemstore";
import { ENROLMENT_STEP_BYTES_MAX, ENROLMENT_STEPS_MAX } from "../../../limits.ts";

export interface Enrolling {
  /** The invite or the recovery key that signs the enrolment. */
  readonly key: PubKey;
  /**
   * The *person* of that key: the group of one user's keys, named by the first of them. If the key is an invite that
   * founds a new person, this is the key itself.
   */
  readonly person: Uint8Array;
  /** The newcomer's device. */
  readonly peer: PubKey;
  /** The time on this member's clock. */
  readonly nowMs: number;
}

interface Step {
  readonly intention: Intention;
  readonly op: weaver.SystemOp["op"];
}

/**
 * The steps that each kind of key may sign, with one letter for each step:
 *
 *   r  admits a new recovery key     d  admits the newcomer's device     n  sets a name
 *
 * A capital is the *use* of a ticket: an admission that the admitted key has signed too, so that no other holder of the
 * invite can change or replay it. A ticket can sign nothing but admissions, so only the new recovery key can add a
 * name. An invite for a device adds no recovery key and no name, because its person exists already.
 */
const SHAPES = {
  ticket: /^(D|Rdn?)$/,
  deviceTicket: /^D$/,
  recovery: /^d$/,
} as const;

/** The letter of a step that fits no shape. */
const INVALID = "?";

export function isValidEnrolment(
  root: Store,
  bodies: readonly sync.SignedBody[],
  enrolling: Enrolling,
): boolean {
  const { system } = root;
  const { key, person } = enrolling;
  if (bodies.length === 0 || bodies.length > ENROLMENT_STEPS_MAX) return false;
  const steps = bodies.flatMap((body) => decodeStep(body) ?? []);
  if (steps.length < bodies.length || !fitsLog(root, steps, enrolling)) return false;

  const shape = shapeFor(system, enrolling);
  const first = steps[0]!;
  // A `term` is a grant of a role. This is the one that has made the key an invite, or the first one of a recovery key.
  // The key could write nothing before it.
  const grant = system.inviteTermOf(key) ?? system.standingOf(key)?.terms[0];
  assert(grant !== undefined, "only a key with a grant enrols a newcomer");
  // An op has no effect if it is dated before the grant of its author. Ids sort by time.
  if (compareBytes(first.intention.id, grant.id) < 0) return false;

  // The key that a ticket admits is the first of a new person, and signs the remaining steps.
  const founder =
    shape === SHAPES.ticket && first.op.oneofKind === "admit" ? first.op.admit.member : undefined;
  const letters = steps.map((step, at) => {
    const signer = at === 0 ? key : (founder ?? key);
    if (!equalBytes(step.intention.author, signer)) return INVALID;
    return letterOf(root, step, { ...enrolling, person: founder ?? person });
  });
  return shape.test(letters.join(""));
}

/**
 * Undefined unless the body is a small intention with a valid signature and one system op, in the known format 1. The
 * size has a limit because a *keeper*, a server that stores a team's encrypted writes, takes enrolments even beyond its
 * quota.
 */
function decodeStep({ body, signature }: sync.SignedBody): Step | undefined {
  if (body.length > ENROLMENT_STEP_BYTES_MAX) return undefined;
  const intention = decodeIntention(body);
  const isMalformed = typeof intention === "string";
  if (isMalformed || !verifyIntention(intention.author, intention.hash, signature)) return undefined;
  const op = decodeOps(intention)?.op;
  return op?.oneofKind === "system" && op.system.schema === 1 ? { intention, op: op.system.op } : undefined;
}

/** Whether the log would accept all steps now. It must not take some of them, and reject or hold back the others. */
function fitsLog({ id: storeId, history }: Store, steps: readonly Step[], { nowMs }: Enrolling): boolean {
  const stepById = new Map(steps.map(({ intention }) => [bytesKey(intention.id), intention]));
  return steps.every(({ intention }, at) => {
    const { id, storePrev, seq, timestamp, author } = intention;
    const parents = parentsOf(intention).map(
      (each) => stepById.get(bytesKey(each)) ?? history.local.get(each)?.intention,
    );
    const prev = parents.find((each) => each && equalBytes(each.id, storePrev));

    const isTooFarAhead = hlcToMs(timestamp) >= nowMs + FUTURE_MS_MAX;
    const followsParents = parents.every(
      (each) => each !== undefined && each.timestamp < timestamp && compareBytes(each.id, id) < 0,
    );
    // A *chain* is the sequence of one key's writes. Each begins at the store's first write, whose sequence number is
    // 0.
    const continuesChain = prev?.seq === seq - 1 && (prev.seq === 0 || equalBytes(prev.author, author));
    // The steps may be in two chains, so each must name the step before it as a parent. No node can then have a later
    // step without the earlier ones.
    const buildsOnLastStep = at === 0 || parents.includes(steps[at - 1]!.intention);
    const isForStore = equalBytes(intention.storeId, storeId);
    return isForStore && !isTooFarAhead && followsParents && continuesChain && buildsOnLastStep;
  });
}

function shapeFor(system: SystemState, { key, person }: Enrolling): RegExp {
  if (system.inviteTermOf(key) === undefined) return SHAPES.recovery;
  return equalBytes(key, person) ? SHAPES.ticket : SHAPES.deviceTicket;
}

function letterOf(root: Store, { intention, op }: Step, enrolling: Enrolling): string {
  const { key } = enrolling;
  // The name is the newcomer's own choice, so it is not checked.
  if (op.oneofKind === "setMemberName") return "n";
  if (op.oneofKind !== "admit") return INVALID;

  const letter = letterOfAdmission(root, op.admit, enrolling);
  if (letter === INVALID || op.admit.useSignature === undefined) return letter;
  const isUse = verifyUse(op.admit, { genesisHash: root.genesisHash, ticket: key, id: intention.id });
  return isUse ? letter.toUpperCase() : INVALID;
}

/** The admitted key must get the role of the signing key, and must have agreed to belong to the person. */
function letterOfAdmission(
  { genesisHash, system }: Store,
  admit: weaver.Admit,
  { key, person, peer }: Enrolling,
): string {
  const { member, consent, role, box } = admit;
  if (consent === undefined || !equalBytes(consent.person, person) || role !== system.roleNow(key))
    return INVALID;
  // `isByOwn` skips only the check that the signer is an admin, which an invite or a recovery key need not be.
  const hasFault = faultOfAdmit(admit, role, { isByOwn: true }) !== "";
  if (hasFault || !verifyConsent(member, genesisHash, consent)) return INVALID;

  // A recovery key must be new to the store. It also needs a box, which holds its encrypted secret, or no phrase could
  // open it.
  if (consent.kind === KeyKind.RECOVERY)
    return box && system.admissionOf(member as PubKey) === undefined ? "r" : INVALID;

  const isDevice = consent.kind === KeyKind.UNSPECIFIED;
  return isDevice && equalBytes(member, peer) ? "d" : INVALID;
}
