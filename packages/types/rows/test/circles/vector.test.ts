/**
 * vector.json has the signed logs of a root with notes, and of its rows, in the formats of release 0.6. Every later
 * release must open them, so never write that file again.
 */
import { readFileSync } from "node:fs";
import type { Offered } from "@lattice/kernel";
import { unlock } from "@lattice/kernel/internal";
import { expect, it } from "vitest";
import { StoreHolder } from "../../../../../test/harness/stores/store-holder.ts";
import { rows } from "../../src/index.ts";
import { Member, tableIn } from "./club.ts";

/** A later signature of the same author covers a write without one. */
type Log = [body: string, signature: string][];

const vector = JSON.parse(readFileSync(new URL("vector.json", import.meta.url), "utf8")) as Record<
  "root" | "rows",
  Log
>;

function decoded(log: Log): Offered[] {
  const bytesOf = (text: string) => new Uint8Array(Buffer.from(text, "base64"));
  return log.map(([body, signature]) => ({
    body: bytesOf(body),
    signature: signature === "" ? undefined : bytesOf(signature),
  }));
}

it("opens the ids, notes and sealed rows of release 0.6", async () => {
  const [rootGenesis, ...notes] = decoded(vector.root);
  const device = await new StoreHolder("cara", { isEncrypted: true }).open(rootGenesis);
  await device.root.ingest(notes);
  await unlock(device.root);
  const [genesis, ...writes] = decoded(vector.rows);
  const cara = new Member(device, await device.openChild(rows, genesis!));
  await cara.store.ingest(writes);

  const { tables } = await cara.methods.tables({ prefix: "$" });
  expect(tables.map(({ name }) => name)).toEqual([
    "$CCqesUlSEOOuOYihgDaFqA:notes",
    "$obO6lKOwPkXH0y7wrIP8Jw:notes",
  ]);
  const chat = tableIn({ people: [cara.key, new StoreHolder("ben").signer.publicKey] });
  expect(await cara.read()).toEqual({ a: { text: "Grüße", rank: 1 } });
  expect(await cara.read({ table: chat })).toEqual({ a: { text: ["a", { b: null }] } });
});
