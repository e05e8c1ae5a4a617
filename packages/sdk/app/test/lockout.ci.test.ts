/** Teams that depend on one key: the warnings, the copy, and signing out. */
import { LocalDevice } from "@lattice/handle/host";
import { kvstore } from "@lattice/kvstore";
import { rows } from "@lattice/rows";
import { expect, it, onTestFinished } from "vitest";
import { z } from "zod";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { defineApp, file, problemOf, richText, table, type Problem, type Team } from "../src/index.ts";

const DAY_MS = 86_400_000;
const tables = {
  posts: table({ title: z.string(), body: richText(), image: file() }),
  costs: table({ amount: z.number() }, { write: "author" }),
};

const brief = ({ code, advice }: Problem) => [code, ...advice.map(({ kind }) => kind)].join(" ");
const refusalOf = (call: Promise<unknown>) =>
  call.then(
    () => "",
    (error) => brief(problemOf(error)),
  );
const warningsOf = async ({ store }: Pick<Team, "store">) =>
  ((await store.status()).problems ?? []).map(brief);

/** Ann owns a team, and Ben writes in it. Like pages, they meet only through the keeper. */
async function scene(hasAccounts: boolean) {
  const mesh = new Mesh();
  onTestFinished(() => mesh[Symbol.asyncDispose]());
  const keeper = mesh.keeper();
  keeper.start();
  const app = defineApp({ tables, ...(hasAccounts && { account: { keeper: keeper.address() } }) });
  const on = async (name: string) => {
    const node = await mesh.node(name, { types: [kvstore, rows] });
    mesh.cut(mesh.device(name), mesh.device("ann"), mesh.device("ben"));
    const device = new LocalDevice({
      start: async () => ({ node, close: async () => undefined }),
      erase: () => undefined,
    });
    return { ...app.on({ device }), device, node };
  };
  const ann = await on("ann");
  const ben = await on("ben");
  const share = async (name: string, host = keeper) => {
    const hers = await ann.create({ name, token: host.token() });
    expect(await warningsOf(hers)).toEqual([]);
    const his = await ben.join(await hers.invite());
    await mesh.pass(3_000);
    return { hers, his };
  };
  return { mesh, keeper, on, ann, ben, share, ...(await share("flat")) };
}

it.each([
  ["confirm-phrase", true],
  ["create-phrase", false],
  ["change-role", false],
])("warns the only admin until she follows %s", async (kind, hasAccounts) => {
  const { ann, hers, his } = await scene(hasAccounts);
  expect(await warningsOf(hers)).toEqual([
    `only-admin ${hasAccounts ? "confirm" : "create"}-phrase change-role`,
  ]);
  if (kind === "confirm-phrase") await ann.account.confirmPhrase((await ann.account.showPhrase())!);
  else if (kind === "create-phrase") await hers.setPhrase(await ann.newPhrase());
  else await hers.setRole(await his.me.ready(), "admin");
  expect([...(await warningsOf(hers)), ...(await warningsOf(his))].join()).not.toContain("admin");
});

it("warns members only after a month in which no admin has confirmed their writes", async () => {
  const { mesh, keeper, on } = await scene(false);
  for (const name of ["ann", "ben"]) await mesh.device(name).stop();
  const visit = async (name: string, afterDays: number) => {
    await keeper.stop();
    mesh.skip(afterDays * DAY_MS);
    keeper.start();
    const team = (await (await on(name)).resume())!;
    if (name === "ben") await team.tables.posts.insert({ title: "Hello?" });
    await mesh.pass(5_000);
    const warnings = await warningsOf(team);
    await team.close();
    await mesh.device(name).stop();
    return warnings;
  };
  expect([await visit("ben", 40), await visit("ben", 20)]).toEqual([[], []]);
  expect(await visit("ben", 11)).toEqual(["admins-absent ask-admin copy-store"]);
  await visit("ann", 1);
  expect(await visit("ben", 2)).toEqual([]);
});

