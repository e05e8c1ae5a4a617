/**
 * Decides what happens to intentions from outside: from a peer, an export or an old log (weaver.md §3). Core.
 *
 * After `authenticate` has dropped the malformed, the forged and the known ones, each intention gets one verdict:
 *
 *   witness   its parents are in the log, and it continues its author's chain. It is appended to the log.
 *   hold      a parent is missing, its author may not write yet, or it is dated ahead. It floats until that changes.
 *   reject    its sequence number, its predecessor or a citation is wrong. It is dropped.
 *
 * Intentions are judged in the order of their ids, which puts parents before their children. Witnessing one can release
 * floating ones, so this repeats until none is released. Ops are not judged here: an invalid op is witnessed like any
 * other, and the projection marks it as poison.
 *
 * Invariants
 *  1. Every witnessed intention is authenticated, has its parents in the log, fits its author's chain, is
 *     not too far ahead of the clock, and is by a member. This node accepts its own intentions, and what
 *     they cite, whatever their time.
 *  2. An unsigned intention is witnessed only together with the signed one that vouches for it, so every
 *     node that has it can prove it to others.
 *  3. No input makes this throw. Only a damaged disk does.
 */
import {
  assert,
  bytesKey,
  compareBytes,
  equalBytes,
  FUTURE_MS_MAX,
  hlcFromMs,
  hlcToMs,
  isGenesis,
  parentsOf,
  verifyIntention,
  vouchesForPrev,
  type Intention,
  type IntentionId,
  type RejectReason,
} from "@lattice/model";
import { mayBeWitnessed } from "@lattice/systemstore";
import { authorKey } from "../base/author-key.ts";
import { Admitted } from "./admitted.ts";
import type { Floating, Hold } from "./floating.ts";
import { authenticate, COVERED_PREV, type Candidate } from "./authenticate.ts";
import type { Offered, IngestContext } from "./ingest-context.ts";
import { count, emptyReport, type IngestReport } from "./ingest-report.ts";
import type { Tip } from "../base/tips.ts";
import { citationsOf, prevOf } from "../log/citations.ts";
import type { LogWriter } from "../log/log-writer.ts";

/** Judges a batch and all floating intentions that it releases. */
export function ingest(writer: LogWriter, context: IngestContext, offered: readonly Offered[]): IngestReport {
  const report = emptyReport();
  const fresh = authenticate(writer, context, offered, report);
  if (fresh.length === 0) return report;
  const related = context.floating.count === 0 ? [] : relatedFloating(writer, context, fresh);
  judge(writer, context, [...fresh, ...related.map((each) => toCandidate(writer, each))], report);
  judgeCitedByOwn(writer, context, report);
  report.missing = distinct(report.missing);
  return report;
}

/** Accepts what this node's own floating intentions cite, whatever its time, because this node once had it. */
function judgeCitedByOwn(writer: LogWriter, context: IngestContext, report: IngestReport): void {
  const { self, floating } = context;
  if (self === undefined || floating.countOf(self) === 0) return;
  const table = (name: string) => writer.table(name);
  const cited = floating.ancestorsOf(table, self).map(({ intention }) => intention.id);
  judge(
    writer,
    { ...context, citedByOwn: new Set(cited.map(bytesKey)) },
    floating.connected(table, cited).map((each) => toCandidate(writer, each)),
    report,
  );
}

/** Judges the floating intentions `ids` again, with everything related to them. */
export function reconsider(
  writer: LogWriter,
  context: IngestContext,
  ids: readonly IntentionId[],
): IngestReport {
  const report = emptyReport();
  const connected = context.floating.connected((name) => writer.table(name), ids);
  judge(
    writer,
    context,
    connected.map((each) => toCandidate(writer, each)),
    report,
  );
  report.missing = distinct(report.missing);
  return report;
}

function isFuture(intention: Intention, nowMs: number): boolean {
  return hlcToMs(intention.timestamp) > nowMs + FUTURE_MS_MAX;
}

/** Returns the greatest timestamp that is accepted at `nowMs`. */
export function latestAccepted(nowMs: number): bigint {
  return hlcFromMs(nowMs + FUTURE_MS_MAX) | 0xffffn;
}

