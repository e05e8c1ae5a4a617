/** The table or the keys in which one story takes place. */
import { expect } from "vitest";
import type { RealNode } from "../real-node.ts";
import type { Row } from "./story.ts";

export interface Place {
  /** What an export and an import need to find it. */
  readonly flags: readonly string[];
  load(rows: readonly Row[]): Promise<void>;
  rows(): Promise<Row[]>;
}

export function tableIn(node: RealNode, table: string): Place {
  return {
    flags: ["--table", table],
    async load(rows) {
      const { code, err } = await node.run([
        "load",
        table,
        "--new",
        ...rows.map((row) => JSON.stringify(row)),
      ]);
      expect(code, err).toBe(0);
    },
    /** An added row comes last, and without the id that the import has chosen. */
    async rows() {
      const dump = JSON.parse(await node.answer(`dump ${table} --all --json`)) as { rows: Row[] };
      const rows = dump.rows.map(({ $created: _created, ...row }) => row);
      const { old = [], added = [] } = Object.groupBy(rows, ({ id }) =>
        /^r\d\d$/.test(String(id)) ? "old" : "added",
      );
      return [...old, ...added.map(({ id: _id, ...fields }) => fields)];
    },
  };
}

export async function keysIn(node: RealNode): Promise<Place> {
  const store = await node.answer("store create --root");
  const order: string[] = [];
  return {
    flags: ["--store", store],
    async load(rows) {
      const input = rows.map(({ id, value }) => `put ${id} '${value}'\n`).join("");
      await node.answer(`--store ${store} -`, { input });
      if (order.length === 0) order.push(...rows.map(({ id }) => String(id)));
    },
    /** Added keys come last. */
    async rows() {
      const list = await node.answer(`list --all --json --store ${store}`);
      const { entries } = JSON.parse(list) as { entries: { key: string; value: string }[] };
      const isAdded = ({ key }: { key: string }): number => Number(!order.includes(key));
      return entries
        .toSorted((a, b) => isAdded(a) - isAdded(b))
        .map(({ key, value }) => ({ id: key, value }));
    },
  };
}
