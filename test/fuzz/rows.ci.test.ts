/** Fuzzes the ops and the requests of `core:rows`, which carry JSON, cursors and Yjs updates. */
import fc from "fast-check";
import { expect, it } from "vitest";
import { MemoryReplica } from "../../packages/proof/testkit/src/index.ts";
import { fuzzRuns, mutateBytes } from "../../packages/proof/testkit/src/mutate-bytes.ts";
import { rows, rowsV1, type RowsClient } from "../../packages/types/rows/src/index.ts";
import { newDoc, updateOf } from "../../packages/types/yjs/test/replicas.ts";
import { outcomeLater } from "./outcome.ts";

type Replica = MemoryReplica<RowsClient>;

/** Errors that a request may cause. */
const CODES = [
  "invalid-argument",
  "too-large",
  "not-found",
  "already-exists",
  "conflict",
  "failed-precondition",
  "unimplemented",
] as const;

const at = { table: "t", id: "a" };
const fields = '{"n":-1.5e3,"text":"é\\n","deep":{"a":[null,true]}}';
const files = [{ field: "image", size: 1n, hash: new Uint8Array(32), name: "a.png" }];
const sets = [{ field: "labels", add: ['"bug"', "2"] }];
const update = updateOf(newDoc(), (text) => text.insert(0, "Hello"));
const query = {
  table: "t",
  where: '{"n":{"lt":5},"labels":{"has":2},"id":{"in":["a","b"]}}',
  orderBy: ["-text", "$created"],
};

const sample: Replica = new MemoryReplica(rows, { author: "ann" });
await sample.methods.write({
  changes: ["a", "b"].map((id) => ({ ...at, id, kind: rowsV1.Change_Kind.INSERT, fields, files, sets })),
});
await sample.methods.pushText({ ...at, field: "body", update });
const { next: cursor } = await sample.methods.list({ ...query, limit: 1 });

const REQUESTS: Readonly<Record<string, object>> = {
  list: { ...query, cursor },
  count: { ...query, defaults: fields },
  conflicts: { table: "t", cursor },
  update: { ...at, fields: '{"body":"Hi","labels":[1],"n":2}', unset: ["deep"] },
  load: { table: "t", rows: ['{"id":"c","$created":"2026-01-01T00:00:00Z","n":1}'] },
  write: { changes: [{ ...at, fields: '{"n":1}', sets, expected: { fields, files }, references: [at] }] },
  pushText: { ...at, field: "other", update },
};

function copyOfSample(): Replica {
  const replica = new MemoryReplica(rows, { author: "ben" });
  replica.pull(sample);
  return replica;
}

/** Undefined if the bytes are malformed, so that no store type would get them. */
function parsed(message: { fromBinary(bytes: Uint8Array): object }, bytes: Uint8Array): object | undefined {
  try {
    return message.fromBinary(bytes);
  } catch {
    return undefined;
  }
}

async function expectReadable(replica: Replica): Promise<void> {
  for (const { name: table, count } of (await replica.methods.tables({})).tables) {
    const page = await replica.methods.list({ table });
    expect(page.rows.map((row) => typeof JSON.parse(row.fields))).toEqual(Array(count).fill("object"));
  }
}

it("any op is rejected or leaves rows that can be read", async () => {
  await fc.assert(
    fc.asyncProperty(mutateBytes(sample.log.map(({ bytes }) => bytes)), async (bytes) => {
      const replica = copyOfSample();
      replica.submit(parsed(rows.payload, bytes) ?? {});
      await expectReadable(replica);
    }),
    fuzzRuns(200),
  );
});

it("any request is answered or refused, and writes no op that is rejected", async () => {
  const requests = Object.entries(REQUESTS).map(([name, request]) => {
    const { I: message } = rows.methods.get(name)!.info;
    return mutateBytes([message.toBinary(message.create(request))]).map((bytes) => ({
      name,
      request: parsed(message, bytes) ?? {},
    }));
  });
  await fc.assert(
    fc.asyncProperty(fc.oneof(...requests), async ({ name, request }) => {
      const replica = copyOfSample();
      await outcomeLater(CODES, async () => await replica.methods[name as "list"](request));
      expect([...replica.refused.values()]).toEqual([]);
      await expectReadable(replica);
    }),
    fuzzRuns(300),
  );
});
