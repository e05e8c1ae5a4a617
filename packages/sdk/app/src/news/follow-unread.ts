/**
 * Keeps the value of `table.unread` current.
 *
 *     account ──▶ marks ──▶ the request ──▶ node ──▶ unread rows ──▶ the value
 *                   └──────────── later marks ───────────┘
 *
 * The node gets the marks once, and sends the rows beyond them. Later marks are applied here, so `markRead` costs no
 * request, and the node does not scan the table again.
 */
import type { Device } from "@lattice/handle";
import { fromHex } from "@lattice/model";
import { decodeClocks, encodeClocks, type Json, type rowsV1 } from "@lattice/rows/client";
import { liveOf } from "@lattice/store/live";
import { requestFieldsOf } from "../reading/selection.ts";
import { storeClosed } from "../reading/store-closed.ts";
import { acceptedValuesOf } from "../schema/accepted-values.ts";
import type { TeamParts } from "../team-parts.ts";
import { hashedName } from "./mark-rows.ts";
import { ALL_GROUPS, MOVED_UNREAD, type Marks, type NewRow } from "./marks.ts";
import type { NewsSource } from "./news-source.ts";
import type { UnreadRows } from "./news-types.ts";
import { ReadMarks } from "./read-marks.ts";
import { UnreadSet } from "./unread-set.ts";

interface UnreadSource extends NewsSource {
  /** The stored name of the field that groups the rows, or empty. */
  readonly by: string;
  readonly device: Device;
}

type Show = (value: UnreadRows) => void;

/** Marks outlive the live value, because they may be unwritten when it is released. */
const marksByTeam = new WeakMap<TeamParts, Map<string, ReadMarks>>();

/** Shows values until the signal aborts. It returns if either stream must start again. */
export async function followUnread(source: UnreadSource, show: Show, outer: AbortSignal): Promise<void> {
  await source.parts.opened;
  await liveOf(source.parts.members).ready();
  if (outer.aborted) return;

  const over = new AbortController();
  const signal = AbortSignal.any([outer, over.signal]);
  const readMarks = readMarksOf(source);
  const loaded = Promise.withResolvers<void>();
  const rows = loaded.promise.then(() => followRows(source, { readMarks, show, signal }));
  await Promise.race([readMarks.follow(loaded.resolve, signal), rows]).finally(() => over.abort());
}

function readMarksOf({ schema, by, parts, device }: UnreadSource): ReadMarks {
  const scope = hashedName(parts.store.id, schema.lastingName ?? schema.storedName, by);
  const byScope = marksByTeam.get(parts) ?? new Map<string, ReadMarks>();
  marksByTeam.set(parts, byScope);
  if (!byScope.has(scope)) byScope.set(scope, new ReadMarks(scope, parts, device));
  return byScope.get(scope)!;
}

async function followRows(
  source: UnreadSource,
  { readMarks, show, signal }: { readMarks: ReadMarks; show: Show; signal: AbortSignal },
): Promise<void> {
  const { marks, listeners } = readMarks;
  let unread = new UnreadSet(marks);
  const showValue = (): void => show(unread.value((group, clocks) => readMarks.mark(group, clocks)));
  const onMarks = (groups: readonly string[]): void => {
    for (const group of groups) unread.removeRead(group);
    if (unread.hasChanged) showValue();
  };

  /** The events of the step that is arriving. A mark must not count from half a step, or it could pass unseen rows. */
  let step: rowsV1.UnreadEvent[] = [];
  const events = source.group.options.client.followUnread(requestOf(source, marks), { signal });
  listeners.add(onMarks);
  try {
    for await (const event of events) {
      if (event.isGap || signal.aborted) return;
      // `isFirst` can come again, because the client restarts a broken stream by itself.
      if (event.isFirst) step = [];
      step.push(event);
      if (event.more) continue;

      const { isFirst } = step[0]!;
      if (isFirst) unread = new UnreadSet(marks);
      const problems = new Map<string, string>();
      for (const { rows, gone } of step.splice(0)) {
        for (const id of gone) unread.remove(id);
        for (const row of rows) {
          const problem = problemOf(source, row);
          if (problem === undefined) unread.put(row.id, newRowOf(row));
          else problems.set(row.id, problem);
        }
      }
      for (const id of problems.keys()) unread.remove(id);
      source.group.queries.get(source.schema.storedName)!.noteInvalid(problems);
      if (isFirst || unread.hasChanged) showValue();
    }
    throw storeClosed();
  } finally {
    listeners.delete(onMarks);
  }
}

/** Says why a row fails the schema. Lists leave such a row out, so nobody could read it. */
function problemOf({ schema }: UnreadSource, { unchecked = "[]" }: rowsV1.UnreadRow): string | undefined {
  const entries = JSON.parse(unchecked) as [field: string, value?: Json][];
  return entries.map(([field, value]) => schema.problemWith(field, value)).find((each) => each !== undefined);
}

function newRowOf({ id, group, births, stays, hasLostStays = false }: rowsV1.UnreadRow): NewRow {
  const [present, ...earlier] = stays.map((stay) => ({
    group: stay.group,
    arrival: decodeClocks(stay.clocks),
  }));
  return {
    group,
    births: decodeClocks(births),
    moves: present && { key: hashedName(id), stays: [present, ...earlier], hasLostStays },
  };
}

function requestOf({ schema, by, group, parts }: UnreadSource, marks: Marks): rowsV1.UnreadRequest {
  const { table, defaults } = requestFieldsOf(schema, { where: {}, orderBy: [by], limit: undefined });
  // The list includes former devices. A team restarts its live values when it learns of a new one.
  const ownDevices = parts.members.read().value.filter(({ person }) => person.isMe);
  return {
    table,
    by,
    withStays: true,
    defaults,
    accepted: acceptedValuesOf(schema),
    relations: schema.relations.length > 0 ? group.relations : [],
    ownDevices: ownDevices.map(({ key }) => fromHex(key)!),
    readInAll: encodeClocks(marks.of(ALL_GROUPS)),
    marks: [...marks.byGroup]
      .filter(([name]) => name !== ALL_GROUPS && name !== MOVED_UNREAD)
      .map(([name, clocks]) => ({ group: name, clocks: encodeClocks(clocks) })),
  };
}
