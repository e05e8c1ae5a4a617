/** A keeper names its own faults, and does not blame an invite or a phrase for them. */
import { cpSync, globSync, rmSync, writeFileSync } from "node:fs";
import { codeIn, LatticeError, reasonOf, say } from "@lattice/model";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { allOf, put } from "../../../../test/harness/nodes/steps.ts";
import { KeeperDirectory } from "../../src/index.ts";
import { DAY_MS } from "../kept-team.ts";
import { started } from "../scene.ts";
import {
  accountOf,
  createTeam,
  dataOf,
  findingsOf,
  founder,
  invited,
  read,
  savePhrase,
  write,
} from "./account-scene.ts";

async function problemOf(work: Promise<unknown>) {
  const why = await work.then(() => "no error", reasonOf);
  return { ...codeIn(why), text: say(why) };
}

describe("a restored keeper", () => {
  async function restored(mesh: Mesh) {
    const { laptop, phrase } = await founder(mesh);
    const host = mesh.keeper();
    const backupDirectory = mesh.directoryOf("backup");
    await host.stop();
    const keeper = host.start({ backupDirectory });
    const { generation } = await keeper.backUp();
    const fromMs = Math.floor(keeper.figures().backupMs);
    await write(laptop, "flat", "late");
    const { token } = await laptop.client.store.invite({ store: "flat", role: "writer" });
    const ben = await started(mesh, "ben");
    await createTeam(mesh, ben, "club");
    const latePhrase = await savePhrase(ben);
    await Promise.all([laptop.node.close(), ben.node.close(), host.stop()]);
    rmSync(host.directory, { recursive: true });
    cpSync(generation!, host.directory, { recursive: true });
    await host.start().close();
    host.start();
    const tablet = await started(mesh, "tablet");
    const recover = (words = phrase) =>
      tablet.client.node.recoverAccount({ phrase: words, keeper: host.address() });
    return { tablet, recover, latePhrase, token, fromMs };
  }

  it("warns a recovery once", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { tablet, recover, fromMs } = await restored(mesh);
    const time = new Date(fromMs).toISOString().slice(0, 19);
    expect((await recover()).account!.warnings).toEqual([
      expect.stringContaining(`was restored from a backup of ${time}`),
    ]);
    expect(await read(tablet, "flat", "late")).toBeUndefined();
  });

  it("does not confirm a role, which an admin may have lowered since its backup", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { laptop } = await founder(mesh);
    const phone = await invited(mesh, laptop, "flat", "ben");
    const phrase = await savePhrase(phone);
    const host = mesh.keeper();
    await Promise.all([phone.stop(), host.stop()]);
    const { generation } = await host.start({ backupDirectory: mesh.directoryOf("backup") }).backUp();
    await laptop.client.store.setRole({ store: "flat", member: "ben", role: "reader" });
    await Promise.all([laptop.stop(), host.stop()]);
    rmSync(host.directory, { recursive: true });
    cpSync(generation!, host.directory, { recursive: true });
    host.start();

    const tablet = await started(mesh, "tablet");
    await tablet.client.node.recoverAccount({ phrase, keeper: host.address() });
    const teamOnTablet = async () => (await accountOf(tablet)).teams[0]!;
    expect(await teamOnTablet()).toMatchObject({ role: "writer", roleUnconfirmed: true });
    await started(mesh, "laptop");
    await mesh.until(async () => (await teamOnTablet()).roleUnconfirmed !== true, 120_000);
    expect(await teamOnTablet()).toMatchObject({ role: "reader" });
  });

  it("explains a newer phrase or invite, for 30 days", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { tablet, recover, latePhrase, token, fromMs } = await restored(mesh);
    const join = () => allOf(tablet.node.join(token));
    const expected = { code: "keeper-restored", data: { fromMs } };
    expect(await problemOf(recover(latePhrase))).toMatchObject(expected);
    expect(await problemOf(join())).toMatchObject(expected);
    mesh.skip(31 * DAY_MS);
    expect(await problemOf(recover(latePhrase))).toMatchObject({ code: "account-not-found" });
  });
});

describe("a good invite and a good phrase", () => {
  const fill = (pattern: string) => (directory: string) => {
    for (const path of globSync(`${directory}/teams/${pattern}`))
      writeFileSync(path, new Uint8Array(16_384).fill(7));
  };
  const fillDisk = () => {
    const spy = vi.spyOn(KeeperDirectory.prototype, "open").mockImplementation(() => {
      throw new LatticeError("disk-full", "no room for /secret/path");
    });
    onTestFinished(() => spy.mockRestore());
  };

  it.each([
    ["damaged logs", fill("**/log.db"), "keeper-damaged"],
    ["damaged records", fill("*/team.json*"), "keeper-damaged"],
    ["a full disk", fillDisk, "keeper-out-of-service"],
  ])("are not blamed for %s", async (_, harm, code) => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { laptop, recover } = await founder(mesh);
    const { token } = await laptop.client.store.invite({ store: "flat", role: "writer" });
    await Promise.all([laptop.node.close(), mesh.keeper().stop()]);
    harm(mesh.keeper().directory);
    mesh.keeper().start();
    const ben = await mesh.node("ben");
    const expected = { code, text: expect.stringMatching(/^the keeper has a (damaged copy|full disk)/) };
    // Five wrong invites would be too many.
    for (let count = 0; count < 7; count++)
      expect(await problemOf(allOf(ben.join(token)))).toMatchObject(expected);
    expect(await problemOf(recover())).toMatchObject(expected);
  });
});

it("members hear that the keeper's disk is full", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { laptop } = await founder(mesh);
  using _ = vi.spyOn(KeeperDirectory.prototype, "freeBytes").mockReturnValue(0);
  await mesh.pass(6_000);
  await put(dataOf(laptop, "flat"), "k", "v");
  expect((await laptop.client.store.listKeepers({ store: "flat" })).keepers).toMatchObject([
    {
      summary: "lacks 1 write, because its disk is full",
      quota: { outage: "its disk is full" },
    },
  ]);
  expect(findingsOf(laptop)).toContain("its disk is full");
  await expect(write(laptop, "flat", "k")).rejects.toThrow("its disk is full");
});
