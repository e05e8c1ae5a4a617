/**
 * Checks an enrolment before a member takes it (people.md §3). A part of one would leave the invite open, with a key in it that
 * somebody else has chosen.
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
import {
  faultOfAdmit,
  keyInviteId,
  KeyKind,
  NONCE_BYTES,
  Role,
  verifyConsent,
  verifyUse,
} from "@lattice/systemstore";
import { ENROLMENT_STEP_BYTES_MAX, ENROLMENT_STEPS_MAX } from "../../../limits.ts";

export interface Enrolling {
  /** The invite or the recovery key, and its person. */
  readonly key: PubKey;
  readonly person: Uint8Array;
  /** The newcomer. */
  readonly peer: PubKey;
  readonly nowMs: number;
}

interface Step {
  readonly intention: Intention;
  readonly op: weaver.SystemOp["op"];
}

/** One letter for each step: a recovery key, the device, a name, a step down. A capital is the use of a ticket. */
const SHAPES = {
  ticket: /^(D|Rdn?)$/,
  deviceTicket: /^D$/,
  invite: /^r?dn?s$/,
  deviceInvite: /^ds$/,
  recovery: /^d$/,
} as const;

export function isWholeEnrolment(
  root: Store,
  bodies: readonly sync.SignedBody[],
  enrolling: Enrolling,
): boolean {
  const { system } = root;
  const { key, person } = enrolling;
  const steps = bodies.length > ENROLMENT_STEPS_MAX ? [] : bodies.flatMap((body) => stepIn(body) ?? []);
  if (steps.length === 0 || steps.length < bodies.length || !isComplete(root, steps, enrolling)) return false;
  const isForDevice = !equalBytes(key, person);
  const shape = system.isTicket(key)
    ? SHAPES[isForDevice ? "deviceTicket" : "ticket"]
    : system.inviteTermOf(key) !== undefined
      ? SHAPES[isForDevice ? "deviceInvite" : "invite"]
      : SHAPES.recovery;
  const { op: first, intention } = steps[0]!;
  // It would have no effect before the grant, and a closing would keep what is before it in the chain.
  const grant = system.inviteTermOf(key) ?? system.standingOf(key)?.terms[0];
  assert(grant !== undefined, "only a key with a grant enrols a newcomer");
  const isOlder = shape === SHAPES.invite || shape === SHAPES.deviceInvite;
  if (compareBytes(intention.id, grant.id) < 0 || (isOlder && intention.seq !== 1)) return false;
  const founder = shape === SHAPES.ticket && first.oneofKind === "admit" ? first.admit.member : undefined;
  const letters = steps.map((step, at) =>
    equalBytes(step.intention.author, (at > 0 && founder) || key)
      ? letterOf(root, step, { ...enrolling, person: founder ?? person })
      : "?",
  );
  return shape.test(letters.join(""));
}

function stepIn({ body, signature }: sync.SignedBody): Step | undefined {
  if (body.length > ENROLMENT_STEP_BYTES_MAX) return undefined;
  const intention = decodeIntention(body);
  if (typeof intention === "string" || !verifyIntention(intention.author, intention.hash, signature))
    return undefined;
  const op = decodeOps(intention)?.op;
  return op?.oneofKind === "system" && op.system.schema === 1 ? { intention, op: op.system.op } : undefined;
}

/** Whether the log takes all steps now, or else none: each builds on the one before, and has no other new parent. */
function isComplete({ id: storeId, history }: Store, steps: readonly Step[], { nowMs }: Enrolling): boolean {
  const known = new Map(steps.map(({ intention }) => [bytesKey(intention.id), intention]));
  return steps.every(({ intention }, at) => {
    const { id, storePrev, seq, timestamp, author } = intention;
    const parents = parentsOf(intention).map(
      (each) => known.get(bytesKey(each)) ?? history.local.get(each)?.intention,
    );
    const prev = parents.find((each) => each && equalBytes(each.id, storePrev));
    return (
      equalBytes(intention.storeId, storeId) &&
      hlcToMs(timestamp) < nowMs + FUTURE_MS_MAX &&
      parents.every(
        (each) => each !== undefined && each.timestamp < timestamp && compareBytes(each.id, id) < 0,
      ) &&
      prev?.seq === seq - 1 &&
      (prev.seq === 0 || equalBytes(prev.author, author)) &&
      (at === 0 || parents.includes(steps[at - 1]!.intention))
    );
  });
}

function letterOf(
  { genesisHash, system }: Store,
  { intention, op }: Step,
  { key, person, peer }: Enrolling,
): string {
  if (op.oneofKind === "setMemberName") return "n";
  if (op.oneofKind === "stepDown") {
    const { member, role, nonce } = op.stepDown;
    return equalBytes(member, key) && role === Role.UNSPECIFIED && nonce.length === NONCE_BYTES ? "s" : "?";
  }
  if (op.oneofKind !== "admit") return "?";
  const { member, consent, role, box, secretHash, useSignature } = op.admit;
  const invite = system.inviteTermOf(key);
  if (consent === undefined || !equalBytes(consent.person, person) || role !== system.roleNow(key))
    return "?";
  if (faultOfAdmit(op.admit, role, { isByOwn: true }) !== "" || !verifyConsent(member, genesisHash, consent))
    return "?";
  // Only this field marks an older invite as used.
  const isMarked =
    invite === undefined || invite.isTicket === true || equalBytes(secretHash, keyInviteId(key));
  const isDevice = consent.kind === KeyKind.UNSPECIFIED && equalBytes(member, peer) && isMarked;
  const isNewPhrase =
    consent.kind === KeyKind.RECOVERY && box && system.admissionOf(member as PubKey) === undefined;
  const letter = isDevice ? "d" : isNewPhrase ? "r" : "?";
  if (useSignature === undefined) return letter;
  return verifyUse(op.admit, { genesisHash, ticket: key, id: intention.id }) ? letter.toUpperCase() : "?";
}
