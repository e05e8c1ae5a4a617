/** An account counts as saved, and a recovered role as valid, only as far as somebody else has confirmed it. */
import { codeIn, reasonOf, say, toHex } from "@lattice/model";
import { describe, expect, it } from "vitest";
import type { Device } from "../../../../test/harness/nodes/device.ts";
import { exportOf, importInto } from "../../../../test/harness/nodes/client-steps.ts";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { createRoot, put } from "../../../../test/harness/nodes/steps.ts";
import { backUpKeeper, started } from "../scene.ts";
import {
  accountOf,
  dataOf,
  findingsOf,
  founder,
  invited,
  linked,
  read,
  savePhrase,
  teamsOf,
  write,
} from "./account-scene.ts";

const { signal } = new AbortController();

/** Resolves with the code and the text of the refusal, or with "signed out". */
async function signOut({ node }: Device): Promise<string> {
  const account = await node.account();
  const why = await account.signOut(signal).then(() => undefined, reasonOf);
  return why === undefined ? "signed out" : `${codeIn(why)?.code}: ${say(why)}`;
}

describe("a sign-out", () => {
  it("does not count the receipt of a keeper that is down, even beside a second device", async () => {
    await using mesh = new Mesh();
    const { laptop } = await founder(mesh);
    const phone = await linked(mesh, laptop, "phone");
    await mesh.until(async () => (await accountOf(phone)).saved);
    await mesh.keeper().stop();
    expect(await signOut(phone)).toMatch(/^team-not-kept: .*no keeper of "flat" answers now/);
    mesh.keeper().start();
    expect(await signOut(phone)).toBe("signed out");
  });

  it("gives a keeper that was restored unnoticed what it has lost", async () => {
    await using mesh = new Mesh();
    const { laptop, recover } = await founder(mesh);
    const restore = await backUpKeeper(mesh);
    await write(laptop, "flat", "rent", "900");
    mesh.network.lose("keeper", { machine: true });
    await restore();
    await mesh.until(async () => (await signOut(laptop)) === "signed out", 120_000);
    await laptop.stop();
    expect(await read(await recover(), "flat", "rent")).toBe("900");
  });

  it("says that a team has no keeper, and does not advise waiting for one", async () => {
    await using mesh = new Mesh();
    const { laptop } = await founder(mesh);
    await laptop.client.node.createTeam({ name: "diary" });
    expect(await signOut(laptop)).toMatch(/^team-not-kept: .*"diary" has no keeper: an admin can add/);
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

  it("does not wait for a team that the device has never had", async () => {
    await using mesh = new Mesh();
    const { laptop } = await founder(mesh);
    await (await linked(mesh, laptop, "phone")).stop();
    await laptop.client.node.createTeam({ name: "diary" });
    await laptop.stop();
    const phone = await started(mesh, "phone");
    await mesh.until(async () => expect(await teamsOf(phone)).toContain("diary: missing"));
    expect(await signOut(phone)).toBe("signed out");
  });
});

it("does not call an account saved that lacks a store of the device", async () => {
  await using mesh = new Mesh();
  const { laptop } = await founder(mesh);
  await mesh.until(async () => (await accountOf(laptop)).saved);
  await createRoot(laptop.node, "notes");
  expect(await accountOf(laptop)).toMatchObject({ saved: false, teams: [{ name: "flat", saved: true }] });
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

  it("no longer counts once it is removed from the team", async () => {
    await using mesh = new Mesh();
    const { laptop } = await withSecondKeeper(mesh);
    await laptop.client.store.removeKeeper({ store: "flat", keeper: toHex(mesh.keeper().self) });
    await mesh.until(async () =>
      expect(await accountOf(laptop)).toMatchObject({ saved: true, warnings: [] }),
    );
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

  it("is corrected by another person", async () => {
    await using mesh = new Mesh();
    const tablet = await recovered(mesh, (ann) =>
      ann.client.store.setRole({ store: "flat", member: "ben", role: "reader" }),
    );
    await started(mesh, "laptop");
    await mesh.until(async () => (await accountOf(tablet)).teams[0]!.roleUnconfirmed !== true, 120_000);
    expect((await accountOf(tablet)).teams).toMatchObject([{ role: "reader" }]);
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

  it("needs no confirmation if nobody outranks the person", async () => {
    await using mesh = new Mesh();
    const { laptop, recover } = await founder(mesh);
    await (await invited(mesh, laptop, "flat", "ben", "admin")).stop();
    await mesh.keeper().stop();
    const tablet = await recover("tablet", laptop.node.link(laptop.node.open("flat")));
    expect((await accountOf(tablet)).teams[0]).not.toHaveProperty("roleUnconfirmed");
  });
});

it("finds no gap in a backup whose checkpoint a removal has cut, because a restore takes that", async () => {
  await using mesh = new Mesh();
  const { laptop, phrase } = await founder(mesh);
  const ben = await invited(mesh, laptop, "flat", "ben", "admin");
  const data = { store: toHex(dataOf(laptop, "flat").id) };
  await mesh.pass(2_000);
  const sinceMs = BigInt(laptop.node.nowMs);
  await mesh.pass(1_000);
  await ben.client.store.erase(data);
  await mesh.pass(3_000);
  await Promise.all([ben.stop(), mesh.keeper().stop()]);
  await laptop.client.store.keepArchives({ ...data, keepMs: 0n });
  await laptop.client.store.revoke({ store: "flat", member: "ben", sinceMs, force: true });
  const { warnings, backupGaps } = await accountOf(laptop);
  expect(warnings.join()).toContain("has cut the checkpoint");

  const account = await exportOf(laptop, { store: "my-account" });
  const team = await exportOf(laptop, { store: "flat" });
  await laptop.stop();
  const next = await started(mesh, "next");
  for (const backup of [account, team]) await importInto(next, backup, { onlyRoot: true });
  await next.client.node.recoverAccount({ phrase });
  await importInto(next, team);
  expect(await read(next, "flat", "of")).toBe("flat");
  expect(backupGaps).toEqual([]);
});