/**
 * Returns the floating intentions that may be witnessed together with `fresh`. Skips newcomers that still
 * miss a parent, because many others may wait for them.
 */
function relatedFloating(
  writer: LogWriter,
  { floating }: IngestContext,
  fresh: readonly Candidate[],
): Floating[] {
  const table = (name: string) => writer.table(name);
  const known = new Set(fresh.map(({ key }) => key));
  const isHere = (id: IntentionId) => known.has(bytesKey(id)) || writer.table("index").has(id);
  const touching = fresh.flatMap(({ intention }) => {
    const parents = neededBy(writer, intention);
    if (!parents.every((id) => isHere(id) || floating.has(table, id))) return [];
    const waiting = floating.waitingForParent(table, intention.id);
    return vouchesForPrev(intention) ? [...waiting, intention.storePrev] : waiting;
  });
  return floating.connected(table, touching).filter(({ intention }) => !known.has(bytesKey(intention.id)));
}

/** What must be in the log before this intention. */
function neededBy({ coverage }: LogWriter, intention: Intention): readonly IntentionId[] {
  return coverage?.neededBy(intention).map(({ id }) => id) ?? parentsOf(intention);
}

function toCandidate({ coverage }: LogWriter, floating: Floating): Candidate {
  const { author, id, storePrev } = floating.intention;
  return {
    ...floating,
    authorKey: authorKey(author),
    key: bytesKey(id),
    prevKey: coverage?.covers(prevOf(floating.intention)) === true ? COVERED_PREV : bytesKey(storePrev),
    spare: undefined,
    floats: true,
    unsigned: false,
  };
}

/** Witnesses all intentions that it can, lets the others float, and repeats this with those that become ready. */
function judge(
  writer: LogWriter,
  context: IngestContext,
  candidates: Candidate[],
  report: IngestReport,
): void {
  const table = (name: string) => writer.table(name);
  let pending = candidates;
  while (pending.length > 0) {
    pending.sort((a, b) => compareBytes(a.intention.id, b.intention.id));
    const judged = settle(writer, context, pending);
    const verdictCount = judged.accepted.size + judged.heldIds.size + judged.rejected.size;
    assert(verdictCount === pending.length, "each intention gets exactly one verdict");
    for (const candidate of judged.accepted.values()) witness(writer, context, candidate, report);
    for (const [candidate, reason] of judged.rejected) {
      count(report.rejectedByReason, reason);
      if (candidate.floats) context.floating.remove(table, candidate.intention.id);
    }
    for (const [candidate, hold] of judged.held)
      holdBack(writer, context, { candidate, hold, judged }, report);
    if (context.floating.count === 0) return;
    const released = [...judged.accepted.values()].flatMap((candidate) =>
      context.floating.waitingForParent(table, candidate.intention.id),
    );
    pending = context.floating.connected(table, released).map((each) => toCandidate(writer, each));
    if (released.length === 0) return;
  }
}

function witness(
  writer: LogWriter,
  context: IngestContext,
  candidate: Candidate,
  report: IngestReport,
): void {
  const { intention, authentication } = candidate;
  assert(!candidate.unsigned, "an unsigned intention is witnessed only with its voucher");
  if (candidate.floats) context.floating.remove((name) => writer.table(name), intention.id);
  const signature = authentication.kind === "signature" ? authentication.signature : undefined;
  const wallMs = context.wallMsOf?.(intention) ?? context.nowMs;
  const { forked } = writer.append(intention, { wallMs, signature });
  if (forked) report.forkers.push(intention.author);
  report.witnessed.push(intention);
}

function holdBack(
  writer: LogWriter,
  context: IngestContext,
  held: { candidate: Candidate; hold: Hold; judged: Judged },
  report: IngestReport,
): void {
  const { candidate, hold, judged } = held;
  const table = (name: string) => writer.table(name);
  if (!candidate.floats) count(report.heldByReason, hold.reason);
  // A floating intention keeps its own signature if it came with one, because its voucher may turn out to be invalid.
  useSpareSignature(candidate);
  if (!context.floating.put(table, candidate, hold)) {
    report.droppedCount += 1;
    return;
  }
  for (const parent of hold.parents) {
    const isCandidate = judged.heldIds.has(bytesKey(parent));
    if (!isCandidate && !context.floating.has(table, parent)) report.missing.push(parent);
  }
}

