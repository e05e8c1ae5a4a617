/**
 * Settles the usual admission of a device, such as a recovery, or of a ticket, from the stored rows alone. Core.
 *
 * This is a shortcut, not a rule: settle-members.ts gives the same result, but judges all ops again. The newest op changes no earlier
 * verdict if it admits a key that no op mentions. It counts if its author has never been revoked, and is confirmed in that person only.
 * A ticket for a new person needs an admin instead.
 */
import { compareBytes, concatBytes, equalBytes, idHash, type IntentionId } from "@lattice/model";
import { weaver } from "@lattice/proto";
import type { StateReader } from "@lattice/store";
import type { Ancestry } from "../ancestry.ts";
import { faultOfAdmit, type Authority, type SystemOpAt } from "../apply-op.ts";
import type { IndexedOp, OpIndex } from "../cache/op-index.ts";
import { INVITE, MEMBER, parse, PEOPLE_KEY, prefixRange, readRow, SCHEMA_KEY, STANDING } from "../rows.ts";
import { rankOf, type Standing } from "../standing.ts";
import { KeyKind, verifyConsent } from "./consent.ts";

interface NewKey extends Pick<Authority, "affiliation"> {
  readonly member: Uint8Array;
  readonly standing: Standing;
}

/** Undefined if the op needs the full fold. The tables must be the fold of all other ops. */
export function settleNewKey(
  read: StateReader,
  { id, author, op: { op } }: SystemOpAt,
  { ancestry, ops }: { ancestry: Ancestry; ops: OpIndex },
): NewKey | undefined {
  const table = read.table("system");
  if (op.oneofKind !== "admit" || !table.has(PEOPLE_KEY)) return undefined;
  const { member, role, consent, after, useSignature, uses } = op.admit;
  if (consent === undefined || after?.length || useSignature) return undefined;
  const isTicket = consent.kind === KeyKind.INVITE && Boolean(uses) && hasTicket(read);
  if (consent.kind !== KeyKind.UNSPECIFIED && !isTicket) return undefined;
  const isByOwn = !isTicket || !equalBytes(consent.person, member);
  const own = readRow(table, concatBytes(STANDING, author), weaver.Standing);
  const genesisId = readRow(table, SCHEMA_KEY, weaver.SchemaRow)?.raises[0]?.id;
  const isPlain = ({ person = author, kind, isUnconfirmed }: weaver.Term): boolean =>
    (!isByOwn || equalBytes(person, consent.person)) && kind !== KeyKind.INVITE && !isUnconfirmed;
  const counts =
    own?.revocations.length === 0 &&
    own.terms.every(isPlain) &&
    faultOfAdmit(op.admit, rankOf(own).role, { isByOwn }) === "" &&
    genesisId !== undefined &&
    verifyConsent(member, idHash(genesisId as IntentionId), consent);
  if (!counts || table.has(concatBytes(MEMBER, member))) return undefined;
  // A new owner would let the last one step down.
  const isInTheWay = (other: IndexedOp): boolean =>
    compareBytes(other.id, id) >= 0 || other.awaitsOwner || ancestry.isCovered?.(other.id) === true;
  if (ops.mentions(member) || ops.all().some(isInTheWay)) return undefined;
  const { kind, person } = consent;
  const grant = { id, role, by: author, isReturn: false, revocations: [] };
  const term = { ...grant, ...(isByOwn && { person }), ...(isTicket && { kind, isTicket }) };
  return {
    member,
    standing: { terms: [term], revocations: [] },
    affiliation: { kind, counts: true, isTicket, isUse: false, isRival: false },
  };
}

/** The first ticket of a store changes how all keys are confirmed; see `Affiliations.isConfirmed`. */
function hasTicket(read: StateReader): boolean {
  const invites = read.table("system").range(prefixRange(INVITE));
  return Iterator.from(invites).some(([, row]) => parse(weaver.InviteRow, row).uses !== undefined);
}
