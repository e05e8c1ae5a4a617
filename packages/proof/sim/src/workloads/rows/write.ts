/** Makes random writes to rows, and checks that each op changes what was asked and nothing else. */
import { utf8, type Intention } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { rows, rowsV1 } from "@lattice/rows";
import type { Prng } from "../../prng.ts";
import { Violation } from "../../violation.ts";
import { appPayload } from "../app-payload.ts";
import { methodsOf } from "../workload.ts";
import { LABELS, RELATIONS, STATUSES, TWINS } from "./tables.ts";
import { treeChanges } from "./tree-changes.ts";

const { Change, Change_Kind: Kind } = rowsV1;
const ROW_COUNT = 4;

export async function write(store: Store, random: Prng): Promise<readonly Uint8Array[]> {
  const methods = methodsOf(store, rows);
  const word = `<${random.uint32().toString(36)}>`;
  const from = store.log.head.wseq + 1;
  if (random.chance(0.12)) {
    await methods.pushText({
      table: "issues",
      id: anyId(random),
      field: "body",
      update: textUpdate(random, word),
    });
    return written(store, from, word).map(({ hash }) => hash);
  }
  if (random.chance(0.06)) return await insertMany(store, random, word);
  const changes = random.chance(0.2) ? twinChanges(random, word) : [issueChange(random, word)];
  const mayUndo = changes.length === 1;
  if (random.chance(0.6)) changes.push(...treeChanges(store, random, word));
  // After pruning, a row without values can count as erased, which must not fail the other changes.
  for (const change of changes) if (change.kind === Kind.RESTORE) change.expected = { fields: "", files: [] };
  // The reply names no intention, so the write marks itself.
  const mark = Change.create({ kind: Kind.INSERT, table: "marks", id: word });
  const { undo } = await methods.write({ changes: [...changes, mark], relations: RELATIONS });
  const intentions = written(store, from, word);
  for (const intention of intentions)
    assertAsAsked(appPayload(store, intention, rowsV1.RowsOp)!, changes, word);
  if (mayUndo && random.chance(0.1)) await methods.write({ changes: undo, relations: RELATIONS });
  return intentions.map(({ hash }) => hash);
}

/** The usual id may be new, deleted or taken, and others may insert it at the same time. */
async function insertMany(store: Store, random: Prng, word: string): Promise<readonly Uint8Array[]> {
  const from = store.log.head.wseq + 1;
  const table = "issues";
  const ids = random.chance(0.5) ? [word] : [word, anyId(random)];
  const issues = ids.map(() => ({ title: word, status: random.pick([undefined, ...STATUSES]) }));
  const columns = (["title", "status"] as const).map((field) => ({
    field,
    values: issues.map((issue) => JSON.stringify(issue[field])).join("\n"),
  }));
  await methodsOf(store, rows).insertMany({ table, ids, columns });

  const changes = ids.map((id, at) => Change.create({ table, id, fields: JSON.stringify(issues[at]) }));
  const intentions = written(store, from, word);
  for (const intention of intentions)
    assertAsAsked(appPayload(store, intention, rowsV1.RowsOp)!, changes, word);
  return intentions.map(({ hash }) => hash);
}

function issueChange(random: Prng, word: string): rowsV1.Change {
  const row = { table: "issues", id: anyId(random) };
  const kind = random.below(20);
  if (kind < 3) return Change.create({ ...row, kind: Kind.DELETE });
  if (kind < 5) return Change.create({ ...row, kind: Kind.RESTORE });
  if (kind < 6) return Change.create({ ...row, unset: [random.pick(["title", "rank", "labels"])] });
  if (kind < 10) {
    const set = {
      field: "labels",
      [random.pick(["add", "add", "remove"])]: [JSON.stringify(random.pick(LABELS))],
    };
    return Change.create({ ...row, sets: [set] });
  }
  const values = Object.entries({
    title: word,
    status: random.pick(STATUSES),
    rank: random.pick([null, "high", -1, 0, 1.5, 2, 10]),
  });
  const fields = JSON.stringify(Object.fromEntries(values.filter(() => random.chance(0.5))));
  return Change.create({ ...row, kind: kind < 13 ? Kind.UPDATE : Kind.UPSERT, fields });
}

/** The same change in two tables, so a reader of half a write sees them differ. */
function twinChanges(random: Prng, word: string): rowsV1.Change[] {
  const id = anyId(random);
  const kind = random.pick([Kind.UPSERT, Kind.UPSERT, Kind.UPSERT, Kind.DELETE, Kind.RESTORE]);
  const fields = kind === Kind.UPSERT ? JSON.stringify({ [random.pick(["a", "b"])]: word }) : "";
  return TWINS.map((table) => Change.create({ kind, table, id, fields }));
}

function anyId(random: Prng): string {
  return `row ${random.below(ROW_COUNT)}`;
}

/** A Yjs update in which a new client inserts the word into the `Y.Text` "text". */
function textUpdate(random: Prng, word: string): Uint8Array {
  const client = [...random.bytes(3).map((byte) => byte | 0x80), random.between(1, 127)];
  const stringItem = 4;
  const inRoot = 1;
  return Uint8Array.of(
    1,
    1,
    ...client,
    0,
    stringItem,
    inRoot,
    4,
    ...utf8("text"),
    word.length,
    ...utf8(word),
    0,
  );
}

/** Returns the first intention with the word; a later one may take it back. It is gone if the log was damaged. */
function written(store: Store, from: number, word: string): Intention[] {
  return [...store.log.records({ from })]
    .map(({ intention }) => intention)
    .filter(({ body }) => Buffer.from(body).includes(word))
    .slice(0, 1);
}

/** Only an insertion may touch other fields, to clear those of a deleted row. So an edit beside a deletion finds the row whole. */
function assertAsAsked(op: rowsV1.RowsOp, changes: readonly rowsV1.Change[], word: string): void {
  for (const { table, id, fields, unset, sets } of changes) {
    const row = op.rows.find((each) => each.table === table && each.id === id);
    const values = JSON.parse(fields || "{}") as Record<string, unknown>;
    const asked = [...Object.keys(values), ...unset, ...sets.map(({ field }) => field)];
    if (table === "folders") asked.push("~seen");
    const extra =
      row?.birth === undefined ? row?.cells.find(({ field }) => !asked.includes(field)) : undefined;
    if (extra !== undefined)
      throw new Violation("rows", `a write to ${table}/${id} also changes "${extra.field}"`);
    if (fields.includes(word) && row?.cells.some(({ value }) => value.includes(word)) !== true)
      throw new Violation("rows", `a confirmed write to ${table}/${id} lacks its value`);
  }
}
