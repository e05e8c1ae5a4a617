import { expect, it, vi } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { Inventory } from "../../src/stores/inventory.ts";

it("an account does not list a team whose creation fails in its last step", async () => {
  await using mesh = new Mesh();
  const account = await (await mesh.node("ann")).account();
  await account.createTeam({ name: "flat" });
  using _failing = vi.spyOn(Inventory.prototype, "endDrafts").mockImplementationOnce(async () => {
    await account.settle();
    throw new Error("the disk fails");
  });
  await expect(account.createTeam({ name: "club" })).rejects.toThrow("the disk fails");
  expect((await account.status()).teams.map(({ name }) => name)).toEqual(["flat"]);
});
