/** An account counts as saved, and a recovered role as valid, only as far as somebody else has confirmed it. */
import { codeIn, reasonOf, say } from "@lattice/model";
import { describe, expect, it } from "vitest";
import type { Device } from "../../../../test/harness/nodes/device.ts";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { put } from "../../../../test/harness/nodes/steps.ts";
import { backUpKeeper, started } from "../scene.ts";
import { accountOf, dataOf, findingsOf, founder, invited, read, savePhrase, write } from "./account-scene.ts";

const { signal } = new AbortController();

/** Resolves with the code and the text of the refusal, or with "signed out". */
async function signOut({ node }: Device): Promise<string> {
  const account = await node.account();
  const why = await account.signOut(signal).then(() => undefined, reasonOf);
  return why === undefined ? "signed out" : `${codeIn(why)?.code}: ${say(why)}`;
}

describe("a sign-out", () => {
  it("gives a keeper that was restored unnoticed what it has lost", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { laptop, recover } = await founder(mesh);
    const restore = await backUpKeeper(mesh);
    await write(laptop, "flat", "rent", "900");
    mesh.network.lose("keeper", { machine: true });
    await restore();
    await mesh.until(async () => (await signOut(laptop)) === "signed out", 120_000);
    await laptop.stop();
    expect(await read(await recover(), "flat", "rent")).toBe("900");
  });

  it("says that a keeper is full", async () => {
    await using mesh = new Mesh();
    const { laptop } = await founder(mesh, ["flat"], { quotaBytes: 200_000 });
    for (const key of "abc") await put(dataOf(laptop, "flat"), key, mesh.random.bytes(150_000));
    await mesh.until(() => expect(findingsOf(laptop)).toContain("its quota is full"));
    expect(await accountOf(laptop)).toMatchObject({
      saved: false,
      warnings: expect.arrayContaining([expect.stringMatching(/^flat: .* its quota is full/)]),
    });
    expect(await signOut(laptop)).toContain("its quota is full");
  });
});

it("answers a request to save once the keeper has confirmed the latest writes, unless it is down", async () => {
  await using mesh = new Mesh();
  const { laptop } = await founder(mesh);
  const writeAndSave = async (device: Device, value: string | Uint8Array) => {
    await put(dataOf(device, "flat"), "rent", value);
    return await device.client.node.saveAccount({});
  };
  expect(await writeAndSave(laptop, "900")).toMatchObject({ saved: true });
  // A single command starts a node, which has no session yet.
  await laptop.stop();
  const restarted = await started(mesh, "laptop");
  expect(await writeAndSave(restarted, mesh.random.bytes(500_000))).toMatchObject({ saved: true });

  await mesh.keeper().stop();
  expect((await writeAndSave(restarted, "950")).whyUnsaved).toContain('no keeper of "flat" answers now');
});

describe("a keeper that was down while another one was added", () => {
  async function withSecondKeeper(mesh: Mesh) {
    const { laptop, recover } = await founder(mesh);
    await mesh.keeper().stop();
    mesh.keeper("next").start();
    await laptop.client.store.addKeeper({ store: "flat", token: mesh.keeper("next").token() });
    await put(dataOf(laptop, "flat"), "rent", "900");
    await mesh.pass(10_000);
    return { laptop, recover };
  }

  it("keeps the account from being saved until a recovery there would find the other", async () => {
    await using mesh = new Mesh();
    const { laptop, recover } = await withSecondKeeper(mesh);
    const { saved, warnings } = await accountOf(laptop);
    expect(saved).toBe(false);
    expect(warnings).toEqual([expect.stringContaining("has not heard of the account's newer keeper")]);
    expect(await signOut(laptop)).toContain("has not heard");

    mesh.keeper().start();
    await mesh.until(async () => (await accountOf(laptop)).saved, 120_000);
    await mesh.pass(5_000);
    await mesh.keeper().stop();
    await put(dataOf(laptop, "flat"), "rent", "950");
    await mesh.until(async () => (await accountOf(laptop)).saved);
    await laptop.stop();
    mesh.keeper().start();
    expect(await read(await recover(), "flat", "rent")).toBe("950");
  });
});

describe("a role that a recovery has taken from another device", () => {
  /** Ben's phone has heard nothing of `change`, and his tablet recovers from it while Ann and the keeper are away. */
  async function recovered(mesh: Mesh, change: (ann: Device) => Promise<unknown>) {
    const { laptop: ann } = await founder(mesh);
    const phone = await invited(mesh, ann, "flat", "ben");
    const phrase = await savePhrase(phone);
    await mesh.until(async () => (await accountOf(phone)).saved);
    await phone.stop();
    await change(ann);
    await Promise.all([ann.stop(), mesh.keeper().stop()]);
    const { node } = await started(mesh, "ben");
    const tablet = await started(mesh, "tablet");
    const { account } = await tablet.client.node.recoverAccount({
      phrase,
      keeper: node.link(node.open("flat")),
    });
    expect(account).toMatchObject({ teams: [{ role: "writer", roleUnconfirmed: true }] });
    expect(account!.warnings.join()).toContain("your role is unconfirmed");
    return tablet;
  }

  it("is confirmed by the keeper, and stays so after a restart without it", async () => {
    await using mesh = new Mesh();
    const tablet = await recovered(mesh, async () => undefined);
    mesh.keeper().start();
    await mesh.until(async () =>
      expect(await accountOf(tablet)).toMatchObject({ saved: true, warnings: [] }),
    );
    await Promise.all([tablet.stop(), mesh.keeper().stop()]);
    expect((await accountOf(await started(mesh, "tablet"))).teams[0]).not.toHaveProperty("roleUnconfirmed");
  });

  it("ends when a member says that the person was removed", async () => {
    await using mesh = new Mesh();
    const tablet = await recovered(mesh, (ann) =>
      ann.client.store.revoke({ store: "flat", member: "ben", force: true }),
    );
    await started(mesh, "laptop");
    await mesh.until(async () => (await accountOf(tablet)).teams[0]!.state === "ended", 120_000);
    await expect(tablet.client.store.wait({ store: "flat", members: ["laptop"] })).rejects.toThrow(
      "who is no longer a member",
    );
  });
});
