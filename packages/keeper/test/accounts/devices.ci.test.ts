import { expect, it } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { allOf, createRoot } from "../../../../test/harness/nodes/steps.ts";
import { started } from "../scene.ts";
import {
  accountOf,
  createTeam,
  dataOf,
  devicesIn,
  findingsOf,
  founder,
  invited,
  linked,
  read,
  savePhrase,
  teamsOf,
  write,
} from "./account-scene.ts";

it("creates an encrypted team with a window, which is saved only once the phrase is typed back", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  mesh.keeper().start();
  const laptop = await started(mesh, "laptop");
  await createTeam(mesh, laptop, "flat");
  expect(laptop.node.resolve("flat").row.isEncrypted).toBe(true);
  expect(dataOf(laptop, "flat").history.windowMs).toBe(30 * 86_400_000);
  expect(await accountOf(laptop)).toMatchObject({
    saved: false,
    warnings: [expect.stringContaining("only on this device")],
  });
  await expect(laptop.client.node.linkDevice({})).rejects.toThrow("only on this device");
  const { phrase: other } = await laptop.client.node.newPhrase({});
  await expect(laptop.client.node.confirmPhrase({ phrase: other })).rejects.toThrow(
    "another recovery phrase",
  );
  const phrase = await savePhrase(laptop);
  expect(await accountOf(laptop)).toMatchObject({ saved: true, warnings: [] });
  expect(await laptop.client.node.showPhrase({})).toEqual({ phrase: "" });
  expect(await mesh.keeper().leaked([phrase, "flat"])).toEqual([]);
  expect(await laptop.diskText()).not.toContain(phrase);
  expect(mesh.warnings).toEqual([]);
});

it("adds a device to present and future teams with one link, also while it sleeps", async () => {
  await using mesh = new Mesh();
  const { laptop } = await founder(mesh, ["flat", "work"]);
  const phone = await linked(mesh, laptop, "phone");
  expect(await read(phone, "work", "of")).toBe("work");
  await phone.stop();
  const ben = await started(mesh, "ben");
  await createTeam(mesh, ben, "band");
  await invited(mesh, ben, "band", laptop, "admin");
  await createTeam(mesh, laptop, "club");
  await Promise.all([laptop.stop(), ben.stop()]);
  await phone.start();
  await mesh.until(async () =>
    expect(await teamsOf(phone)).toEqual(["band", "club", "flat", "work"].map((name) => `${name}: member`)),
  );
  expect((await accountOf(phone)).teams.map(({ role }) => role)).toEqual([
    "admin",
    "owner",
    "owner",
    "owner",
  ]);
  expect(await read(phone, "band", "of")).toBe("band");
  await write(phone, "club", "by", "phone");
  // The phone knows the public key of the phrase, so its own teams are covered too.
  await createTeam(mesh, phone, "choir");
  await laptop.start();
  await mesh.until(async () => expect(await read(laptop, "choir", "of")).toBe("choir"));
  expect(mesh.warnings).toEqual([]);
});

it("does not call a link done while its maker is off, and finishes at its next start", async () => {
  await using mesh = new Mesh();
  const { laptop } = await founder(mesh);
  const { token: link } = await laptop.client.node.linkDevice({});
  await laptop.stop();
  const phone = await started(mesh, "phone");
  expect(await phone.client.node.joinAccount({ link })).toMatchObject({
    done: false,
    account: { teams: [{ state: "missing" }], saved: false },
  });
  expect(findingsOf(phone)).toContain('team "flat" is not on this device');
  await laptop.start();
  await mesh.until(async () => expect(await read(phone, "flat", "of")).toBe("flat"), 120_000);
});

it("keeps links and invites apart, and lets no account merge or get a second person", async () => {
  await using mesh = new Mesh();
  const { laptop } = await founder(mesh);
  const { token: link } = await laptop.client.node.linkDevice({});
  const { token } = await laptop.client.store.invite({ store: "flat", role: "writer" });
  const ben = await started(mesh, "ben");
  for (const join of [ben.client.node.join, ben.client.node.joinTeam])
    await expect(allOf(join({ token: link }))).rejects.toThrow("adds a device to somebody's account");
  await expect(ben.client.node.joinAccount({ link: token })).rejects.toThrow("not the link of an account");
  await allOf(ben.client.node.joinTeam({ token }));
  await expect(ben.client.node.joinAccount({ link })).rejects.toMatchObject({ code: "already-exists" });
  await expect(laptop.client.store.invite({ store: "my-account", role: "writer" })).rejects.toThrow(
    "an account has one person",
  );
  const { phrase } = await laptop.client.node.newPhrase({});
  await expect(laptop.client.node.createPerson({ phrase, force: true })).rejects.toThrow(
    "cannot be replaced",
  );
});

it("has no account after a refused team, and replaces an empty one", async () => {
  await using mesh = new Mesh();
  const { laptop } = await founder(mesh);
  const phone = await started(mesh, "phone");
  await expect(createTeam(mesh, phone, "mine", { expiresMs: 1 })).rejects.toThrow("expired");
  expect(phone.node.entries()).toEqual([]);
  await (await phone.node.account()).ensure();
  expect(findingsOf(phone)).toBe("");
  const { token: link } = await laptop.client.node.linkDevice({});
  expect(await phone.client.node.joinAccount({ link })).toMatchObject({
    done: true,
    account: { phraseSaved: true },
  });
});

it("gives the other devices no store that a released command has made, until the account is saved", async () => {
  await using mesh = new Mesh();
  const { laptop } = await founder(mesh);
  const phone = await linked(mesh, laptop, "phone");
  await createRoot(laptop.node, "notes");
  await mesh.pass(20_000);
  expect(devicesIn(laptop, "notes")).toEqual(["laptop"]);
  expect((await accountOf(laptop)).warnings).toEqual([
    expect.stringContaining("notes: it is not in the account"),
  ]);
  await laptop.client.node.saveAccount({});
  await mesh.until(async () => expect(await teamsOf(phone)).toContain("notes: member"), 60_000);
});

it("neither asks to save the account nor calls it saved while a new team is on its way there", async () => {
  await using mesh = new Mesh();
  const { laptop } = await founder(mesh);
  await mesh.until(async () => (await accountOf(laptop)).saved);
  const creating = createTeam(mesh, laptop, "club");
  const seen = new Set<string>();
  await mesh.until(async () => {
    const isOpen = laptop.node.entries().some(({ store }) => store?.system.name() === "club");
    const { teams, saved, warnings } = await laptop.client.node.getAccount({});
    const asks = warnings.join().includes("not in the account");
    if (isOpen && teams.length === 1) seen.add(`saved: ${saved}, asks: ${asks}`);
    return teams.length === 2;
  });
  await creating;
  expect([...seen]).toEqual(["saved: false, asks: false"]);
});
