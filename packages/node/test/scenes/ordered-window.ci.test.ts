import { kvstore } from "@lattice/kvstore";
import { defineJsonStore, defineOrderedStore } from "@lattice/store";
import { Role } from "@lattice/systemstore";
import { expect, it } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { createChild, createRoot, get, put, share } from "../../../../test/harness/nodes/steps.ts";

const definition = {
  type: "test:moves",
  op: { "~standard": { validate: (value: unknown) => ({ value }) } },
  apply: () => {},
  read: () => null,
  recreate: () => [],
};
const wanted = { type: definition.type, windowMs: 86_400_000 };

it("creates no child of an ordered type with a window", async () => {
  await using mesh = new Mesh();
  const ann = await mesh.node("ann", { types: [kvstore, defineOrderedStore(definition)] });
  await expect(createChild(ann, await createRoot(ann), "moves", wanted)).rejects.toThrow("is ordered");
  expect(ann.entries()).toHaveLength(1);
});

it("keeps the parent and its other children working if a member's code has created such a child", async () => {
  await using mesh = new Mesh();
  const settings = { types: [kvstore, defineOrderedStore(definition)] };
  const ann = await mesh.node("ann", settings);
  const ben = await mesh.node("ben", { types: [kvstore, defineJsonStore(definition)] });
  const his = await share(ann, await createRoot(ann), ben, Role.ADMIN);
  await createChild(ben, his, "moves", wanted);
  await put(await createChild(ben, his, "other"), "k", "child");
  await put(his, "k", "parent");
  const expectWorking = async (value: string): Promise<void> => {
    const { node } = mesh.device("ann");
    await node.sync(node.open("notes"));
    await mesh.until(async () => expect(await get(node.open("notes/other"), "k")).toBe("child"));
    expect(await get(node.open("notes"), "k")).toBe("parent");
    await put(node.open("notes"), "hers", value);
    await mesh.until(async () => expect(await get(his, "hers")).toBe(value));
    expect(node.open("notes").system.children()).toHaveLength(2);
    expect(node.entries().map((entry) => node.storeName(entry))).toEqual(["notes", "other"]);
  };
  await expectWorking("before a restart");
  await mesh.device("ann").stop();
  await mesh.device("ann").start(settings);
  await expectWorking("after it");
});
