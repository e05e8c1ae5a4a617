/**
 * Reads and writes marks as rows of the private table `$read`.
 *
 * A *scope* is one table of one team, together with the field that groups its rows. Each mark has a row with the fields
 * `scope`, `group` and the set `at`. With a set, two devices that write at once both keep their progress. The field
 * `birthsOnlyMs` is the time of the last write by release 0.6, which does not know that field.
 */
import { Handle, type Device, type StoreHandle } from "@lattice/handle";
import { LatticeError, sha256, toHex, utf8 } from "@lattice/model";
import { joinClocks, rowsV1, type Clocks, type RowsClient } from "@lattice/rows/client";
import { withCalls } from "../account/device-calls.ts";
import { MARK_PAUSE_MS_MAX, MOVED_UNREAD_COUNT_MAX } from "../limits.ts";
import { storeClosed } from "../reading/store-closed.ts";
import { rowsService } from "../rows-service.ts";
import { MARKS_TABLE } from "../schema/table-schema.ts";
import { clocksIn, elementsOf, MOVED_UNREAD } from "./marks.ts";

type PrivateStore = StoreHandle<RowsClient>;

class StoredMarks {
  readonly elementsByGroup = new Map<string, unknown>();
  readonly birthsOnlyMsByGroup = new Map<string, number>();
  /** The groups whose rows only release 0.6 has written. */
  readonly undatedGroups = new Set<string>();
  /** The time of the latest write to any of them. */
  writtenMs = 0;
}

/** Scopes and ids are hashes, because each write repeats its ids, and an account has little room on its keeper. */
const NAME_BYTES = 8;
/** A write has a limited size, and a person may have read thousands of groups. */
const MARKS_PER_WRITE = 100;
const REFUSALS: ReadonlySet<string> = new Set(["invalid-argument", "too-large"]);

export function hashedName(...parts: readonly string[]): string {
  return toHex(sha256(utf8(JSON.stringify(parts))).subarray(0, NAME_BYTES));
}

/** The store is opened for each use, because the device may have moved to another account. */
export async function withPrivateStore(
  device: Device,
  use: (store: PrivateStore) => Promise<void>,
): Promise<void> {
  await withCalls(device, async (calls, share) => {
    const opened = await calls.request("openAccount", rowsService.type);
    if (!opened)
      throw new LatticeError(
        "failed-precondition",
        "unread rows need an account, and this device has none yet: call app.account.save()",
      );
    const store = new Handle(share.another(rowsService), opened[1], rowsService);
    try {
      await use(store);
    } finally {
      await store.close();
    }
  });
}

/** Yields all marks of the scope, and then those that change. It ends if too much has changed to report. */
export async function* followMarks(
  { client }: PrivateStore,
  scope: string,
  signal: AbortSignal,
): AsyncIterable<StoredMarks> {
  const query = rowsV1.Query.create({ table: MARKS_TABLE, where: JSON.stringify({ scope }) });
  let step = new StoredMarks();
  for await (const event of client.follow({ tables: [MARKS_TABLE], queries: [query] }, { signal })) {
    if (event.isGap) return;
    for (const row of [...event.results, ...event.changes].flatMap(({ rows }) => rows)) {
      const fields = JSON.parse(row.fields || "{}") as Record<string, unknown>;
      if (fields["scope"] !== scope) continue;
      const group = String(fields["group"]);
      const { at, birthsOnlyMs } = fields;
      step.elementsByGroup.set(group, at);
      step.birthsOnlyMsByGroup.set(group, Number(birthsOnlyMs ?? row.updatedMs));
      if (birthsOnlyMs === undefined) step.undatedGroups.add(group);
      step.writtenMs = Math.max(step.writtenMs, row.updatedMs);
    }
    if (event.position.length === 0) continue;
    yield step;
    step = new StoredMarks();
  }
  throw storeClosed();
}

