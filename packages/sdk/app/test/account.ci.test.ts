import { rmSync } from "node:fs";
import { join } from "node:path";
import { LatticeError } from "@lattice/model";
import { folderDevice, openRuntime } from "@lattice/runtime";
import { keeperToken, openKeeper } from "@lattice/runtime/keeper";
import { strFromU8, unzipSync } from "fflate";
import { expect, it, onTestFinished, vi } from "vitest";
import { z } from "zod";
import { temporaryDirectory } from "../../../../test/harness/temporary-directory.ts";
import { until } from "../../../../test/harness/until.ts";
import { defineApp, file, problemOf, richText, table, type Problem } from "../src/index.ts";

const tables = { tasks: table({ title: z.string() }) };
const own = { drafts: table({ text: z.string() }) };

async function scene() {
  const folder = temporaryDirectory();
  const dataDirectory = join(folder, "keeper");
  const keeper = await openKeeper({
    dataDirectory,
    listen: [{ host: "127.0.0.1", port: 0 }],
    browsers: false,
  });
  onTestFinished(() => keeper.close());
  const app = defineApp({ tables, account: { keeper: keeper.addresses[0], tables: own } });
  const deviceOf = (name: string) => {
    const device = folderDevice(join(folder, name), { listen: [] });
    onTestFinished(() => device.signOut({ force: true }));
    return device;
  };
  return {
    folder,
    keeper,
    deviceOf,
    on: (name: string) => app.on({ device: deviceOf(name) }),
    token: (limits = {}) => keeperToken({ dataDirectory, account: "app", ...limits }),
  };
}

type AnyApp = Pick<ReturnType<typeof defineApp>, "teams"> & {
  account: Pick<ReturnType<typeof defineApp>["account"], "showPhrase" | "confirmPhrase">;
};

async function savePhrase({ account }: AnyApp): Promise<string> {
  const phrase = (await account.showPhrase())!;
  await account.confirmPhrase(phrase);
  return phrase;
}

const problemIn = (failing: Promise<unknown>): Promise<Problem | undefined> =>
  failing.then(() => undefined, problemOf);
const namesOf = async ({ teams }: AnyApp) => (await teams.ready()).map(({ name }) => name);

it("signs out only once the phrase brings everything back, and returns to all teams and the private tables", async () => {
  const { on, token } = await scene();
  const app = on("laptop");
  expect([await app.teams.ready(), await app.account.open(), await app.resume()]).toEqual([
    [],
    undefined,
    undefined,
  ]);
  const flat = await app.create({ name: "flat", token: token() });
  const work = await app.create({ name: "work", token: token() });
  await work.tables.tasks.insert({ title: "Ship it" });
  await (await app.account.open())!.tables.drafts.insertMany([{ text: "Dear diary" }]);
  await app.account.rename("Ann");
  const unsaved = expect.objectContaining({
    code: "phrase-unsaved",
    advice: expect.arrayContaining([expect.objectContaining({ kind: "confirm-phrase" })]),
  });
  expect(await problemIn(flat.signOut())).toEqual(unsaved);
  await until(async () => expect((await app.account.status.ready()).problems).toContainEqual(unsaved));
  const phrase = await savePhrase(app);
  await until(async () => expect(await app.account.isSaved.ready()).toBe(true));
  await app.account.signOut();
  await until(async () =>
    expect(await app.account.status.ready()).toMatchObject({ state: "none", teams: [] }),
  );

  expect(await problemIn(app.recover({ phrase: await app.newPhrase() }))).toMatchObject({
    code: "account-not-found",
  });
  expect(await app.recover({ phrase, name: "tablet" })).toEqual([]);
  await until(async () => expect(await namesOf(app)).toEqual(["flat", "work"]));
  expect((await app.resume())!.name).toBe("flat");
  const again = (await app.resume({ store: work.id }))!;
  expect(await again.tables.tasks.list()).toMatchObject([{ title: "Ship it", $author: { name: "Ann" } }]);
  expect(await (await app.account.open())!.tables.drafts.list()).toMatchObject([{ text: "Dear diary" }]);
});

it("links a device, asks for the phrase before it removes an older one, and takes a device that signs out off the list", async () => {
  const { on, token } = await scene();
  const laptop = on("laptop");
  const phone = on("phone");
  const tablet = on("tablet");
  const flat = await laptop.create({ name: "flat", token: token() });
  const phrase = await savePhrase(laptop);
  for (const [name, app] of Object.entries({ phone, tablet })) {
    const link = await laptop.account.link();
    expect(await problemIn(app.join(link))).toMatchObject({ code: "link-for-account" });
    expect(await Promise.all([laptop.account.linked(link), app.joinAccount(link, { name })])).toEqual([
      { name, isDone: true },
      { isDone: true },
    ]);
  }
  await tablet.account.signOut();
  const team = (await phone.resume())!;
  await until(async () => expect((await phone.account.status.ready()).devices).toHaveLength(2));
  const [older] = (await phone.account.status.ready()).devices;
  expect(await problemIn(phone.account.removeDevice(older!))).toMatchObject({ code: "phrase-needed" });
  expect(await phone.account.removeDevice(older!, { phrase })).toEqual([]);
  await until(async () => expect((await team.me.ready()).devices).toMatchObject([{ name: "phone" }]));
  await until(async () => expect((await flat.status.ready()).problems).toMatchObject([{ code: "removed" }]));
});

