import { MemoryReplica } from "@lattice/testkit";
import { rows, rowsV1, type RowsClient } from "../src/index.ts";

export type Replica = MemoryReplica<RowsClient>;
export type Draft = Partial<Omit<rowsV1.Change, "fields" | "sets">> & {
  readonly fields?: object | string;
  readonly sets?: Partial<rowsV1.SetChange>[];
};

export const { INSERT, UPSERT, DELETE, RESTORE } = rowsV1.Change_Kind;

export function replica(author: string): Replica {
  return new MemoryReplica(rows, { author });
}

/** Two members who both have the row "a" of the table "t". */
export async function pair(fields: object = {}): Promise<[ann: Replica, ben: Replica]> {
  const ann = replica("ann");
  const ben = replica("ben");
  await write(ann, { kind: INSERT, fields });
  ben.pull(ann);
  return [ann, ben];
}

export function sync(a: Replica, b: Replica): void {
  a.pull(b);
  b.pull(a);
}

/** By default, a change updates the row "a" of the table "t". */
export function changeOf({ fields = "", ...rest }: Draft): rowsV1.Change {
  const json = typeof fields === "string" ? fields : JSON.stringify(fields);
  return rowsV1.Change.create({ table: "t", id: "a", ...rest, fields: json });
}

/** Returns the changes that take the write back. */
export async function write(on: Replica, ...drafts: Draft[]): Promise<rowsV1.Change[]> {
  return (await on.methods.write({ changes: drafts.map(changeOf) })).undo;
}

/** Reads the first step of a stream. */
export async function firstStep(
  on: Replica,
  request: Parameters<Replica["methods"]["follow"]>[0],
): Promise<rowsV1.FollowEvent[]> {
  const events: rowsV1.FollowEvent[] = [];
  for await (const event of on.methods.follow(request))
    if (events.push(event) && event.position.length > 0) break;
  return events;
}

export async function select(on: Replica, query: Partial<rowsV1.Query> = {}): Promise<rowsV1.Row[]> {
  const events = await firstStep(on, { queries: [{ table: "t", ...query }] });
  return events.flatMap(({ results }) => results.flatMap((result) => result.rows));
}

export async function rowOf(on: Replica, id = "a"): Promise<rowsV1.Row | undefined> {
  return (await select(on, { where: JSON.stringify({ id }) }))[0];
}

export async function fieldsOf(on: Replica, id = "a"): Promise<unknown> {
  const row = await rowOf(on, id);
  return row && JSON.parse(row.fields);
}

export function fileNamed(name: string, byte: number): rowsV1.FileField {
  return { field: "image", size: 3n, hash: new Uint8Array(32).fill(byte), name, type: "image/png" };
}
