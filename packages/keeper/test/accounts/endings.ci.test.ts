/** What a person has deleted stays deleted if the keeper is restored, although no device is left to say so again. */
import { toHex } from "@lattice/model";
import { describe, expect, it } from "vitest";
import { contentOf, put } from "../../../../test/harness/nodes/client-steps.ts";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { DAY_MS, IDLE_WAIT_MS, TICK_WAIT_MS } from "../kept-team.ts";
import { backUpKeeper, founded, NOTES, onKeeper, TEAM } from "../scene.ts";
import { founder, linked, write } from "./account-scene.ts";

/** The bars and the mark of a restore are those that a real backup has. */
function backUp(mesh: Mesh): Promise<() => Promise<void>> {
  return backUpKeeper(mesh, { keepsBars: true, markedMs: mesh.clock.now() });
}

/** Returns the keeper's teams after these days, in which nobody has come. */
async function teamsAfter(mesh: Mesh, days: number): Promise<string[]> {
  await mesh.keeper().stop();
  mesh.skip(days * DAY_MS);
  await mesh.keeper().start().sweep();
  const { site } = mesh.keeper();
  // A fleet that stops may leave a team's record open, which puts off its deletion.
  await mesh.until(async () => (await site.records()).every(({ isOpen }) => !isOpen), IDLE_WAIT_MS);
  return (await site.records()).map(({ id }) => id);
}

describe("after a restore", () => {
  it("a deleted account cannot be recovered, and goes with its team 30 days after the deletion", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { laptop, phrase, recover } = await founder(mesh);
    const restore = await backUp(mesh);
    await write(laptop, "flat", "later");
    expect(await laptop.client.node.deleteAccount({ phrase })).toEqual({ warnings: [] });
    await laptop.stop();
    await restore();
    await expect(recover()).rejects.toThrow("an owner has deleted this account or team");
    await mesh.device("tablet").stop();
    expect(await teamsAfter(mesh, 29)).toHaveLength(2);
    expect(await teamsAfter(mesh, 2)).toEqual([]);
    expect(mesh.warnings).toEqual([]);
  });

  it("a device that has signed out stays out", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { laptop } = await founder(mesh);
    const phone = await linked(mesh, laptop, "phone");
    await mesh.pass(5_000);
    const restore = await backUp(mesh);
    await write(phone, "flat", "later");
    await laptop.stop();
    await (await phone.node.account()).signOut(new AbortController().signal);
    await restore();
    await mesh.pass(1);
    const bars = (await mesh.keeper().site.contents()).filter((each) => each.includes('"opId"'));
    expect(bars.filter((each) => each.includes(`"key":"${toHex(phone.self)}"`)).length).toBeGreaterThan(1);
  });

  it.each([
    [false, 0],
    [true, 1],
  ])(
    "a team that has removed the keeper goes, unless it adds the keeper again (%s)",
    async (isAdded, count) => {
      await using mesh = new Mesh({ hasKeeperDirectories: true });
      const { ann } = await founded(mesh);
      await onKeeper(ann);
      const restore = await backUp(mesh);
      await onKeeper(ann);
      await ann.client.store.removeKeeper({ ...TEAM, keeper: toHex(mesh.keeper().self), force: true });
      await ann.stop();
      await restore();
      expect(await teamsAfter(mesh, 1)).toHaveLength(1);
      expect(await mesh.keeper().site.records()).toMatchObject([{ releasedMs: expect.any(Number) }]);
      if (isAdded) {
        await ann.start();
        await ann.client.store.addKeeper({ ...TEAM, token: mesh.keeper().token() });
        await ann.stop();
      }
      expect(await teamsAfter(mesh, 30)).toHaveLength(count);
    },
  );

  it("a store that a thief has destroyed is served again once the thief is revoked", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { ann, invite, recover } = await founded(mesh);
    const thief = await invite("thief", "owner");
    await put(ann, "kept");
    await onKeeper(ann);
    await ann.stop();
    const restore = await backUp(mesh);
    await thief.client.store.destroy(NOTES);
    await onKeeper(thief);
    await thief.stop();
    await restore();
    await ann.start();
    await ann.client.store.revoke({ ...TEAM, member: "thief", force: true });
    await mesh.pass(TICK_WAIT_MS);
    await ann.stop();
    const tablet = await recover();
    await mesh.until(async () => expect(await contentOf(tablet)).toEqual({ kept: "v" }), TICK_WAIT_MS);
  });

  it("a destroyed store reaches no newcomer, and goes after 30 days", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { ann, recover } = await founded(mesh);
    await put(ann, "secret");
    await onKeeper(ann);
    const restore = await backUp(mesh);
    await ann.client.store.destroy(NOTES);
    await onKeeper(ann);
    await ann.stop();
    await restore();
    const tablet = await recover();
    await mesh.pass(TICK_WAIT_MS);
    expect(await contentOf(tablet)).toEqual({});
    mesh.skip(31 * DAY_MS);
    await mesh.until(
      async () => expect((await mesh.keeper().site.records())[0]!.stores).toHaveLength(1),
      IDLE_WAIT_MS,
    );
  });
});
