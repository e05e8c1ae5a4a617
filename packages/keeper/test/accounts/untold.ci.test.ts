/** A call that a keeper has not heard of says why, and advises only what helps. */
import { toHex } from "@lattice/model";
import { describe, expect, it } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { put } from "../../../../test/harness/nodes/steps.ts";
import { backUpKeeper, started } from "../scene.ts";
import { accountOf, dataOf, founder, invited, linked, read, savePhrase } from "./account-scene.ts";

describe("a keeper that has lost the team", () => {
  const LOST = /does not have the store, or does not know this node: an admin can add it again/;

  /** Only the founder has the token with which a device gives the team to the keeper again, so Ben acts. */
  async function lost(mesh: Mesh) {
    await founder(mesh, ["older"]).then(({ laptop }) => laptop.stop());
    const restore = await backUpKeeper(mesh);
    const ann = await started(mesh, "ann");
    await ann.client.node.createTeam({ name: "flat", keeper: mesh.keeper().token() });
    const ben = await invited(mesh, ann, "flat", "ben", "owner");
    const phrase = await savePhrase(ben);
    const phone = await linked(mesh, ben, "phone");
    await (await invited(mesh, ben, "flat", "cara")).stop();
    await ann.stop();
    await restore();
    await mesh.pass(120_000);
    return { ben, phone, phrase };
  }

  it("is named as the cause by an invite and by a change of members, and adding it again helps", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { ben } = await lost(mesh);
    const { store } = ben.client;
    const setRole = (role: string) => store.setRole({ store: "flat", member: "cara", role });
    expect((await store.invite({ store: "flat", role: "reader" })).warnings).toEqual([
      expect.stringMatching(LOST),
    ]);
    expect((await setRole("admin")).warnings).toEqual([expect.stringMatching(LOST)]);

    await store.addKeeper({ store: "flat", token: mesh.keeper().token() });
    expect((await setRole("owner")).warnings).toEqual([]);
  });

  it("is named as the cause by the removal of a device", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { ben, phrase } = await lost(mesh);
    const { warnings } = await ben.client.node.removeFromAccount({ device: "phone", phrase, force: true });
    expect(warnings).toContainEqual(expect.stringMatching(LOST));
    expect(warnings.join()).not.toMatch(/until this one reaches it|keep this device online/);
  });

  it("is not waited for after a destruction, which the members hear directly", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { ben } = await lost(mesh);
    const { warnings } = await ben.client.node.destroyTeam({ team: "flat" });
    expect(warnings).toEqual([expect.stringMatching(/if it has an old copy, ask its operator to delete/)]);
  });

  it("leaves a destruction to the members, if they are offline", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { ben, phone } = await lost(mesh);
    await phone.stop();
    const { warnings } = await ben.client.node.destroyTeam({ team: "flat" });
    expect(warnings).toEqual([
      expect.stringContaining("ask its operator"),
      expect.stringContaining("no other member has heard"),
    ]);
  });
});

it("warns that a keeper that is down at its removal may give old data, and tells it when it returns", async () => {
  await using mesh = new Mesh();
  const { laptop, recover } = await founder(mesh);
  await mesh.keeper().stop();
  mesh.keeper("next").start();
  await laptop.client.store.addKeeper({ store: "flat", token: mesh.keeper("next").token() });
  const removal = await laptop.client.store.removeKeeper({
    store: "flat",
    keeper: toHex(mesh.keeper().self),
  });
  expect(removal.warnings).toEqual([expect.stringMatching(/was not told.* a recovery there .*old data/)]);

  await put(dataOf(laptop, "flat"), "rent", "900");
  await mesh.until(async () => (await accountOf(laptop)).saved);
  mesh.keeper().start();
  const keepers = await laptop.node.keepers();
  const roots = ["flat", "my-account"].map((name) => laptop.node.open(name));
  await mesh.until(() => roots.every((root) => keepers.partingFrom(root).length === 0), 600_000);
  await laptop.stop();
  expect(await read(await recover(), "flat", "rent")).toBe("900");
});
