import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { DAY_MS } from "@lattice/model/internal/time-units";
import { expect, it } from "vitest";
import { hasDirectory } from "../../../../test/harness/nodes/keeper-host.ts";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { createChild, put } from "../../../../test/harness/nodes/steps.ts";
import { readSealed, writeSealed } from "../../src/index.ts";
import { started } from "../scene.ts";
import { accountOf, findingsOf, founder, invited, savePhrase } from "./account-scene.ts";

async function guestCount(mesh: Mesh): Promise<number> {
  return (await mesh.keeper().site.records()).filter(({ isGuest }) => isGuest).length;
}

it("takes no guest from somebody who is not in the team", async () => {
  await using mesh = new Mesh();
  const { laptop } = await founder(mesh);
  const { node } = await started(mesh, "stranger");
  const root = await (await node.account()).ensure();
  const choice = { token: mesh.keeper().address(), host: laptop.node.open("flat").genesisHash };
  await expect((await node.keepers()).add(root, choice)).rejects.toThrow(
    "holds no such team with this device",
  );
});

it("gives a guest 5 MiB, until it brings a token", async () => {
  await using mesh = new Mesh();
  const { laptop } = await founder(mesh);
  const own = await createChild(laptop.node, laptop.node.open("my-account"), "private");
  for (let at = 0; at < 14; at++) {
    await put(own, `k${at}`, mesh.random.bytes(500_000));
    await mesh.pass(1_000);
  }
  expect(await accountOf(laptop)).toMatchObject({ saved: false, teams: [{ saved: true }] });
  expect(findingsOf(laptop)).toMatch(/quota is full \(.* of 5.0 MiB/);
  await laptop.client.node.saveAccount({ keeper: mesh.keeper().token({ account: "ann" }) });
  await mesh.until(async () => (await accountOf(laptop)).saved, 60_000);
  expect(await guestCount(mesh)).toBe(0);
});

it("drops a guest 30 days after its last membership, and no other", async () => {
  await using mesh = new Mesh();
  const { keeper, laptop } = await founder(mesh);
  const ben = await invited(mesh, laptop, "flat", "ben");
  await savePhrase(ben);
  await laptop.client.store.revoke({ store: "flat", member: "ben" });
  await mesh.pass(5_000);
  expect(findingsOf(ben)).toContain("deletes it 30 days after");
  await keeper.sweep();
  for (const [days, count] of [
    [29, 2],
    [2, 1],
  ] as const) {
    mesh.skip(days * DAY_MS);
    await keeper.sweep();
    expect(await guestCount(mesh)).toBe(count);
  }
});

if (hasDirectory(import.meta))
  it.each(["is unreadable", "shows a release after damage"])(
    "keeps the guests of a team whose record %s",
    async (harm) => {
      await using mesh = new Mesh({ hasKeeperDirectories: true });
      const { keeper, laptop } = await founder(mesh);
      await Promise.all([keeper.close(), laptop.stop()]);
      const host = (await mesh.keeper().site.records()).find(({ isGuest }) => isGuest !== true)!;
      const directory = join(mesh.keeper().directory, "teams", host.id);
      const path = join(directory, "team.json");
      if (harm === "is unreadable") for (const copy of [path, `${path}.spare`]) writeFileSync(copy, "rot");
      else {
        rmSync(join(directory, "stores"), { recursive: true });
        const nowMs = mesh.clock.now();
        await writeSealed(path, { ...readSealed(path).value, releasedMs: nowMs, damagedMs: nowMs });
      }
      const again = mesh.keeper().start();
      await again.sweep();
      mesh.skip(31 * DAY_MS);
      await again.sweep();
      expect(await guestCount(mesh)).toBe(1);
    },
  );

it("keeps the last two accounts of a person", async () => {
  await using mesh = new Mesh();
  const { keeper, laptop } = await founder(mesh);
  for (let count = 0; count < 2; count++)
    await laptop.client.node.renewAccount({}).then(() => savePhrase(laptop));
  await keeper.sweep();
  expect(await guestCount(mesh)).toBe(3);
  mesh.skip(31 * DAY_MS);
  await keeper.sweep();
  expect(await guestCount(mesh)).toBe(2);
});

/** Ben has a team of his own on another keeper, and was removed from the only team that he had on the first. */
async function removedFromOneKeeper(mesh: Mesh) {
  const { keeper, laptop } = await founder(mesh);
  const ben = await invited(mesh, laptop, "flat", "ben");
  await savePhrase(ben);
  mesh.keeper("other").start();
  await ben.client.node.createTeam({ name: "diary", keeper: mesh.keeper("other").token() });
  await laptop.client.store.revoke({ store: "flat", member: "ben" });
  await mesh.pass(5_000);
  return { keeper, ben };
}

it("does not call an account saved that only a keeper without its teams has confirmed", async () => {
  await using mesh = new Mesh();
  const { ben } = await removedFromOneKeeper(mesh);
  expect((await accountOf(ben)).saved).toBe(true);
  await mesh.keeper("other").stop();
  await put(await createChild(ben.node, ben.node.open("my-account"), "private"), "k", "v");
  await mesh.pass(5_000);
  expect((await accountOf(ben)).saved).toBe(false);
});

it("lets go of a keeper that has dropped the account", async () => {
  await using mesh = new Mesh();
  const { keeper, ben } = await removedFromOneKeeper(mesh);
  await keeper.sweep();
  mesh.skip(31 * DAY_MS);
  await keeper.sweep();
  await mesh.pass(180_000);
  expect(ben.node.keepersOf(ben.node.open("my-account"))).toEqual([mesh.keeper("other").self]);
});

it("keeps a guest with a team of another customer when its first customer is deleted", async () => {
  await using mesh = new Mesh();
  const { keeper, laptop, phrase } = await founder(mesh);
  await laptop.client.node.createTeam({ name: "work", keeper: mesh.keeper().token({ account: "b" }) });
  laptop.loseDisk();
  await keeper.operator.delete("a");
  await keeper.sweep();
  expect((await keeper.operator.accounts()).map(({ account }) => account)).toEqual(["b"]);
  const { client } = await started(mesh, "tablet");
  const { account } = await client.node.recoverAccount({ phrase, keeper: mesh.keeper().address() });
  expect(account!.teams.map(({ state }) => state)).toEqual(["missing", "member"]);
});