it("removes a device from the account although one store wants another phrase", async () => {
  const { folder, on } = await scene();
  const open = (name: string) => openRuntime({ dataDirectory: join(folder, name), serve: false });
  let phrase = "";
  {
    await using laptop = await open("laptop");
    await using phone = await open("phone");
    const { node, store } = laptop.client;
    await node.createPerson(await node.newPhrase({}));
    await store.create({ name: "old" });
    const { token } = await store.addDevice({ store: "old" });
    for await (const _step of phone.client.node.join({ token }));
    await node.saveAccount({ force: true });
    await node.confirmPhrase(({ phrase } = await node.showPhrase({})));
    await phone.client.node.joinAccount({ link: (await node.linkDevice({})).token });
  }
  const { account } = on("phone");
  const [laptop] = (await account.status.ready()).devices;
  const problem = await problemIn(account.removeDevice(laptop!, { phrase, force: true }));
  expect(problem?.text).toMatch(/some teams still have the device.*old/);
  await until(async () => expect((await account.status.ready()).devices).toHaveLength(1));
});

it("does not sign out while another team has a text that it cannot save", async () => {
  const { deviceOf, token } = await scene();
  const app = defineApp({ tables: { notes: table({ body: richText() }) }, account: {} }).on({
    device: deviceOf("ann"),
  });
  const flat = await app.create({ name: "flat", token: token() });
  const work = await app.create({ name: "work", token: token() });
  await savePhrase(app);
  const { notes } = work.tables;
  const { doc } = await (await notes.get(await notes.insert({})))!.body.open();
  const refusal = new LatticeError("resource-exhausted", "the disk is full");
  work.onError(() => undefined);
  vi.spyOn(work.tablesStore.client, "pushText").mockRejectedValue(refusal);
  doc.getText("text").insert(0, "x");
  await expect(flat.signOut()).rejects.toBe(refusal);
  await work.close();
});

it("recovers in a folder that has lost its identity", async () => {
  const { on, folder, token } = await scene();
  const app = on("ann");
  const team = await app.create({ name: "flat", token: token() });
  await team.tables.tasks.insert({ title: "Sign" });
  const phrase = await savePhrase(app);
  await team.confirmed();
  await team.close();
  rmSync(join(folder, "ann/identity.key"));
  expect(await app.resume()).toBeUndefined();
  expect(await app.recover({ phrase })).toEqual([]);
  expect(await (await app.resume())!.tables.tasks.count()).toBe(1);
});

it("exports the rows and files that only another version knows, under safe names", async () => {
  const { on, deviceOf, token } = await scene();
  const newer = defineApp({ tables: { ...tables, scans: table({ scan: file() }) }, account: {} }).on({
    device: deviceOf("ben"),
  });
  const his = await newer.create({ name: "../flat", token: token() });
  await his.tables.scans.insert({ scan: await his.upload(new Blob(["%PDF"]), { name: "../lease.pdf" }) });
  await his.tables.tasks.insert({ title: "Sign" });
  await his.confirmed();
  const app = on("ann");
  await app.join(await his.invite());
  await (await app.account.open())!.tables.drafts.insert({ text: "Dear diary" });
  const files = unzipSync(new Uint8Array(await (await app.account.export()).arrayBuffer()));
  const read = (path: string) => JSON.parse(strFromU8(files[path]!));
  const [{ folder }] = read("account.json")["teams"];
  expect(Object.keys(files).filter((path) => path.split("/").includes(".."))).toEqual([]);
  expect([read(`${folder}/tasks.jsonl`)["title"], read("private/drafts.jsonl")["text"]]).toEqual([
    "Sign",
    "Dear diary",
  ]);
  expect(strFromU8(files[read(`${folder}/scans.jsonl`)["scan"].path]!)).toBe("%PDF");
});

it("exports the values that have lost a conflict", async () => {
  const { on, token } = await scene();
  const app = on("ann");
  const team = await app.create({ name: "account.json", token: token() });
  const id = await team.tables.tasks.insert({ title: "Sign" });
  const stale = (await team.tables.tasks.get(id))!;
  await team.confirmed();
  await (await on("ben").join(await team.invite())).tables.tasks.update(id, { title: "Read" });
  await until(async () => expect((await team.tables.tasks.get(id))!.title).toBe("Read"));
  await stale.$set({ title: "Tear up" });
  const files = unzipSync(new Uint8Array(await (await app.account.export()).arrayBuffer()));
  expect(JSON.parse(strFromU8(files["account (2).json/tasks.jsonl"]!))).toMatchObject({
    title: "Tear up",
    $conflicts: { title: ["Read"] },
  });
});

