/** A removal loses nothing that it has not announced. The devices are pages, which meet only through their keeper. */
import { LocalDevice } from "@lattice/handle/host";
import { rows } from "@lattice/rows";
import { expect, it } from "vitest";
import { z } from "zod";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { allOf } from "../../../../test/harness/nodes/steps.ts";
import { kvstore } from "@lattice/kvstore";
import { defineApp, file, problemOf, table, type Problem } from "../src/index.ts";

const titled = { title: z.string() };
const tables = {
  tasks: table(titled),
  rules: table(titled, { write: "admins" }),
  scans: table({ scan: file() }),
};
const codesOf = (problems: readonly Problem[]) => [...new Set(problems.map(({ code }) => code))];

async function scene() {
  const mesh = new Mesh({
    types: [kvstore, rows],
    wrap: ({ transport }) => void Object.assign(transport, { isPage: true, addresses: () => [] }),
  });
  const keeper = mesh.keeper();
  keeper.start();
  const app = defineApp({ tables, account: { keeper: keeper.address(), tables: { drafts: table(titled) } } });
  const on = async (name: string) => {
    const node = await mesh.node(name);
    await node.setName(name);
    // This throws while the device is off. An app would ask a closed node again without end.
    const start = async () => ({ node: mesh.device(name).node, close: async () => undefined });
    return app.on({ device: new LocalDevice({ start, erase: () => undefined }) });
  };
  const phone = await on("phone");
  const ann = await phone.create({ name: "flat", token: keeper.token() });
  type Team = typeof ann;
  const join = async (name: string, invite: string): Promise<Team> => {
    const team = await (await on(name)).join(invite);
    await team.tables.tasks.insert({ title: name });
    await mesh.pass(1_000);
    return team;
  };
  const stateOf = async (team: Team) => {
    await team.synced();
    await mesh.pass(2_000);
    // A notice about the keeper lasts until its receipt is here.
    await team.confirmed();
    const { problems = [] } = await team.store.status();
    return {
      people: (await team.members.ready()).flatMap(({ name, role }) => (role ? name : [])).sort(),
      tasks: (await team.tables.tasks.query().ready()).map(({ title }) => title).sort(),
      problems,
    };
  };
  const reopen = async (name: string): Promise<Team> => (await (await on(name)).resume())!;
  return {
    mesh,
    keeper,
    on,
    phone,
    ann,
    join,
    stateOf,
    reopen,
    [Symbol.asyncDispose]: () => mesh[Symbol.asyncDispose](),
  };
}

it("a time before the founding needs a choice, and spares the team and the account", async () => {
  await using all = await scene();
  const { mesh, on, phone, ann, join, stateOf } = all;
  const phrase = (await phone.account.showPhrase())!;
  await phone.account.confirmPhrase(phrase);
  const ben = await join("ben", await ann.invite({ role: "admin" }));
  await join("cara", await ben.invite());
  await ann.tables.tasks.insert({ title: "phone" });
  mesh.skip(120_000);
  await phone.account.open();
  await mesh.pass(3_000);
  await mesh.device("phone").stop();
  const laptop = await on("laptop");
  await laptop.recover({ phrase });
  await (await laptop.account.open())!.tables.drafts.insert({ title: "mine" });
  const removal = { since: 1, phrase };
  const evicts = {
    code: "would-evict",
    data: { members: expect.stringMatching(/^(ben, cara|cara, ben)$/) },
    advice: [{ kind: "keep-admitted" }, { kind: "force" }],
  };
  for (const from of [laptop.account, (await laptop.resume()) as unknown as typeof laptop.account]) {
    expect(codesOf(await from.removeDevice("phone", { ...removal, dryRun: true })).sort()).toEqual([
      "would-cut",
      "would-evict",
    ]);
    expect(await from.removeDevice("phone", removal).catch(problemOf)).toMatchObject(evicts);
  }
  expect((await mesh.device("laptop").client.node.getAccount({})).devices).toHaveLength(2);
  await laptop.account.removeDevice("phone", { ...removal, force: true });
  await mesh.pass(5_000);
  await mesh.device("laptop").stop();

  const tablet = await on("tablet");
  expect(await tablet.recover({ phrase })).toEqual([]);
  const team = (await tablet.resume())!;
  expect([team.name, (await team.store.keepers()).length]).toEqual(["flat", 1]);
  expect(await stateOf(team)).toMatchObject({ people: [expect.any(String)], tasks: [] });
  const { drafts } = (await tablet.account.open())!.tables;
  await mesh.until(async () => expect(await drafts.count()).toBe(1));
});

