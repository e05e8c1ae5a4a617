/**
 * Two versions of a module with the store type `test:tally`. Writes are "NAME+N", and from schema 2 on also
 * "NAME*N", which the older version misreads as an addition. With `isIndexed`, reads use an index, which is a
 * copy of the table.
 */
import { daemon, NodeServiceClient } from "@lattice/proto";
import { defineStore, type StateReader, type StateTx, type StoreType } from "@lattice/store";
import { otherQueries } from "./other-methods.ts";

const DECODER = new TextDecoder();
const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text);

interface TallyOptions {
  readonly layout?: number;
  readonly isIndexed?: boolean;
}

export function tallyOf(schema: 1 | 2, { layout = 1, isIndexed = false }: TallyOptions = {}): StoreType {
  return defineStore({
    type: "test:tally",
    schema,
    schemaOf: ({ name }) => (schema === 2 && name.includes("*") ? 2 : 1),
    layout,
    service: NodeServiceClient,
    payload: daemon.SetNodeNameRequest,
    tables: ["numbers"],
    ...(isIndexed && { indexes: { tables: ["copies"], fill } }),
    apply(tx, { payload: { name: text } }) {
      const [, name, sign, amount] = /^([^+*]*)(.)(.*)$/.exec(text)!;
      const before = numberOf(tx, name!);
      const after = schema === 2 && sign === "*" ? before * Number(amount) : before + Number(amount);
      tx.table("numbers").put(utf8(name!), utf8(String(after)));
      if (isIndexed) tx.table("copies").put(utf8(name!), utf8(String(after)));
      return [text];
    },
    commands: {
      async setName({ submit }, { name }) {
        await submit({ name });
        return {};
      },
    },
    queries: {
      getStatus: ({ read }) => ({ name: String(numberOf(read, "a", isIndexed ? "copies" : "numbers")) }),
      ...otherQueries,
    },
    streams: {
      async *events() {
        yield await Promise.resolve({});
      },
      async *joinTeam() {
        yield await Promise.resolve({});
      },
      async *join() {
        yield await Promise.resolve({});
      },
    },
  });
}

function fill(tx: StateTx): undefined {
  for (const [key, value] of Array.from(tx.table("numbers").range())) tx.table("copies").put(key, value);
}

function numberOf(read: StateReader, name: string, table = "numbers"): number {
  return Number(DECODER.decode(read.table(table).get(utf8(name)) ?? utf8("0")));
}