interface Judged {
  readonly accepted: Map<string, Candidate>;
  readonly held: Map<Candidate, Hold>;
  readonly heldIds: Set<string>;
  readonly rejected: Map<Candidate, RejectReason>;
}

/**
 * Judges the candidates, and again if an accepted one depends on the signature of one that was not accepted (invariant
 * 2).
 */
function settle(writer: LogWriter, context: IngestContext, candidates: readonly Candidate[]): Judged {
  const judged = judgeOnce(writer, context, candidates);
  const { accepted } = judged;
  // A floating intention may have got its voucher before a switch, which can cover the link between them.
  const mayBeUnlinked = (writer.coverage?.count ?? 0) > 0 && accepted.values().some(({ floats }) => floats);
  if (!mayBeUnlinked && areVouchedFor(accepted)) return judged;
  // A newcomer's intentions depend on its admission without citing it, which `markUnsigned` would miss.
  if (context.newcomers !== undefined)
    return settle(writer, { ...context, newcomers: undefined }, candidates);
  markUnsigned(writer, accepted);
  return judgeOnce(writer, context, candidates);
}

function areVouchedFor(accepted: ReadonlyMap<string, Candidate>): boolean {
  // The members of a group share one array.
  let found: IntentionId | undefined;
  for (const { authentication } of accepted.values()) {
    if (authentication.kind === "signature" || authentication.id === found) continue;
    if (!accepted.has(bytesKey(authentication.id))) return false;
    found = authentication.id;
  }
  return true;
}

/**
 * Marks the intentions that cannot be witnessed because they have no signature and no voucher that can be
 * witnessed. Intentions that cite a marked one cannot be witnessed either, so they cannot vouch. The time is
 * linear in the number of citations.
 */
function markUnsigned(writer: LogWriter, accepted: ReadonlyMap<string, Candidate>): void {
  const citing = new Map<string, Candidate[]>();
  const voucherCount = new Map<Candidate, number>();
  const previous = ({ intention, prevKey }: Candidate) =>
    vouchesForPrev(intention) ? accepted.get(prevKey) : undefined;
  const addVouchers = (candidate: Candidate | undefined, change: 1 | -1) => {
    if (candidate !== undefined) voucherCount.set(candidate, (voucherCount.get(candidate) ?? 0) + change);
  };
  for (const candidate of accepted.values()) {
    addVouchers(previous(candidate), 1);
    for (const parent of neededBy(writer, candidate.intention)) {
      const known = citing.get(bytesKey(parent));
      if (known === undefined) citing.set(bytesKey(parent), [candidate]);
      else known.push(candidate);
    }
  }
  const gone = new Set<Candidate>();
  // Iterating over a set includes what is added on the way.
  const take = (candidate: Candidate | undefined) => {
    if (candidate === undefined || gone.has(candidate) || (voucherCount.get(candidate) ?? 0) > 0) return;
    if (useSpareSignature(candidate)) return;
    candidate.unsigned = true;
    gone.add(candidate);
  };
  for (const candidate of accepted.values()) take(candidate);
  for (const candidate of gone) {
    addVouchers(previous(candidate), -1);
    take(previous(candidate));
    for (const child of citing.get(bytesKey(candidate.intention.id)) ?? []) gone.add(child);
  }
}

/** Returns whether the intention has a valid signature of its own. */
function useSpareSignature(candidate: Candidate): boolean {
  const { authentication, intention, spare } = candidate;
  if (authentication.kind === "signature") return true;
  if (spare === undefined || !verifyIntention(intention.author, intention.hash, spare)) return false;
  candidate.authentication = { kind: "signature", signature: spare };
  return true;
}