it("a writer copies a team whose owner has vanished", async () => {
  const { mesh, keeper, on, ben, hers, his } = await scene(true);
  await hers.tables.posts.insert({ title: "Rent", image: await hers.upload(new Blob(["pixels"])) });
  const text = await (await hers.tables.posts.list())[0]!.body.open();
  text.doc.getText("text").insert(0, "is due");
  await text.close();
  await hers.tables.costs.insert({ amount: 7 });
  await hers.confirmed();
  const owner = await hers.me.ready();
  await mesh.device("ann").stop();
  for (const call of [() => his.invite(), () => his.remove(owner), () => his.setRole(owner, "reader")])
    expect(await refusalOf(call())).toBe("permission-denied ask-admin copy-store");

  const before = ben.node.entries().length;
  const off = mesh.keeper("off");
  off.start();
  const token = off.token();
  await off.stop();
  expect(await refusalOf(his.copy({ name: "new", token }))).toContain("keeper-unreachable");
  for (const bad of [undefined, "", "nonsense"])
    expect(await refusalOf(his.copy({ name: "new", token: bad }))).toContain("invalid-argument");
  expect(ben.node.entries()).toHaveLength(before);

  const copy = await his.copy({ name: "new", token: keeper.token() });
  expect([(await copy.me.ready()).role, copy.store.joinProblems, ben.node.hasAccount]).toEqual([
    "owner",
    [],
    true,
  ]);
  expect(await copy.tables.costs.list()).toMatchObject([{ amount: 7 }]);
  const phrase = (await ben.account.showPhrase())!;
  await copy.confirmed();
  await mesh.device("ben").stop();
  const next = await on("next");
  await next.recover({ phrase });
  const [post] = await (await next.resume({ store: copy.id }))!.tables.posts.list();
  const body = await post!.body.open();
  expect([post!.title, body.doc.getText("text").toJSON(), await (await post!.image!.blob()).text()]).toEqual([
    "Rent",
    "is due",
    "pixels",
  ]);
  await body.close();
});

it("copies a team that cannot sync only if the caller accepts that", async () => {
  const { mesh, keeper, his } = await scene(false);
  await his.tables.posts.insert({ title: "Rent" });
  await keeper.stop();
  const second = mesh.keeper("second");
  second.start();
  const wanted = { name: "new", token: second.token() };
  expect(await refusalOf(his.copy(wanted))).toBe("copy-incomplete retry accept-incomplete");
  const copy = await his.copy({ ...wanted, acceptIncomplete: true });
  expect(copy.store.joinProblems.map(brief)).toEqual(["copy-incomplete"]);
  expect(await copy.tables.posts.list()).toMatchObject([{ title: "Rent" }]);
});

it.each(["add-device", "force"])("keeps the only key to a second team until %s", async (kind) => {
  const { mesh, on, ben, his, share } = await scene(false);
  const { his: club } = await share("club");
  expect(await refusalOf(his.signOut())).toBe("only-key add-device create-phrase leave-team force");
  expect(await his.signOut().catch(problemOf)).toMatchObject({ data: { team: "club" } });
  expect(await refusalOf(ben.device.signOut())).toContain("only-key");
  expect(ben.node.entries()).toHaveLength(4);
  if (kind === "add-device") await (await on("phone")).join(await club.addDevice());
  await mesh.pass(3_000);
  await his.signOut({ force: kind === "force" });
  expect(ben.node.entries()).toEqual([]);
});

it("counts no device that has signed out, and remembers a forgotten team", async () => {
  const { mesh, on, ben, his, share } = await scene(false);
  const { his: club, hers } = await share("club");
  await (await (await on("phone")).join(await club.addDevice())).signOut();
  await mesh.pass(3_000);
  expect(await refusalOf(his.signOut())).toContain("only-key");
  await club.store.forget();
  expect(await refusalOf(his.signOut())).toBe("only-key make-link force");
  await (await ben.join(await hers.link())).leave();
  await his.signOut();
});

it("deletes no team while the keeper of another one cannot confirm that", async () => {
  const { mesh, ben, his, share } = await scene(false);
  const second = mesh.keeper("second");
  second.start();
  await (await share("club", second)).his.setPhrase(await ben.newPhrase());
  await second.stop();
  expect(await refusalOf(his.signOut())).toBe("only-here retry force");
  expect(ben.node.entries()).toHaveLength(4);
});

it("signs out of the team that it has just forgotten", async () => {
  const { his } = await scene(false);
  await his.store.forget();
  expect(await refusalOf(his.signOut())).toBe("");
});

it("leaves no team of an account if a forgotten one stops the sign-out", async () => {
  const { keeper, ann, ben, his } = await scene(true);
  const invite = await (await ann.create({ name: "club", token: keeper.token() })).invite();
  await (await defineApp({ tables }).on({ device: ben.device }).join(invite)).store.forget();
  await ben.account.confirmPhrase((await ben.account.showPhrase())!);
  expect(await refusalOf(ben.account.signOut())).toBe("only-key make-link force");
  await his.tables.posts.insert({ title: "Still here" });
});
