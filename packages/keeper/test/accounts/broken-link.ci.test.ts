/** A new device gets its teams although the device that has accepted it stops before their first sync. */
import { equalBytes } from "@lattice/model";
import { expect, it, vi } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { started } from "../scene.ts";
import {
  accountOf,
  findingsOf,
  founder,
  invited,
  read,
  savePhrase,
  teamsOf,
  write,
} from "./account-scene.ts";

/** The phone has only the team's genesis, and cannot reach the keeper. The other devices are off. */
async function afterBrokenLink(mesh: Mesh) {
  const { laptop } = await founder(mesh);
  const ben = await invited(mesh, laptop, "flat", "ben");
  const phrase = await savePhrase(ben);
  const team = ben.node.open("flat").genesisHash;
  await laptop.stop();
  const phone = await started(mesh, "phone");
  const { token: link } = await ben.client.node.linkDevice({});
  mesh.cut(phone, mesh.keeper());

  // A join calls this between its acceptance and its first sync.
  using _ = vi.spyOn(await phone.node.keepers(), "follow").mockImplementation(async ({ genesisHash }) => {
    if (!equalBytes(genesisHash, team) || !ben.isOn) return;
    expect(await ben.client.node.awaitLink({ link })).toMatchObject({ done: true });
    await ben.stop();
  });
  expect(await phone.client.node.joinAccount({ link })).toMatchObject({ done: false });
  expect(ben.isOn).toBe(false);
  expect(await teamsOf(phone)).toEqual(["flat: missing"]);
  return { phone, phrase };
}

it.each(["by itself", "after a restart", "with the phrase"])(
  "gets the team from its keeper %s",
  async (how) => {
    await using mesh = new Mesh();
    const { phone, phrase } = await afterBrokenLink(mesh);
    if (how === "after a restart") await phone.stop();
    mesh.heal(phone, mesh.keeper());
    if (how === "after a restart") await phone.start();
    if (how === "with the phrase")
      expect(await phone.client.node.recoverAccount({ phrase })).toMatchObject({ failures: [] });

    await mesh.until(async () => expect(await teamsOf(phone)).toEqual(["flat: member"]), 120_000);
    await mesh.until(async () => expect(await read(phone, "flat", "of")).toBe("flat"));
    await write(phone, "flat", "by", "phone");
    await mesh.until(async () => expect(await accountOf(phone)).toMatchObject({ saved: true, warnings: [] }));
  },
);

it("does not say meanwhile that the account's keeper has no team", async () => {
  await using mesh = new Mesh();
  const { phone } = await afterBrokenLink(mesh);
  expect(findingsOf(phone)).toContain('team "flat" is not on this device');
  expect(findingsOf(phone)).not.toContain("no team of the account");
});
