import { bytesKey, say, toHex, utf8, concatBytes, fromHex } from "@lattice/model";
import { MemoryStorage } from "@lattice/storage";
import { ReceiptExchange } from "@lattice/sync";
import { expect, it, vi } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { createRoot, put } from "../../../../test/harness/nodes/steps.ts";
import { PeerStates, type PeerStatesOptions } from "../../src/features/health/diagnosis/peer-states.ts";
import { Inventory, INVENTORY_TABLES } from "../../src/stores/inventory.ts";

async function statesIn(mesh: Mesh) {
  const store = await createRoot(await mesh.node("alice"));
  const exchange = new ReceiptExchange({
    store,
    signer: mesh.signer("alice"),
    clock: mesh.clock,
    saved: [],
    members: () => [],
    onReceipt: () => undefined,
  });
  const session = { store, peer: store.author };
  const compare = vi.fn<PeerStatesOptions["compare"]>(async (_, peer) => ({ peer, verdict: "same" }));
  const membership = { peersOf: () => [session.peer], labelOf: () => "bob" };
  const receipts = { exchangeOf: () => exchange };
  const states = new PeerStates({ membership, receipts, compare, isOutdated: () => false });
  return { store, session, compare, states };
}

it("states that agree are compared again only after a write or in a new session", async () => {
  await using mesh = new Mesh();
  const { store, session, compare, states } = await statesIn(mesh);
  for (const each of [session, session, { ...session }]) await states.onSessionSame(each);
  expect(compare).toHaveBeenCalledTimes(2);
  await put(store, "k", "v");
  compare.mockResolvedValue({ peer: session.peer, verdict: "different" });
  for (const each of [session, session]) await states.onSessionSame(each);
  expect(states.findings(store).map((line) => say(line))).toEqual([
    expect.stringMatching(/^bob: .*a different state/),
  ]);
});

it("a difference that a sync has found stays a finding until the states agree", async () => {
  await using mesh = new Mesh();
  const { store, session, compare, states } = await statesIn(mesh);
  const { peer } = session;
  await states.onSessionSame(session);
  compare.mockResolvedValue({ peer, verdict: "different" });
  await states.difference(store, peer);
  expect(states.isDifferent(store, peer)).toBe(true);
  compare.mockResolvedValue({ peer, verdict: "same" });
  await states.onSessionSame(session);
  expect(states.findings(store)).toEqual([]);
});

it("a saved difference keeps its format, and goes with its store", async () => {
  await using mesh = new Mesh();
  const { id, author } = await createRoot(await mesh.node("alice"));
  const storage = new MemoryStorage({ tables: INVENTORY_TABLES });
  const key = concatBytes(utf8(`difference/${toHex(id)}/`), author);
  storage.transaction((table) => table("settings").put(key, fromHex("00000000000000020000000000000003")!));
  const inventory = new Inventory(storage);
  expect([...inventory.differences(id)]).toEqual([[bytesKey(author), { schema: 2, layout: 3 }]]);
  await inventory.removeStores([id]);
  expect(inventory.differences(id).size).toBe(0);
});