/** Writes the clocks that are beyond the stored ones, and removes those that they replace. */
export async function writeMarks(
  store: PrivateStore,
  scope: string,
  marks: ReadonlyMap<string, Clocks>,
): Promise<void> {
  const stored = await readMarks(store, scope);
  const changes = [...marks].flatMap(([group, clocks]) => {
    const elements = stored.elementsByGroup.get(group);
    const had = elementsOf(clocksIn(elements));
    const joined = joinClocks(clocksIn(elements), clocks);
    const wanted = elementsOf(group === MOVED_UNREAD ? latestMoves(joined) : joined);
    const add = wanted.filter((element) => !had.includes(element));
    if (add.length === 0) return [];

    const isReplaced = (element: unknown) =>
      clocksIn([element]).size > 0 && !wanted.includes(element as string);
    const remove: unknown[] = Array.isArray(elements) ? elements.filter(isReplaced) : [];
    return rowsV1.Change.create({
      kind: rowsV1.Change_Kind.UPSERT,
      table: MARKS_TABLE,
      id: hashedName(scope, group),
      defaults: JSON.stringify({ scope, group, birthsOnlyMs: 0 }),
      // This write replaces the row's time.
      ...(stored.undatedGroups.has(group) && {
        fields: JSON.stringify({ birthsOnlyMs: stored.birthsOnlyMsByGroup.get(group) }),
      }),
      sets: [{ field: "at", add: add.map(toJson), remove: remove.map(toJson) }],
    });
  });
  for (let at = 0; at < changes.length; at += MARKS_PER_WRITE)
    await writeThoseThatFit(store, changes.slice(at, at + MARKS_PER_WRITE));
}

function latestMoves(clocks: Clocks): Clocks {
  const sorted = [...clocks].sort(([keyA, a], [keyB, b]) => Number(b - a) || (keyA < keyB ? -1 : 1));
  return new Map(sorted.slice(0, MOVED_UNREAD_COUNT_MAX));
}

/** A mark that is too large for a row would be refused for ever. It is given up, so that it holds back no other. */
async function writeThoseThatFit(store: PrivateStore, changes: rowsV1.Change[]): Promise<void> {
  try {
    await store.client.write({ changes });
  } catch (caught) {
    const { code, message } = LatticeError.from(caught);
    if (!REFUSALS.has(code)) throw caught;
    // oxlint-disable-next-line no-console -- No call waits for this write.
    if (changes.length === 1) console.warn(`Lattice: a mark of read rows cannot be saved: ${message}`);
    else for (const change of changes) await writeThoseThatFit(store, [change]);
  }
}

/**
 * A keeper holds each write for one to two months, and a full account could not record a new team or device. So all
 * devices together write less often as it fills: once in 6 minutes at 50 %, in 80 minutes at 70 %, and in 10 hours at 90 %.
 */
export async function isWriteDue(store: PrivateStore, scope: string): Promise<boolean> {
  const shares = (await store.keepers()).map(({ quota }) => (quota ? quota.usedBytes / quota.quotaBytes : 0));
  const pauseMs = MARK_PAUSE_MS_MAX * Math.min(1, Math.max(0, ...shares)) ** 8;
  const { writtenMs } = await readMarks(store, scope);
  // Another device's clock may be ahead.
  const isTooSoon = Math.abs(Date.now() - writtenMs) < pauseMs;
  return !isTooSoon;
}

/** Whether the account has a keeper or another device, even if none is reachable. */
export async function hasPeers(store: PrivateStore): Promise<boolean> {
  const [keepers, members] = await Promise.all([store.keepers(), store.members()]);
  return keepers.length > 0 || members.some(({ isMe, role }) => !isMe && role !== undefined);
}

async function readMarks(store: PrivateStore, scope: string): Promise<StoredMarks> {
  // Leaving the loop ends the stream. A gap before the first step only leaves some replaced clocks in their sets.
  for await (const stored of followMarks(store, scope, new AbortController().signal)) return stored;
  return new StoredMarks();
}

function toJson(value: unknown): string {
  return JSON.stringify(value);
}
