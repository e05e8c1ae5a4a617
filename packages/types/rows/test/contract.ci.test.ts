import { readHeads } from "@lattice/kvstore/internal";
import type { IntentionId, StoreMethod } from "@lattice/store";
import { describeStore, PHANTOM_IDS } from "@lattice/testkit";
import fc from "fast-check";
import * as Y from "yjs";
import { effort } from "../../../../test/harness/effort.ts";
import { rows, type RowsClient, type rowsV1 } from "../src/index.ts";
import { RECORD_VALUE_BYTES_MAX } from "../src/limits.ts";
import { storedName } from "../src/rules.ts";
import { readCells } from "../src/state/cells.ts";
import { BIRTH, cellKey, cellName, EXISTENCE } from "../src/state/keys.ts";
import { loadEditing } from "../src/text/load-editing.ts";
import { changeOf, DELETE, fileNamed, INSERT, RESTORE, UPSERT, type Replica } from "./replicas.ts";

await loadEditing();

const table = fc.constant("t");
const id = fc.constantFrom("a", "a", "b");
const field = fc.constantFrom("f", "f", "g");
const sometimes = <T>(arbitrary: fc.Arbitrary<T>) => fc.option(arbitrary, { nil: undefined, freq: 2 });

/** It does not fit into a record. */
const LARGE = JSON.stringify("x".repeat(RECORD_VALUE_BYTES_MAX));

/** The same names are values, sets, files and texts. */
const cell = fc.oneof(
  fc.record({ field, value: fc.constantFrom("", "1", "2", '"x"', "[1]", "null", LARGE) }),
  fc.record({ field, element: fc.constantFrom("1", '"x"'), value: fc.constantFrom("", "true") }),
  fc.record({ field, file: fc.nat(1).map((byte) => fileNamed("a", byte)) }),
);

const update = fc.nat(2).map((client) => {
  const doc = new Y.Doc();
  doc.clientID = client;
  doc.getText("text").insert(0, "x");
  return Y.encodeStateAsUpdate(doc);
});

const row = {
  table,
  id,
  isDeleted: fc.nat(4).map((n) => n === 0),
  birth: sometimes(fc.record({ generation: fc.constantFrom(0, 0, 0, 1), createdMs: sometimes(fc.nat(2)) })),
  cells: fc.uniqueArray(cell, { selector: cellName, maxLength: 3 }),
  texts: fc.array(fc.record({ field, update, snapshot: sometimes(fc.record({ cutCount: fc.nat(1) })) }), {
    maxLength: 1,
  }),
};

/** An honest author names all heads that it has seen. The others name arbitrary writes. */
const anyNamed = fc.option(fc.array(fc.nat(), { maxLength: 3 }), { nil: undefined, freq: 2 });

const ops = (picks: fc.Arbitrary<number[] | undefined>) =>
  fc
    .uniqueArray(fc.record({ ...row, named: picks }), { selector: (each) => each.id, minLength: 1 })
    .map((all) => (on: Replica, world: readonly IntentionId[]) => ({
      rows: all.map(({ named, ...each }) => {
        const pool = [...world, ...PHANTOM_IDS];
        const naming = <Part>(part: Part, name: string) => ({
          ...part,
          supersedes:
            named?.map((pick) => pool[pick % pool.length]!) ??
            readHeads(readCells(on.state), cellKey(each, name), 9).map((head) => head.id),
        });
        const cells = each.cells.map((one) => naming(one, cellName(one)));
        return { ...naming(each, EXISTENCE), birth: each.birth && naming(each.birth, BIRTH), cells };
      }),
    }));

/** Those of writers are cut. */
const ruled = ops(anyNamed).map((opOf) => (on: Replica, world: readonly IntentionId[]) => ({
  hasRules: true,
  rows: opOf(on, world).rows.map((each, at) =>
    at === 0 ? { ...each, table: storedName("t", "admins"), texts: [] } : each,
  ),
}));

const invalid = fc
  .constantFrom<Partial<rowsV1.CellWrite>>(
    { field: "$f" },
    { field: "f", value: "1e999" },
    { field: "f", element: "{}" },
  )
  .map((last) => ({
    rows: [
      { table: "t", id: "a", cells: [{ field: "g", value: "1" }] },
      { table: "t", id: "b", cells: [last] },
    ],
  }));