it("leaves and destroys teams, and deletes the account, but abandons no shared team", async () => {
  const { on, token } = await scene();
  const ann = on("ann");
  const ben = on("ben");
  const flat = await ann.create({ name: "flat", token: token() });
  const club = await ann.create({ name: "club", token: token() });
  await ben.join(await flat.invite());
  const his = await ben.join(await club.invite());
  const phrase = await savePhrase(ben);
  expect(await problemIn(his.destroy())).toMatchObject({ code: "permission-denied" });
  expect(await problemIn(his.leave())).toMatchObject({ code: "phrase-needed" });
  // A page shows its next view after this code, and fails with any other.
  const codes = new Set<string>();
  for (const { me, status, members, tables: rows } of [his, club])
    for (const live of [me, status, members, rows.tasks.query()]) {
      live.subscribe(({ error }) => error && codes.add(`${error.code}: ${error.message}`));
      await live.ready();
    }
  expect(await his.leave({ phrase })).toEqual([]);
  expect(await club.destroy()).toEqual([]);
  expect([...codes].filter((code) => !code.startsWith("closed"))).toEqual([]);
  await until(async () => expect([await namesOf(ann), await namesOf(ben)]).toEqual([["flat"], ["flat"]]));
  expect(await problemIn(ann.account.delete())).toMatchObject({ code: "only-owner", data: { team: "flat" } });
  expect(await ben.account.delete({ phrase })).toEqual([]);
  expect(await ben.resume()).toBeUndefined();
  await until(async () => expect((await flat.members.ready()).filter(({ role }) => role)).toHaveLength(1));
});

it("brings the team of an earlier version into the account, and drops none in silence before", async () => {
  const { on, deviceOf, token, keeper } = await scene();
  const device = deviceOf("laptop");
  const older = defineApp({ tables }).on({ device });
  await expect(older.account.showPhrase()).rejects.toThrow("give defineApp the option account");
  const phrase = await older.newPhrase();
  await (await older.create({ name: "old", token: token(), phrase })).close();
  const app = defineApp({ tables, account: { keeper: keeper.addresses[0] } }).on({ device });
  expect(await problemIn(app.create({ name: "new", token: token() }))).toMatchObject({
    code: "phrase-needed",
  });
  await app.create({ name: "new", token: token(), phrase });
  expect(await problemIn(app.account.signOut())).toMatchObject({
    code: "team-not-in-account",
    data: { team: "old" },
  });
  await app.account.save();
  await app.account.signOut();
  const tablet = on("tablet");
  await tablet.recover({ phrase });
  expect(await namesOf(tablet)).toEqual(["new", "old"]);
});

it("reports a full quota with its figures, and names the team in the status of the account", async () => {
  const { on, token } = await scene();
  const app = on("ann");
  const team = await app.create({ name: "flat", token: token({ quotaBytes: 2 ** 21 }) });
  await savePhrase(app);
  await until(async () => {
    await team.tables.tasks.insert({ title: crypto.getRandomValues(new Uint8Array(60_000)).join("") });
    expect((await app.account.status.ready()).problems).toContainEqual(
      expect.objectContaining({ code: "team-not-kept", data: { team: "flat", cause: "quota-full" } }),
    );
    expect((await team.status.ready()).problems).toContainEqual(
      expect.objectContaining({ code: "quota-full", data: expect.objectContaining({ quotaBytes: 2 ** 21 }) }),
    );
  });
});

it("does not count as saved once a write has returned that the keeper lacks", async () => {
  const { on, token, keeper } = await scene();
  const app = on("laptop");
  const team = await app.create({ name: "flat", token: token() });
  const drafts = (await app.account.open())!.tables.drafts;
  await savePhrase(app);
  onTestFinished(app.account.status.subscribe(() => undefined));
  const saved = () => app.account.status.getSnapshot().value;
  await until(() => saved().isSaved);
  await drafts.insert({ text: "Dear diary" });
  expect(saved()).toMatchObject({ isSaved: false, teams: [{ isSaved: true }] });
  await until(() => saved().isSaved);
  await keeper.close();
  await team.tables.tasks.insert({ title: "Ship it" });
  expect(saved()).toMatchObject({ isSaved: false, teams: [{ isSaved: false }] });
});

it("has no account after its first team is refused, and then creates one", async () => {
  const { on, token } = await scene();
  const app = on("laptop");
  onTestFinished(app.account.status.subscribe(() => undefined));
  await app.account.status.ready();
  await expect(app.create({ name: "flat", token: token({ expiresInMs: 1 }) })).rejects.toThrow("expired");
  expect(await app.account.open()).toBeUndefined();
  await app.create({ name: "flat", token: token() });
  await (await app.account.open())!.tables.drafts.insert({ text: "Dear diary" });
  await until(async () => expect(await namesOf(app)).toEqual(["flat"]));
});