it.each([
  ["uninvite", "offline", [], ["ben", "cara", "phone"], ["joined-meanwhile"]],
  ["remove", "offline", ["members-offline"], ["cara", "phone"], ["joined-meanwhile"]],
  ["force", "online", [], ["cara", "phone"], []],
  ["force", "offline", ["members-offline"], ["phone"], ["admission-cut"]],
] as const)(
  "%s on a device that has just opened, %s, after an unseen join",
  async (call, state, announced, people, later) => {
    await using all = await scene();
    const { mesh, keeper, join, stateOf, reopen } = all;
    await savedPhrase(all.phone);
    const link = await all.ann.invite({ uses: 20 });
    await join("ben", link);
    const [invite] = await all.ann.invites();
    await mesh.device("phone").stop();
    await join("cara", link);
    for (const name of ["ben", "cara"]) await mesh.device(name).stop();
    await keeper.stop();
    const ann = await reopen("phone");
    const act = (options: object): Promise<unknown> =>
      call === "uninvite"
        ? ann.uninvite(invite!, options)
        : ann.remove("ben", { ...options, force: call === "force" });
    const [linkEnds, linkEnded] = call !== "uninvite" ? [["would-end-link"], ["group-link-ended"]] : [[], []];
    if (state === "online") keeper.start();
    else expect(codesOf((await act({ dryRun: true })) as Problem[])).toEqual([...linkEnds, ...announced]);
    expect(await ann.invites()).toMatchObject([{ state: "open", usedCount: 1 }]);
    expect(await act({})).toBeUndefined();
    if (state === "offline") keeper.start();
    const after = await stateOf(ann);
    expect(after).toMatchObject({ people, tasks: people.length > 1 ? ["ben", "cara"] : ["ben"] });
    expect(codesOf(after.problems).sort()).toEqual([...linkEnded, ...later, ...announced].sort());
    await expect(join("dan", link)).rejects.toThrow("withdrawn");
    if (later[0] !== "joined-meanwhile") return;
    await ann.remove(after.problems.find(({ code }) => code === later[0])!.advice[0]!.subject!);
    expect(codesOf((await stateOf(ann)).problems)).toEqual(linkEnded);
  },
);

it("reports and keeps the earlier writes of a lowered admin, but not the later ones", async () => {
  await using all = await scene();
  const { mesh, keeper, ann, join, stateOf } = all;
  const ben = await join("ben", await ann.invite({ role: "admin" }));
  await keeper.stop();
  await ben.tables.rules.insert({ title: "before" });
  await mesh.pass(1_000);
  await ann.setRole("ben", "writer");
  await ben.tables.rules.insert({ title: "after" });
  keeper.start();
  await ben.synced();
  const missed = expect.objectContaining({
    code: "writes-missed",
    data: expect.objectContaining({ count: 1 }),
  });
  expect((await stateOf(ann)).problems).toContainEqual(missed);
  const { advice } = (await ann.status.ready()).problems.find(({ code }) => code === "writes-missed")!;
  expect(await ann.keepWrites(advice[0]!.subject!)).toBe(1);
  expect((await stateOf(ann)).problems).not.toContainEqual(missed);
  await ann.remove("ben");
  await ann.store.operations.keepWrites({ member: "ben", untilMs: Math.floor(mesh.clock.now()) });
  await ann.synced();
  expect(await ann.tables.rules.query().ready()).toMatchObject([{ title: "before" }]);
});

