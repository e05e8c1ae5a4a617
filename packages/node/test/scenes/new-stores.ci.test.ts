import { STORE_LEVEL } from "@lattice/kernel";
import { kvstore } from "@lattice/kvstore";
import { decodeInviteToken, encodeInviteToken, Role } from "@lattice/systemstore";
import { describe, expect, it } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { createOldStore } from "../../../../test/harness/nodes/old-store.ts";
import { createChild, createRoot, get, invite, put, redeem } from "../../../../test/harness/nodes/steps.ts";

describe("a new store", () => {
  it.each([false, true])("has the newest level and schema (encrypted: %s)", async (isEncrypted) => {
    await using mesh = new Mesh();
    const ann = await mesh.node("ann");
    const root = await createRoot(ann, "notes", { isEncrypted });
    const child = await createChild(ann, root);
    const derived = (await ann.ensureChild({ name: "derived", type: "", parent: root })).store!;
    for (const store of [root, child, derived]) {
      expect([store.system.levelNow(), store.system.schemaNow()]).toEqual([STORE_LEVEL, kvstore.schema]);
      await put(store, "hello", "world");
      expect(await get(store, "hello")).toBe("world");
    }
    // The id of a derived child follows from its genesis, which therefore keeps the first schema.
    expect(derived.system.raises()[0]!.schema).toBe(1);
  });

  it("of a user's own type starts at the schema that the type asks for", async () => {
    await using mesh = new Mesh({ types: [{ ...kvstore, type: "acme:notes" }], openFiles: undefined });
    const { system } = await createRoot(await mesh.node("ann"));
    expect([system.levelNow(), system.schemaNow()]).toEqual([STORE_LEVEL, 1]);
  });
});

describe("an old store that no admin has opened", () => {
  it("is read, written and synced", async () => {
    await using mesh = new Mesh();
    const ben = await mesh.node("ben");
    const cara = await mesh.node("cara");
    const members = [ben, cara].map((node) => [node, Role.WRITER] as const);
    const [his, hers] = await createOldStore(mesh, { members });
    await put(his!, "k", "v");
    await mesh.until(async () => (await get(hers!, "k")) === "v");
    expect(hers!.system.levelNow()).toBe(0);
  });

  it.each([0, 3])("takes no further device or phrase at level %i, and says what to do", async (level) => {
    await using mesh = new Mesh();
    const ben = await mesh.node("ben");
    const [root] = await createOldStore(mesh, { members: [[ben, Role.WRITER]], level });
    await expect(ben.people.addDevice(root!)).rejects.toMatchObject({
      code: "failed-precondition",
      message: "an admin must open this store with the new Lattice; if none is left, make a copy of your own",
    });
    expect(await ben.people.create({ phrase: await ben.people.newPhrase() })).toEqual([]);
  });

  it.each([0, 3])("can be left at level %i, even by a reader", async (level) => {
    await using mesh = new Mesh();
    const ben = await mesh.node("ben");
    const cara = await mesh.node("cara");
    const members = [[ben, Role.WRITER] as const, [cara, Role.READER] as const];
    const [his] = await createOldStore(mesh, { members, level });
    await mesh.device("cara").client.store.leave({ store: "notes" });
    await mesh.until(() => expect(his!.system.isFormerMember(cara.self)).toBe(true));
  });
});

it("an invite that is not a ticket is refused before anybody is asked", async () => {
  await using mesh = new Mesh();
  const ann = await mesh.node("ann");
  const ben = await mesh.node("ben");
  const { uses: _uses, ...old } = decodeInviteToken(await invite(ann, await createRoot(ann)));
  await ann.close();
  await expect(redeem(ben, encodeInviteToken(old))).rejects.toMatchObject({
    code: "invite-invalid",
    message: "the invite is from an earlier Lattice: ask for a new one from an updated device",
  });
});
