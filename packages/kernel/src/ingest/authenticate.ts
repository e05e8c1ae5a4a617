/**
 * Checks the signatures of a batch (weaver.md §6). Core.
 *
 * A signature costs far more than a hash, so an author signs only the last of several writes. That intention contains the
 * hash of the one before it, and so on, so its signature *vouches* for them all:
 *
 *   a1 ◀── a2 ◀── a3, signed      a3 is the voucher of a1 and a2
 *
 * A batch is therefore read from its end: an intention needs no signature if a later, authenticated one of its author
 * cites it as `store_prev`, and has no other parents.
 */
import {
  bytesKey,
  compareBytes,
  decodeIntention,
  defined,
  equalBytes,
  idTimestamp,
  isGenesis,
  isIdentityKey,
  parentsOf,
  verifyIntention,
  type Intention,
  type IntentionId,
  type RejectReason,
} from "@lattice/model";
import { authorKey } from "../base/author-key.ts";
import type { Floating } from "./floating.ts";
import { Groups, type IdKeys, type InBatch } from "./groups.ts";
import type { IngestContext, Offered } from "./ingest-context.ts";
import { count, emptyReport, type IngestReport } from "./ingest-report.ts";
import { foundAhead } from "./verify-ahead.ts";
import { BAD_SIGNATURES_MAX } from "../base/limits.ts";
import { citationsOf, prevOf } from "../log/citations.ts";
import type { LogWriter } from "../log/log-writer.ts";
import type { Authentication } from "../log/records.ts";

/** The `prevKey` of a write whose previous one is covered. It matches no intention, so the write vouches for none. */
export const COVERED_PREV = "";

/** An authenticated intention that is judged next. */
export interface Candidate extends Floating, IdKeys {
  authentication: Authentication;
  /** A signature that was not verified because a voucher made it unnecessary. */
  readonly spare: Uint8Array | undefined;
  readonly floats: boolean;
  /** Set if the intention cannot be witnessed in this step because it lacks a signature. */
  unsigned: boolean;
}

/**
 * Decodes intentions, drops invalid and known ones, and finds what authenticates the rest. Returns them in
 * the order of their ids. If a batch breaks the rule for tip-signed batches, all of it is rejected.
 */
export function authenticate(
  writer: LogWriter,
  context: IngestContext,
  offered: readonly Offered[],
  report: IngestReport,
): Candidate[] {
  const candidates: Candidate[] = [];
  const batch = readBatch(writer, context, offered, report);
  const groups = new Groups(batch);
  for (const item of batch.toReversed()) {
    const { intention, signature, key, prevKey, isHeld } = item;
    const { author, id } = intention;
    const voucher = groups.voucherOf(item);
    const isForgery = (report.rejectedByReason.get("bad-signature") ?? 0) > BAD_SIGNATURES_MAX;
    if (voucher === "none" || isForgery) {
      const rejected = emptyReport();
      rejected.rejectedByReason.set("batch-rule", offered.length);
      Object.assign(report, rejected);
      return [];
    }
    // Known intentions need no proof. They can only vouch for others that are known too.
    const isProven = isHeld || voucher !== undefined || item.isVerified === true;
    if (!isProven && !verifyIntention(author, intention.hash, signature!)) {
      count(report.rejectedByReason, "bad-signature");
      continue;
    }
    groups.add(item, voucher);
    if (isHeld || isKnownFloat(writer, context, item, voucher)) {
      report.duplicateCount += 1;
      continue;
    }
    candidates.push({
      intention,
      authorKey: item.authorKey,
      key,
      prevKey,
      authentication:
        voucher === undefined
          ? { kind: "signature", signature: defined(signature, "a write without a voucher is signed") }
          : { kind: "voucher", id: voucher },
      spare: voucher === undefined ? undefined : signature,
      receivedMs: context.nowMs,
      floats: context.floating.count > 0 && context.floating.has((name) => writer.table(name), id),
      unsigned: false,
    });
  }
  return dedupe(candidates);
}

/** Leaves out invalid intentions, and counts the reasons. */
function readBatch(
  writer: LogWriter,
  context: IngestContext,
  offered: readonly Offered[],
  report: IngestReport,
): InBatch[] {
  const batch: InBatch[] = [];
  for (const each of offered) {
    const { body, signature } = each;
    const found = foundAhead(each);
    const intention = found?.intention ?? decodeIntention(body);
    const fault =
      typeof intention === "string"
        ? intention
        : (staticFault(intention, context) ?? (writer.coverage && citationFault(intention)));
    if (fault !== undefined) count(report.rejectedByReason, fault);
    if (fault !== undefined || typeof intention === "string") continue;
    if (writer.coverage?.covers(intention) === true) {
      report.duplicateCount += 1;
      continue;
    }
    const { id, storePrev } = intention;
    const last = batch.at(-1);
    const followsCovered = writer.coverage?.covers(prevOf(intention)) === true;
    const prev =
      last !== undefined && !followsCovered && equalBytes(last.intention.id, storePrev) ? last : undefined;
    // The log has no intention without its parents.
    const isHeld = prev?.isHeld !== false && writer.table("index").has(id);
    batch.push({
      intention,
      signature,
      authorKey: authorKey(intention.author),
      key: bytesKey(id),
      prevKey: followsCovered ? COVERED_PREV : (prev?.key ?? bytesKey(storePrev)),
      isHeld,
      isVerified: found?.isValid === true,
    });
  }
  return batch;
}

function dedupe(candidates: Candidate[]): Candidate[] {
  candidates.sort((a, b) => compareBytes(a.intention.id, b.intention.id));
  return candidates.filter(({ key }, at) => at === 0 || key !== candidates[at - 1]!.key);
}

/**
 * Whether the intention already floats, and this copy adds neither a signature that was missing nor another voucher. The first
 * voucher may be invalid, and this node would then never accept what others have.
 */
function isKnownFloat(
  writer: LogWriter,
  { floating }: IngestContext,
  { intention, signature }: InBatch,
  voucher: IntentionId | undefined,
): boolean {
  if (floating.count === 0) return false;
  const known = floating.get((name) => writer.table(name), intention.id);
  if (known === undefined) return false;
  const { authentication } = known;
  return (
    authentication.kind === "signature" ||
    (signature === undefined &&
      equalBytes(authentication.id, defined(voucher, "an unsigned write has a voucher")))
  );
}

const identityKeys = new Set<string>();

/** Returns what is wrong with an intention regardless of the rest of the log. */
export function staticFault(
  intention: Intention,
  { storeId }: Pick<IngestContext, "storeId">,
): RejectReason | undefined {
  if (isGenesis(intention)) return "second-genesis";
  if (!equalBytes(intention.storeId, storeId)) return "wrong-store";
  const author = authorKey(intention.author);
  if (!identityKeys.has(author)) {
    if (!isIdentityKey(intention.author)) return "bad-author-key";
    if (identityKeys.size >= 4096) identityKeys.clear();
    identityKeys.add(author);
  }
  const isAfter = (parent: IntentionId) => idTimestamp(parent) < intention.timestamp;
  return parentsOf(intention).every(isAfter) ? undefined : "timestamp-not-after-parent";
}

/** In a store with a window, a write must cite each of its conditions, and only older writes. */
export function citationFault(intention: Intention): RejectReason | undefined {
  const cited = citationsOf(intention);
  const isCited = (parent: IntentionId): boolean => cited.some(({ id }) => equalBytes(id, parent));
  const isSound =
    intention.condition.every(isCited) && cited.every(({ id }) => idTimestamp(id) < intention.timestamp);
  return isSound ? undefined : "wrong-citation";
}