it("tells the admin of what a removed page has written offline, and keeps it on request", async () => {
  await using all = await scene();
  const { mesh, keeper, ann, join, stateOf } = all;
  const ben = await join("ben", await ann.invite());
  mesh.cut(mesh.device("ben"), keeper);
  await ben.tables.tasks.insert({ title: "offline" });
  await ann.remove("ben");
  await ann.tables.tasks.insert({ title: "secret" });
  mesh.heal(mesh.device("ben"), keeper);
  await mesh.pass(10_000);
  const { tasks, problems } = await stateOf(ann);
  expect([tasks, codesOf(problems)]).toEqual([["ben", "secret"], expect.arrayContaining(["writes-missed"])]);
  expect(
    await ann.keepWrites(problems.find(({ code }) => code === "writes-missed")!.advice[0]!.subject!),
  ).toBe(1);
  expect((await stateOf(ann)).tasks).toEqual(["ben", "offline", "secret"]);
  expect(await ben.tables.tasks.count()).toBe(2);
});

it("a readmitted page passes the file of its cut write on before its account goes", async () => {
  await using all = await scene();
  const { mesh, keeper, on, ann, stateOf } = all;
  const app = await on("ben");
  const ben = await app.join(await ann.invite());
  const phrase = await savedPhrase(app);
  await ben.confirmed();
  mesh.cut(mesh.device("ben"), keeper);
  await ben.tables.scans.insert({ scan: await ben.upload(new Blob(["%PDF"]), { name: "lease.pdf" }) });
  await ann.remove("ben");
  await ann.readmit((await ann.formerMembers.ready())[0]!);
  mesh.heal(mesh.device("ben"), keeper);
  await mesh.pass(10_000);
  expect(await ben.tables.scans.count()).toBe(0);
  await app.account.delete({ phrase });
  const { problems } = await stateOf(ann);
  await ann.keepWrites(problems.find(({ code }) => code === "writes-missed")!.advice[0]!.subject!);
  const [row] = await ann.tables.scans.list();
  expect(await (await row!.scan!.blob()).text()).toBe("%PDF");
});

async function savedPhrase({ account }: Awaited<ReturnType<typeof scene>>["phone"]): Promise<string> {
  const phrase = (await account.showPhrase())!;
  await account.confirmPhrase(phrase);
  return phrase;
}

it("a time names people who have only a phrase, and the writes of those who have left", async () => {
  await using all = await scene();
  const { mesh, on, ann, join } = all;
  const ben = await join("ben", await ann.invite({ role: "admin" }));
  await (await join("eve", await ben.invite())).leave();
  await mesh.pass(3_000);
  const removal = { member: "ben", sinceMs: Math.floor(mesh.clock.now()) };
  await join("cara", await ben.invite());
  const cara = await on("cara");
  await savedPhrase(cara);
  await cara.account.signOut();
  await (await join("dan", await ben.invite())).leave();
  expect(await ann.store.operations.revoke(removal).catch(problemOf)).toMatchObject({
    code: "would-evict",
    data: { members: "cara" },
  });
  const { warnings: losses } = await ann.store.operations.revoke({ ...removal, dryRun: true });
  expect(losses.flatMap(({ code, data }) => (code === "would-cut" ? data.member : [])).sort()).toEqual([
    "ben",
    "cara",
    "dan",
  ]);
});

it("warns if the sync before a cut times out", async () => {
  await using all = await scene();
  const { mesh, ann, join } = all;
  await join("ben", await ann.invite());
  await ann.synced();
  mesh.network.cut("keeper", "phone");
  expect(codesOf(await ann.remove("ben", { force: true, dryRun: true }))).toContain("members-offline");
});

it("an offline uninvite of a link for a device keeps no unseen user", async () => {
  await using all = await scene();
  const { mesh, keeper, on, stateOf, reopen } = all;
  await savedPhrase(all.phone);
  const { token } = await mesh.device("phone").client.store.addDevice({ store: "flat" });
  const [invite] = await all.ann.invites();
  await mesh.device("phone").stop();
  await (await on("other")).join(token);
  await mesh.device("other").stop();
  await keeper.stop();
  const ann = await reopen("phone");
  await ann.uninvite(invite!);
  keeper.start();
  await stateOf(ann);
  expect((await ann.me.ready()).devices).toHaveLength(1);
});

