import { describe, expect, it } from "vitest";
import { sha256, signerFromSeed, storeIdOf, toHex, utf8 } from "@lattice/model";
import { MemoryStorage } from "@lattice/storage";
import { Inventory, INVENTORY_TABLES } from "../src/index.ts";

const id = storeIdOf(sha256(utf8("store")));
const peer = signerFromSeed(sha256(utf8("peer"))).publicKey;
const hash = "00".repeat(32);

function inventoryWith(table: string, key: Uint8Array, value: Uint8Array): Inventory {
  const storage = new MemoryStorage({ tables: INVENTORY_TABLES });
  storage.transaction((tables) => {
    tables(table).put(key, value);
  });
  return new Inventory(storage);
}

describe("an inventory", () => {
  it.each([
    "",
    "null",
    "[]",
    "{",
    `{"type":"core:kvstore"}`,
    `{"genesis":"00","type":"core:kvstore"}`,
    `{"genesis":"${hash}","type":7}`,
    `{"genesis":"${hash}","type":"a:b","members":"${hash}"}`,
    `{"genesis":"${hash}","type":"a:b","members":["x"]}`,
    `{"genesis":"${hash}","type":"a:b","parent":null}`,
    `{"genesis":"${hash}","type":"a:b","recovering":1}`,
  ])("is corrupt if the row of a store is %s", (text) => {
    const inventory = inventoryWith("stores", id, utf8(text));
    expect(() => inventory.stores()).toThrow(expect.objectContaining({ code: "corrupt" }));
  });

  it("keeps requests to come back in their documented form, until their store goes", async () => {
    const name = `asks-back/${toHex(id)}`;
    const fixture = `${hash} 1700000000000 2`;
    const inventory = inventoryWith("settings", utf8(name), utf8(`${fixture}\ndamaged`));
    const requests = inventory.returnRequests(id);
    expect(requests).toEqual([{ key: new Uint8Array(32), atMs: 1_700_000_000_000, grantCount: 2 }]);
    inventory.putReturnRequests(id, requests);
    expect(inventory.setting(name)).toBe(fixture);
    await inventory.removeStores([id]);
    expect(inventory.setting(name)).toBeUndefined();
  });

  it("reads rows from before members were stored in them", () => {
    const inventory = inventoryWith("stores", id, utf8(`{"genesis":"${hash}","type":"a:b"}`));
    expect(inventory.stores()).toMatchObject([{ type: "a:b", members: [], isRecovering: false }]);
  });

  it.each(["import", "join"])("reads the stored mark of a copy that an unfinished %s has left", (partial) => {
    const row = `{"genesis":"${hash}","type":"a:b","partial":"${partial}"}`;
    expect(inventoryWith("stores", id, utf8(row)).stores()).toMatchObject([{ partial }]);
  });

  it("loses the addresses of a peer whose row is damaged, and accepts new ones", async () => {
    const inventory = inventoryWith("peers", peer, Uint8Array.of(0xff));
    expect(inventory.addresses(peer)).toEqual([]);
    inventory.putAddresses(peer, ["/ip4/10.0.0.1/tcp/1"]);
    expect(inventory.addresses(peer)).toEqual(["/ip4/10.0.0.1/tcp/1"]);
    await inventory.close();
  });
});