/** The suite expects endless streams. These end after a gap, and when a new row replaces that of a text. */
function endless(method: StoreMethod): StoreMethod {
  if (
    method.kind !== "stream" ||
    !["follow", "followRelated", "followTotals", "followUnread", "followText"].includes(method.info.localName)
  )
    return method;
  return {
    ...method,
    async *run(context, request, signal) {
      let last: object | undefined;
      try {
        for await (last of method.run(context, request, signal)) yield last;
        if ((last as rowsV1.FollowEvent | undefined)?.isGap !== true) return;
      } catch (error) {
        if (!String(error).includes("a new row has replaced")) throw error;
      }
      if (!signal.aborted) await new Promise((resolve) => signal.addEventListener("abort", resolve));
    },
  };
}

const fields = fc.constantFrom('{"f":1}', '{"f":"y","g":[2]}');
const relations = fc.constant([{ table: "t", field: "f", parent: "t" }]);
const place = { table, id, field };
const change = fc
  .record({ id, fields, kind: fc.constantFrom(INSERT, UPSERT, DELETE, RESTORE) })
  .map(changeOf);
/** The suite's stores are not encrypted, so these always fail there. The folder `circles` tests them. */
const FOR_CIRCLES = ["followAccess", "clearCircle"];
const service = {
  ...rows.service,
  methods: rows.service.methods.filter(({ localName }) => !FOR_CIRCLES.includes(localName)),
};
const methods = new Map(Array.from(rows.methods, ([name, method]) => [name, endless(method)]));
for (const name of FOR_CIRCLES) methods.delete(name);

/** Most methods need a row, which few random stores have. */
function withRow(requests: fc.Arbitrary<object>, { isDeleted = false } = {}) {
  return requests.map((request) => (on: Replica) => {
    const name = { table: "t", id: isDeleted ? "gone" : "a" };
    on.submit({ rows: [{ ...name, isDeleted }] });
    return { ...name, ...request };
  });
}

const any = withRow(fc.constant({}));

describeStore<RowsClient>(
  { ...rows, service, methods },
  {
    runs: effort(4, 16),
    ops: fc.oneof(
      { weight: 8, arbitrary: ops(anyNamed) },
      { weight: 1, arbitrary: ruled },
      { weight: 1, arbitrary: invalid },
    ),
    pruning: { ops: ops(fc.constant(undefined)) },
    requests: {
      fields: any,
      dump: any,
      download: fc.constant((on: Replica) => {
        const name = { table: "t", id: "pictured" };
        on.submit({ rows: [{ ...name, cells: [{ field: "image", file: fileNamed("a", 0) }] }] });
        return { ...name, field: "image" };
      }),
      attach: withRow(fc.constant({ field: "image", file: fileNamed("a", 1), new: true })),
      list: any,
      get: any,
      count: fc.record({
        table,
        where: fields.filter((each) => !each.includes("[")),
        defaults: fc.constant("{}"),
      }),
      insert: fc.record({ table, fields, new: fc.constant(true) }),
      update: withRow(fc.record({ fields: fc.constant('{"h":1}'), new: fc.constant(true) })),
      delete: any,
      restore: withRow(fc.constant({}), { isDeleted: true }),
      load: fc.record({ table, rows: fc.array(fields, { maxLength: 2 }), new: fc.constant(true) }),
      watch: any,
      write: fc.record({ changes: fc.array(change, { maxLength: 3 }) }),
      follow: fc.constant({ tables: ["t"], queries: [{ table: "t", orderBy: ["f"] }] }),
      writeRelated: fc.record({ changes: fc.array(change, { maxLength: 3 }), relations }),
      insertMany: fc.record({
        table,
        ids: fc.tuple(fc.uuid(), fc.uuid()),
        columns: fc.constant([{ field: "f", values: '1\n"y"' }]),
      }),
      followRelated: fc.record({ tables: fc.constant(["t"]), relations }),
      followOrphans: fc.record({ relations }),
      deleteHidden: fc.record({ relations }),
      trash: fc.record({ table }),
      countRelated: fc.record({ table, relations }),
      followTotals: fc.record({ table, relations }),
      followUnread: fc.record({ table, by: field, relations }),
      changes: fc.record({ table, follow: fc.constant(true), relations }),
      setPresence: fc.constant({ client: "tab", state: "{}" }),
      activity: fc.constant({ tables: ["t"] }),
      pushText: withRow(fc.record({ field, update })),
      followText: fc.record(place),
      setCursor: fc.record({ ...place, state: fc.constant("{}") }),
    },
  },
);