it("closes a withdrawn link only after a sync with every keeper", async () => {
  await using all = await scene();
  const { mesh, keeper, join, stateOf, reopen } = all;
  const second = mesh.keeper("second");
  second.start();
  await all.ann.store.addKeeper({ token: second.token() });
  const link = await all.ann.invite({ uses: 20 });
  const [invite] = await all.ann.invites();
  await mesh.device("phone").stop();
  await second.stop();
  await join("cara", link);
  await mesh.device("cara").stop();
  await keeper.stop();
  const ann = await reopen("phone");
  await ann.uninvite(invite!);
  second.start();
  await stateOf(ann);
  keeper.start();
  await mesh.pass(60_000);
  expect(await stateOf(ann)).toMatchObject({ people: ["cara", "phone"], tasks: ["cara"] });
  const { system } = mesh.device("phone").node.resolve("flat").store!;
  expect([...system.ops()].some(({ op }) => op.op.oneofKind === "revoke")).toBe(true);
});

it("a dry run names the teams that it cannot look into", async () => {
  await using all = await scene();
  const { on, phone } = all;
  const phrase = await savedPhrase(phone);
  const laptop = await on("laptop");
  await laptop.recover({ phrase });
  await (await laptop.resume())!.store.forget({ force: true });
  const dryRun = async () =>
    codesOf(await laptop.account.removeDevice("phone", { since: 1, phrase, dryRun: true }));
  expect(await dryRun()).toContain("team-missing");
  await laptop.recover({ phrase });
  expect(await dryRun()).not.toContain("team-missing");
});

it("warns of a device that a readmission has revived after its removal from the account", async () => {
  await using all = await scene();
  const { mesh, on, ann, stateOf } = all;
  const ben = await on("ben");
  const his = await ben.join(await ann.invite());
  const phrase = await savedPhrase(ben);
  await (await on("lost")).recover({ phrase });
  await mesh.pass(3_000);
  await mesh.device("lost").stop();
  await his.leave({ phrase });
  await ben.account.removeDevice("lost", { phrase });
  await stateOf(ann);
  await ann.readmit((await ann.formerMembers.ready())[0]!);
  const back = await ben.join(await ann.invite({ uses: 5 }));
  const warning = async () =>
    (await stateOf(back)).problems.find(({ code }) => code === "device-still-in-team");
  await ben.account.removeDevice((await warning())!.advice[0]!.subject!, { phrase });
  expect(await warning()).toBeUndefined();
});

it.each([
  ["removed", "invite"],
  ["removed", "find"],
  ["left", "link"],
])("an old copy finds the next keeper: %s, %s", async (how, way) => {
  await using all = await scene();
  const { mesh, keeper, on, ann, join, stateOf } = all;
  await join("ben", await ann.invite());
  if (how === "left") await mesh.device("ben").client.node.leaveTeam({ team: "flat" });
  else await ann.remove("ben");
  await mesh.pass(3_000);
  await mesh.device("ben").stop();
  const [first] = await ann.store.keepers();
  const second = mesh.keeper("second");
  second.start();
  await ann.store.addKeeper({ token: second.token() });
  await ann.store.removeKeeper(first!.key);
  await keeper.stop();
  await ann.readmit((await ann.formerMembers.ready())[0]!);
  const app = await on("ben");
  const token = await (way === "link" ? ann.link() : ann.invite());
  // An app that lists itself as a member first waits in real time, and then makes one of these calls.
  const { node } = mesh.device("ben");
  if (how === "removed") await (way === "find" ? node.findByLink(token) : allOf(node.join(token)));
  const ben = how === "removed" ? (await app.resume())! : await app.join(token);
  await ben.tables.tasks.insert({ title: "back" });
  await mesh.pass(5_000);
  expect((await stateOf(ann)).tasks).toEqual(["back", "ben"]);
});

it("an early time spares the keeper of a copied team with two children", async () => {
  await using all = await scene();
  const { mesh, keeper, on, phone, ann } = all;
  const phrase = await savedPhrase(phone);
  await mesh.device("phone").client.store.create({ name: "more", parent: "flat" });
  const copy = await ann.copy({ name: "copy", token: keeper.token() });
  await copy.confirmed();
  await mesh.device("phone").stop();
  const laptop = await on("laptop");
  await laptop.recover({ phrase });
  await laptop.account.removeDevice("phone", { since: 1, phrase, force: true });
  const { node } = mesh.device("laptop");
  expect(node.keepersOf(node.resolve("copy").store!)).toHaveLength(1);
});
