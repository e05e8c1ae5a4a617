/**
 * Yields the rows of a new snapshot, table by table (pruning.md §3). Core.
 *
 * It takes long, so it also yields undefined wherever other work may run. It keeps no range scan open meanwhile.
 */
import { bytesKey, concatBytes, encodeFileRef, type IntentionId, type PubKey } from "@lattice/model";
import type { Row, Storage } from "@lattice/storage";
import type { StateReader, StoreType } from "@lattice/store";
import { authorKey } from "../base/author-key.ts";
import { StepBudget } from "../base/step-budget.ts";
import { appTable, FILES_PART, SEEN_TABLE, SPANS_PART, SYSTEM_OPS_TABLE } from "../base/tables.ts";
import type { Tip } from "../base/tips.ts";
import { encodeSpan } from "../log/coverage.ts";
import type { WitnessLog } from "../log/log.ts";
import { encodeSeen, findWrite } from "../state/cited-seeing.ts";
import { inSteps, readInSteps } from "./in-steps.ts";
import { SpanBuilder } from "./span-builder.ts";

const SPANS_PER_ROW = 512;
const STEP_COUNT = 256;

export type SnapshotRow = readonly [table: string, ...Row];
type Steps<T> = Generator<T | undefined, void>;

export interface SnapshotContent {
  readonly log: WitnessLog;
  /** The snapshot covers the log up to here. */
  readonly lastWseq: number;
  /** Has the store type's part up to `lastWseq`, judged with all system ops of the log. Nothing else writes to it. */
  readonly state: Pick<Storage, "table">;
  readonly type: StoreType;
  readonly spansMax: number;
  /** For an encrypted store: the present time, and the encoded references to the files in its present state. */
  readonly files?: readonly Uint8Array[] | undefined;
}

export function* snapshotRows(content: SnapshotContent): Steps<SnapshotRow> {
  const { log, lastWseq, state, type } = content;
  yield* spanRows(content);
  const isCovered = (id: Uint8Array): boolean => (log.wseqOf(id as IntentionId) ?? 0) <= lastWseq;
  for (const row of inSteps(state.table(SYSTEM_OPS_TABLE)))
    yield row && isCovered(row[0]) ? [SYSTEM_OPS_TABLE, ...row] : undefined;
  const read: StateReader = { table: (name) => state.table(appTable(name)) };
  if (content.files !== undefined) yield* fileRows(content, readInSteps(read));
  if (type.tracksSeen === true) yield* seenRows(content, readInSteps(read));
  for (const table of type.tables) {
    for (const row of inSteps(state.table(appTable(table)))) {
      if (row === undefined) yield;
      else if (type.isObsolete?.({ table, key: row[0], value: row[1] }, read) !== true)
        yield [appTable(table), ...row];
    }
  }
}

function* fileRows({ files, type }: SnapshotContent, read: StateReader): Steps<SnapshotRow> {
  const listed = new Map(files!.map((file) => [bytesKey(file), file]));
  let count = 0;
  for (const file of type.files?.inState(read) ?? []) {
    if (++count % STEP_COUNT === 0) yield;
    listed.set(bytesKey(encodeFileRef(file)), encodeFileRef(file));
  }
  // The order of the state would tell keepers that of the keys.
  for (const name of [...listed.keys()].sort()) yield [FILES_PART, listed.get(name)!, new Uint8Array(0)];
}

function* spanRows(content: SnapshotContent): Steps<SnapshotRow> {
  const { log, lastWseq, spansMax } = content;
  const builders = new Map<string, SpanBuilder>();
  for (const { author } of log.tips()) {
    if (builders.has(authorKey(author))) continue;
    const spared = log.tipsOf(author).length > 1 ? yield* uncoveredForks(content, author) : [];
    builders.set(
      authorKey(author),
      new SpanBuilder({ spans: log.coverage!.spans(author), countMax: spansMax, spared }),
    );
  }
  for (let wseq = 2; wseq <= lastWseq; yield) {
    for (const budget = new StepBudget(); wseq <= lastWseq && !budget.isSpent; wseq++) {
      const { intention } = log.at(wseq);
      builders.get(authorKey(intention.author))!.add(intention);
      budget.spendOnRow(intention.body.length);
    }
  }
  for (const builder of builders.values()) {
    const spans = builder.finish();
    for (let at = 0; at < spans.length; at += SPANS_PER_ROW)
      yield [
        SPANS_PART,
        spans[0]!.last.author,
        concatBytes(...spans.slice(at, at + SPANS_PER_ROW).map(encodeSpan)),
      ];
    yield;
  }
}

/** The author's writes that stay in the log although a covered one has a sequence number as high. */
function* uncoveredForks({ log, lastWseq }: SnapshotContent, author: PubKey): Generator<undefined, Tip[]> {
  const spared: Tip[] = [];
  let topSeq = log.coverage!.topSeq(author);
  let before = { seq: Number.MAX_SAFE_INTEGER, wseq: 0 };
  /** Rows with the sequence number of `before`. A covered one may still follow. */
  let level: number[] = [];
  for (let hasMore = true; hasMore; yield) {
    const rows = Iterator.from(log.chainBackwards(author, { firstSeq: 1, before }))
      .take(STEP_COUNT)
      .toArray();
    hasMore = rows.length > 0;
    for (const row of rows) {
      if (row.seq !== before.seq) level = [];
      if (row.wseq <= lastWseq) topSeq = Math.max(topSeq, row.seq);
      else level.push(row.wseq);
      for (const wseq of row.seq <= topSeq ? level.splice(0) : []) {
        const { seq, id } = log.at(wseq).intention;
        spared.push({ author, seq, id });
      }
      before = row;
    }
  }
  return spared;
}

function* seenRows({ log, lastWseq, state, type }: SnapshotContent, read: StateReader): Steps<SnapshotRow> {
  const named = new Set<string>();
  let count = 0;
  for (const id of type.idsInState!(read)) {
    if (++count % STEP_COUNT === 0) yield;
    if (named.has(bytesKey(id))) continue;
    named.add(bytesKey(id));
    const write = findWrite(id, log, state.table(SEEN_TABLE));
    // A row may name a write that its author had not seen, and that is still to come.
    if (write !== undefined && write.seq > 0 && (log.wseqOf(write.id) ?? 0) <= lastWseq)
      yield [SEEN_TABLE, id.slice(), encodeSeen(write)];
  }
}
