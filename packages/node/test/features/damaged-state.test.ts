import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { formatStoreId } from "@lattice/model";
import { weaver } from "@lattice/proto";
import { openLmdbStorage } from "@lattice/storage";
import { expect, it } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { codeOf } from "../../../../test/harness/code-of.ts";
import { createRoot, get, put } from "../../../../test/harness/nodes/steps.ts";
import { Inventory, INVENTORY_TABLES } from "../../src/stores/inventory.ts";

const NAME = "a very particular name";
const VALUE = "a very particular value";

/** Leaves a stopped node whose root has a child, and a changed row in a state that is too large to be checked at opening. */
async function damaged(mesh: Mesh, row: "child" | "value", { hasChild = true } = {}): Promise<string> {
  const node = await mesh.node("alice");
  const store = await createRoot(node);
  const child = await node.createStore({ name: NAME, type: "", parent: store });
  // From the first change of a status on, a child reads its row when it opens.
  for (const status of ["archived", "active"] as const) await node.lifecycle.setStatus(child, status);
  await put(store, "k", VALUE);
  for (let at = 0; at < 5; at++) await put(store, `large-${at}`, "x".repeat(500_000));
  const listed = weaver.ChildRow.toBinary(store.system.child(child.row.genesisHash)!);
  const text = Buffer.from(row === "child" ? listed : VALUE);
  await node.close();
  if (!hasChild) {
    const path = join(mesh.directoryOf("alice"), "meta.db");
    await using storage = openLmdbStorage({ path, tables: [...INVENTORY_TABLES], durability: "journal" });
    await new Inventory(storage).removeStores([child.row.id]);
  }
  const id = formatStoreId(store.id);
  const path = join(mesh.directoryOf("alice"), "stores", id, "state", "state.db");
  const bytes = readFileSync(path);
  expect(bytes.includes(text)).toBe(true);
  for (let at; (at = bytes.indexOf(text)) >= 0;) bytes[at + 2]! ^= 1;
  writeFileSync(path, bytes);
  return id;
}

it.each([true, false])(
  "a node starts with a damaged list of children, and opens them (the child is here: %s)",
  async (hasChild) => {
    await using mesh = new Mesh({ hasRealDisks: true });
    await damaged(mesh, "child", { hasChild });
    const node = await mesh.node("alice");
    await mesh.until(() => expect(node.entries().map(({ problem }) => problem)).toEqual(["", ""]));
    await put(node.open(NAME), "k", "v");
  },
);

it("a store that meets damage during a rebuild is open afterwards, even if the rebuild is given up", async () => {
  await using mesh = new Mesh({ hasRealDisks: true });
  const id = await damaged(mesh, "value");
  const node = await mesh.node("alice");
  const stop = new AbortController();
  const store = node.open(id);
  const rebuilding = codeOf(node.rebuild(node.resolve(id), { signal: stop.signal }));
  const reading = codeOf(get(store, "k"));
  stop.abort();
  expect(await reading).toBe("corrupt");
  expect(await rebuilding).not.toBe("none");
  await node.whenSwitched(id);
  expect(node.resolve(id).problem).toBe("");
  expect(await get(node.open(id), "k")).toBe(VALUE);
});
