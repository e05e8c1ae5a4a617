/** Ben leaves or is removed, and comes back as the same person. Like pages, the devices reach only the keeper. */
import { LocalDevice } from "@lattice/handle/host";
import { kvstore } from "@lattice/kvstore";
import { toHex } from "@lattice/model";
import { rows } from "@lattice/rows";
import { expect, it } from "vitest";
import { z } from "zod";
import { failureOf } from "../../../../test/harness/failure-of.ts";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { defineApp, problemOf, table } from "../src/index.ts";

const costs = table({ amount: z.number() }, { write: "author" });
const NAMES = ["ann", "laptop", "phone", "stolen", "fresh", "last"];

async function refusalOf(join: Promise<unknown>): Promise<string> {
  const { code, advice } = problemOf(await failureOf(join));
  return `${code}: ${advice.map(({ kind }) => kind).join()}`;
}

it.each([
  { how: "left", on: "fresh", uses: 5, admin: "away" },
  { how: "left", on: "laptop", uses: 5, admin: "admits" },
  { how: "removed", on: "laptop", uses: 1, admin: "later" },
  { how: "removed", on: "fresh", uses: 1, admin: "asked" },
])("$how, back on $on, invite for $uses, admin $admin", async ({ how, on, uses, admin }) => {
  await using mesh = new Mesh({ types: [rows, kvstore] });
  const keeper = mesh.keeper();
  keeper.start();
  const app = defineApp({ tables: { costs }, account: { keeper: keeper.address() } });
  const appOn = (name: string) => {
    const running = { node: mesh.device(name).node, close: async () => undefined };
    return app.on({ device: new LocalDevice({ start: async () => running, erase: () => undefined }) });
  };
  for (const name of NAMES) {
    await (await mesh.node(name)).setName(name);
    mesh.cut(mesh.device(name), ...NAMES.map((other) => mesh.device(other)));
  }
  let ann = await appOn("ann").create({ name: "flat", token: keeper.token() });
  const ben = await appOn("laptop").join(await ann.invite({ uses: 5 }));
  const { id } = await ben.me.ready();
  await ben.tables.costs.insert({ amount: 0 });
  const { node: calls } = mesh.device("laptop").client;
  const { phrase } = await calls.showPhrase({});
  await calls.confirmPhrase({ phrase });
  for (const name of ["phone", "stolen"]) await appOn(name).recover({ phrase });
  await calls.removeFromAccount({ device: "stolen", phrase, force: true });
  await mesh.device("stolen").stop();
  await mesh.pass(3_000);
  if (how === "left") expect(await ben.leave({ phrase })).toEqual([]);
  else await ben.close().then(() => ann.remove("laptop"));
  await mesh.pass(3_000);
  await ann.tables.costs.insert({ amount: 100 });
  const link = await ann.invite({ uses });
  const former = await ann.formerMembers.ready();
  expect(former.map((each) => each.id)).toEqual([id]);
  const annGoes = () => ann.close().then(() => mesh.device("ann").stop());
  const asksBack = async () =>
    (await ann.store.status()).problems?.find(({ code }) => code === "member-asks-back");

  if (on === "fresh") await appOn(on).recover({ phrase });
  if (admin === "away") await annGoes();
  if (admin === "asked" || admin === "admits") mesh.heal(mesh.device("ann"), mesh.device(on));
  if (admin !== "admits") {
    expect(await refusalOf(appOn(on).join(link))).toBe("awaiting-admin: ask-readmission");
    await mesh.device(on).stop();
  }
  if (admin === "away") ann = (await mesh.node("ann").then(() => appOn("ann").resume()))!;
  if (admin === "admits") {
    // This sync binds the phrase, if the invite has not done so.
    await ann.synced();
    await (await appOn(on).join(link)).close();
    expect(await ann.invites()).toContainEqual(expect.objectContaining({ state: "open", usedCount: 1 }));
  } else if (admin === "later") {
    await mesh.node(on);
    await mesh.pass(30_000);
    mesh.heal(mesh.device("ann"), mesh.device(on));
    await mesh.pass(120_000);
  } else {
    // Ben has reached only the keeper, which passes his request on.
    if (admin === "away") await mesh.until(async () => expect(await asksBack()).toBeDefined());
    const warnings = await ann.readmit(
      admin === "asked" ? (await asksBack())!.advice[0]!.subject! : former[0]!,
    );
    expect([warnings.map(({ code }) => code), await asksBack()]).toEqual([["phrase-works-again"], undefined]);
  }
  await annGoes();
  await mesh.node(on);
  await mesh.pass(5_000);
  if (on === "fresh")
    expect(await refusalOf(appOn(on).join(link))).toBe("phrase-needed: give-phrase,make-link");
  // A known device that has asked comes back by itself.
  if (on === "fresh" && how === "left") await appOn(on).recover({ phrase });
  else if (on === "fresh") await (await appOn(on).join(link, { phrase })).close();
  mesh.device("phone").node.redial();
  mesh.device("laptop").node.redial();
  await mesh.pass(10_000);

  expect(await appOn("last").recover({ phrase })).toEqual([]);
  for (const [at, name] of [...new Set([on, "laptop", "phone", "last"])].entries()) {
    await mesh.pass(2_000);
    const team = (await appOn(name).resume())!;
    const me = await team.me.ready();
    const all = await team.tables.costs.list({ orderBy: "amount" });
    expect([name, me.id, me.role, all.map(({ amount }) => amount)]).toEqual([name, id, "writer", [at, 100]]);
    expect(me.devices.map(({ key }) => key)).not.toContain(toHex(mesh.device("stolen").self));
    await team.tables.costs.update(all[0]!.id, { amount: at + 1 });
    expect([await team.formerMembers.ready(), (await team.store.status()).warnings]).toEqual([[], []]);
    expect((await mesh.device(name).client.node.getAccount({})).warnings).toEqual([]);
    await team.close();
  }
});
