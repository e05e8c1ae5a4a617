/** A removal loses nothing that it has not announced. The devices are pages, which meet only through their keeper. */
import { LocalDevice } from "@lattice/handle/host";
import { rows } from "@lattice/rows";
import { expect, it } from "vitest";
import { z } from "zod";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { kvstore } from "@lattice/kvstore";
import { defineApp, problemOf, table, type Problem } from "../src/index.ts";

const titled = { title: z.string() };
const tables = { tasks: table(titled), rules: table(titled, { write: "admins" }) };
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

it.each([
  [{ keepAdmitted: true }, ["ben", "cara"]],
  [{ force: true }, []],
])(
  "a time before the founding needs a choice, and spares the team and the account: %o",
  async (choice, kept) => {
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
    await laptop.account.removeDevice("phone", { ...removal, ...choice });
    await mesh.pass(5_000);
    await mesh.device("laptop").stop();

    const tablet = await on("tablet");
    expect(await tablet.recover({ phrase })).toEqual([]);
    const team = (await tablet.resume())!;
    expect([team.name, (await team.store.keepers()).length]).toEqual(["flat", 1]);
    expect(await stateOf(team)).toMatchObject({ people: [...kept, expect.any(String)], tasks: kept });
    const { drafts } = (await tablet.account.open())!.tables;
    await mesh.until(async () => expect(await drafts.count()).toBe(1));
  },
);

it.each([
  ["uninvite", "online", [], ["ben", "cara", "phone"], []],
  ["uninvite", "offline", [], ["ben", "cara", "phone"], ["joined-meanwhile"]],
  ["remove", "online", [], ["cara", "phone"], []],
  ["remove", "offline", ["members-offline"], ["cara", "phone"], ["joined-meanwhile"]],
  ["force", "online", [], ["cara", "phone"], []],
  ["force", "offline", ["members-offline"], ["phone"], ["admission-cut"]],
  ["lower", "online", [], ["ben", "cara", "phone"], []],
  ["lower", "offline", ["members-offline"], ["ben", "cara", "phone"], ["joined-meanwhile"]],
] as const)(
  "%s on a device that has just opened, %s, after an unseen join",
  async (call, state, announced, people, later) => {
    await using all = await scene();
    const { mesh, keeper, join, stateOf, reopen } = all;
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
        : call === "lower"
          ? ann.setRole("ben", "reader", options)
          : ann.remove("ben", { ...options, force: call === "force" });
    if (state === "online") keeper.start();
    else expect(codesOf((await act({ dryRun: true })) as Problem[])).toEqual(announced);
    expect(await ann.invites()).toMatchObject([{ state: "open", usedCount: 1 }]);
    expect(await act({})).toBeUndefined();
    if (state === "offline") keeper.start();
    const after = await stateOf(ann);
    expect(after).toMatchObject({ people, tasks: people.length > 1 ? ["ben", "cara"] : ["ben"] });
    expect(codesOf(after.problems).sort()).toEqual([...later, ...announced]);
    await expect(join("dan", link)).rejects.toThrow("withdrawn");
    if (later[0] !== "joined-meanwhile") return;
    await ann.remove(after.problems.find(({ code }) => code === later[0])!.advice[0]!.subject!);
    expect((await stateOf(ann)).problems).toEqual([]);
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
  expect(await ann.keepWrites("ben")).toBe(1);
  expect((await stateOf(ann)).problems).not.toContainEqual(missed);
  await ann.remove("ben");
  await ann.store.operations.keepWrites({ member: "ben", untilMs: Math.floor(mesh.clock.now()) });
  await ann.synced();
  expect(await ann.tables.rules.query().ready()).toMatchObject([{ title: "before" }]);
});
