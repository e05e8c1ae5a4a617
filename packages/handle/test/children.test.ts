import { logstore } from "@lattice/logstore";
import { describe, expect, it } from "vitest";
import { get, put, team, type } from "./team.ts";

const create = { ...type, create: true };

describe("a child that is created on demand", () => {
  it("is one store with the writes of two admins who were apart", async () => {
    const { ann, ben, cid, part, join, settled } = await team("ann", "ben", "cid");
    await ann.setRole("ben", "admin");
    await settled();
    part("ben");
    const [anns, twice, bens] = await Promise.all([ann, ann, ben].map((each) => each.child("docs", create)));
    expect([twice!.id, bens!.id]).toEqual([anns!.id, anns!.id]);
    await Promise.all([put(anns!, "a"), put(bens!, "b")]);
    join();
    await settled();
    for (const each of [ann, ben, cid]) {
      expect(await each.children()).toMatchObject([{ id: anns!.id, name: "docs" }]);
      const docs = await each.child("docs", create);
      expect([await get(docs, "a"), await get(docs, "b")]).toEqual(["v", "v"]);
      expect(await each.status()).toMatchObject({ isInSync: true, unconfirmedCount: 0, warnings: [] });
    }
  });

  it("stays if the admin who was first is removed, without the writes that the removal cuts", async () => {
    const { ann, ben, cid, part, join, settled } = await team("ann", "ben", "cid");
    await ann.setRole("ben", "admin");
    await settled();
    part("ann");
    await put(await ben.child("docs", create), "b");
    await settled();
    await put(await ann.child("docs", create), "a");
    await ann.remove("ben", { force: true });
    join();
    await settled();
    const docs = await cid.child("docs", type);
    expect([await get(docs, "a"), await get(docs, "b")]).toEqual(["v", undefined]);
  });

  it("can be written at once by a device that has once fetched its copy again", async () => {
    const { ann, ben, devices, part, settled } = await team("ann", "ben");
    const invite = await ann.invite();
    await ann.setRole("ben", "admin");
    await settled();
    await ben.forget();
    const again = await devices[1]!.join(invite, type);
    await settled();
    part("ben");
    const docs = await again.child("docs", create);
    await put(docs, "b");
    expect(await get(docs, "b")).toBe("v");
  });

  it("is an older child of that name, if there is one", async () => {
    const { ann } = await team("ann");
    const { id } = await ann.createChild("docs", type);
    expect((await ann.child("docs", create)).id).toBe(id);
    await expect(ann.child("docs", { type: logstore, create: true })).rejects.toThrow("is a core:kvstore");
  });

  it("needs an admin and a plain name", async () => {
    const { ann, ben, part, settled } = await team("ann", "ben");
    part("ben");
    await settled();
    await expect(ben.child("docs", create)).rejects.toMatchObject({ code: "permission-denied" });
    await expect(ann.child("a/b", create)).rejects.toMatchObject({ code: "invalid-argument" });
    expect([...(await ann.children()), ...(await ben.children())]).toEqual([]);
  });
});