function judgeOnce(writer: LogWriter, context: IngestContext, candidates: readonly Candidate[]): Judged {
  const judged: Judged = { accepted: new Map(), held: new Map(), heldIds: new Set(), rejected: new Map() };
  const admitted = new Admitted(context.newcomers);
  for (const candidate of candidates) {
    const { key } = candidate;
    const hold = holdOf(writer, context, candidate, { accepted: judged.accepted, admitted });
    if (hold !== undefined) {
      judged.held.set(candidate, hold);
      judged.heldIds.add(key);
      continue;
    }
    const fault =
      chainFault(writer, candidate, judged.accepted) ?? numberFault(writer, candidate, judged.accepted);
    if (fault !== undefined) {
      judged.rejected.set(candidate, fault);
      continue;
    }
    judged.accepted.set(key, candidate);
    admitted.note(candidate.intention);
  }
  return judged;
}

function holdOf(
  writer: LogWriter,
  context: IngestContext,
  candidate: Candidate,
  { accepted, admitted }: { accepted: ReadonlyMap<string, Candidate>; admitted: Admitted },
): Hold | undefined {
  const { intention } = candidate;
  if (isFuture(intention, context.nowMs) && !wasHereBefore(context, intention)) {
    return { reason: "future", parents: [] };
  }
  // This comes first, so that a non-member cannot make this node fetch anything.
  if (!isWriter(context, candidate) && !admitted.has(intention.author))
    return { reason: "not-a-member", parents: [] };
  const followsAccepted = writer.coverage === undefined && accepted.has(candidate.prevKey);
  const cited = followsAccepted ? intention.condition : neededBy(writer, intention);
  const parents = cited.filter((id) => !accepted.has(bytesKey(id)) && !writer.table("index").has(id));
  if (parents.length > 0) return { reason: "parent-missing", parents };
  return candidate.unsigned ? { reason: "unsigned", parents: [] } : undefined;
}

function wasHereBefore({ self, citedByOwn }: IngestContext, { author, id }: Intention): boolean {
  return (self !== undefined && equalBytes(author, self)) || citedByOwn?.has(bytesKey(id)) === true;
}

/** Looks up each author once per step, since memberships do not change within a step. */
function isWriter(
  { roles, writers, isInRoot = false }: IngestContext,
  { intention: { author }, authorKey: key }: Candidate,
): boolean {
  let known = writers.get(key);
  if (known === undefined) {
    known = mayBeWitnessed(roles, author, { isInRoot });
    writers.set(key, known);
  }
  return known;
}

/** Checks an intention's position in its author's chain. Its parents are known. */
function chainFault(
  writer: LogWriter,
  { intention, prevKey }: Candidate,
  accepted: ReadonlyMap<string, Candidate>,
): RejectReason | undefined {
  const { author, seq, storePrev } = intention;
  if (prevKey === COVERED_PREV) return undefined;
  const tipSeq = writer.tipSeq(author, storePrev);
  if (tipSeq !== undefined) return seq === tipSeq + 1 ? undefined : "wrong-seq";
  const prev = accepted.get(prevKey)?.intention ?? writer.intention(storePrev);
  if (!isGenesis(prev) && !equalBytes(prev.author, author)) return "prev-of-another";
  return seq === prev.seq + 1 ? undefined : "wrong-seq";
}

/** A citation must have the true author and number. Otherwise it would count as missing once its write is covered. */
function numberFault(
  writer: LogWriter,
  { intention }: Candidate,
  accepted: ReadonlyMap<string, Candidate>,
): RejectReason | undefined {
  const { coverage } = writer;
  if (coverage === undefined) return undefined;
  const isTrue = (tip: Tip): boolean => {
    if (coverage.covers(tip)) return true;
    const cited = accepted.get(bytesKey(tip.id))?.intention ?? writer.intention(tip.id);
    return cited.seq === tip.seq && equalBytes(cited.author, tip.author);
  };
  return citationsOf(intention).every(isTrue) ? undefined : "wrong-citation";
}

function distinct(ids: readonly IntentionId[]): IntentionId[] {
  return [...new Map(ids.map((id) => [bytesKey(id), id])).values()];
}
