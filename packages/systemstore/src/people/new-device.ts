/**
 * Settles the usual admission of a device, such as a recovery, from the stored rows alone. Core.
 *
 * This is a shortcut, not a rule: settle-members.ts gives the same result, but judges all ops again. The newest op changes no earlier
 * verdict if it admits a key that no op mentions. It counts if its author has never been revoked, and is confirmed in that person only.
 */
import { bytesKey, compareBytes, concatBytes, equalBytes, idHash, type IntentionId } from "@lattice/model";
import { weaver } from "@lattice/proto";
import type { StateReader } from "@lattice/store";
import type { Ancestry } from "../ancestry.ts";
import { faultOfAdmit, type SystemOpAt } from "../apply-op.ts";
import { MEMBER, PEOPLE_KEY, readRow, SCHEMA_KEY, STANDING } from "../rows.ts";
import { rankOf, type Standing } from "../standing.ts";
import { VoidReason } from "../void-reasons.ts";
import { KeyKind, verifyConsent } from "./consent.ts";

/** Undefined if the op needs the full fold. The tables must be the fold of all other ops. */
export function settleNewDevice(
  read: StateReader,
  { id, author, op: { op } }: SystemOpAt,
  ancestry: Ancestry,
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
  const name = bytesKey(member);
  for (const [other, row] of read.table("system-ops").range()) {
    if (compareBytes(other, id) >= 0 || ancestry.isCovered?.(other as IntentionId)) return undefined;
    // A search of the bytes finds the key in any field. A new owner would also let the last one step down.
    const text = bytesKey(row);
    if (text.includes(name) || text.endsWith(VoidReason.lastOwner)) return undefined;
  }
  const term = { id, role, by: author, isReturn: false, revocations: [], person: consent.person };
  return { member, standing: { terms: [term], revocations: [] } };
}
