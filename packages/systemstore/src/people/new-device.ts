/**
 * Settles the usual admission of a device, such as a recovery, from the stored rows alone. Core.
 *
 * This is a shortcut, not a rule: settle-members.ts gives the same result, but judges all ops again. The newest op changes no earlier
 * verdict if it admits a key that no op mentions. It counts if its author has never been revoked, and is confirmed in that person only.
 */
import { compareBytes, concatBytes, equalBytes, idHash, type IntentionId } from "@lattice/model";
import { weaver } from "@lattice/proto";
import type { StateReader } from "@lattice/store";
import type { Ancestry } from "../ancestry.ts";
import { faultOfAdmit, type SystemOpAt } from "../apply-op.ts";
import type { IndexedOp, OpIndex } from "../cache/op-index.ts";
import { MEMBER, PEOPLE_KEY, readRow, SCHEMA_KEY, STANDING } from "../rows.ts";
import { rankOf, type Standing } from "../standing.ts";
import { KeyKind, verifyConsent } from "./consent.ts";

/** Undefined if the op needs the full fold. The tables must be the fold of all other ops. */
export function settleNewDevice(
  read: StateReader,
  { id, author, op: { op } }: SystemOpAt,
  { ancestry, ops }: { ancestry: Ancestry; ops: OpIndex },
): { member: Uint8Array; standing: Standing } | undefined {
  const table = read.table("system");
  if (op.oneofKind !== "admit" || !table.has(PEOPLE_KEY)) return undefined;
  const { member, role, consent, after, useSignature } = op.admit;
  if (consent?.kind !== KeyKind.UNSPECIFIED || after?.length || useSignature) return undefined;
  const own = readRow(table, concatBytes(STANDING, author), weaver.Standing);
  const genesisId = readRow(table, SCHEMA_KEY, weaver.SchemaRow)?.raises[0]?.id;
  const isPlain = ({ person = author, kind, isUnconfirmed }: weaver.Term): boolean =>
    equalBytes(person, consent.person) && kind !== KeyKind.INVITE && !isUnconfirmed;
  const counts =
    own?.revocations.length === 0 &&
    own.terms.every(isPlain) &&
    faultOfAdmit(op.admit, rankOf(own).role, { isByOwn: true }) === "" &&
    genesisId !== undefined &&
    verifyConsent(member, idHash(genesisId as IntentionId), consent);
  if (!counts || table.has(concatBytes(MEMBER, member))) return undefined;
  // A new owner would let the last one step down.
  const isInTheWay = (other: IndexedOp): boolean =>
    compareBytes(other.id, id) >= 0 || other.awaitsOwner || ancestry.isCovered?.(other.id) === true;
  if (ops.mentions(member) || ops.all().some(isInTheWay)) return undefined;
  const term = { id, role, by: author, isReturn: false, revocations: [], person: consent.person };
  return { member, standing: { terms: [term], revocations: [] } };
}
