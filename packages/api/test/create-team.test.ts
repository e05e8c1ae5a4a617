/** The window of a new team, and what a failed creation leaves. */
import { kvstore } from "@lattice/kvstore";
import { defineOrderedStore } from "@lattice/store";
import { expect, it } from "vitest";
import type { Device } from "../../../test/harness/nodes/device.ts";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";

const seats = defineOrderedStore({
  type: "acme:seats",
  op: { "~standard": { validate: (value: unknown) => ({ value }) } },
  apply: (state, op) => state.set("last", op),
  read: (state): unknown => state.get("last") ?? null,
});
const unprunable = { ...kvstore, type: "acme:tags", tracksSeen: true, idsInState: undefined };
const DAY_MS = 86_400_000;

async function started(mesh: Mesh): Promise<Device> {
  const ann = mesh.device("ann");
  await ann.start({ types: [kvstore, seats, unprunable] });
  return ann;
}

const dataOf = ({ node }: Device, team: string) => node.dataChildOf(node.resolve(team))!.store!;

async function expectNoAccount({ node }: Device): Promise<void> {
  expect((await node.account()).exists).toBe(false);
  expect(node.entries()).toEqual([]);
}

it.each([seats.type, unprunable.type])("creates a team of %s without a window, and says so", async (type) => {
  await using mesh = new Mesh();
  const ann = await started(mesh);
  const { warnings } = await ann.client.node.createTeam({ name: "hall", type });
  expect(warnings).toEqual([`the team keeps its whole history, because ${type} cannot have a window`]);
  expect(dataOf(ann, "hall").history.windowMs).toBeUndefined();
  expect((await ann.client.node.createTeam({ name: "flat" })).warnings).toEqual([]);
  expect(dataOf(ann, "flat").history.windowMs).toBe(30 * DAY_MS);
});

it("copies a team of an ordered type", async () => {
  await using mesh = new Mesh();
  const ann = await started(mesh);
  await ann.client.node.createTeam({ name: "hall", type: seats.type });
  await dataOf(ann, "hall").submit(seats.json.encode({ seat: 14 }));
  await ann.client.node.copyTeam({ store: "hall", name: "annex" });
  expect(seats.json.contentOf(dataOf(ann, "annex").state!.tables)).toContain('"seat":14');
});

it("gives private data of an ordered type no window", async () => {
  await using mesh = new Mesh();
  const account = await (await started(mesh)).node.account();
  await account.ensure();
  const entry = await account.privateStore(seats.type);
  expect(entry.store!.history.windowMs).toBeUndefined();
  expect(await account.privateStore(seats.type)).toBe(entry);
  expect((await account.privateStore(kvstore.type)).store!.history.windowMs).toBe(30 * DAY_MS);
});

it.each([
  [seats.type, DAY_MS, "acme:seats is ordered"],
  [unprunable.type, DAY_MS, "not the hook idsInState"],
  [kvstore.type, 1, "between one second and 100 years"],
])("refuses a team of %s with a window of %i ms before it has an account", async (type, windowMs, text) => {
  await using mesh = new Mesh();
  const ann = await started(mesh);
  const request = { name: "hall", type, windowMs: BigInt(windowMs) };
  await expect(ann.client.node.createTeam(request)).rejects.toThrow(text);
  await expectNoAccount(ann);
});

const fail = (): Promise<void> => Promise.reject(new Error("the disk fails"));

it("takes back the account of a first team that fails, also across a restart", async () => {
  await using mesh = new Mesh();
  const ann = await started(mesh);
  const account = await ann.node.account();
  await expect(account.createTeam({ name: "flat", fill: fail })).rejects.toThrow("the disk fails");
  await expectNoAccount(ann);
  await expect(account.createRoot({ name: "", isEncrypted: false, fill: fail })).rejects.toThrow("fails");
  await ann.stop();
  await started(mesh);
  await expectNoAccount(ann);
  await ann.client.node.createTeam({ name: "flat" });
  expect((await ann.client.node.getAccount({})).teams).toMatchObject([{ name: "flat" }]);
});

it("lists a team that is created while the first one fails", async () => {
  await using mesh = new Mesh();
  const account = await (await started(mesh)).node.account();
  const creations = [account.createTeam({ name: "flat", fill: fail }), account.createTeam({ name: "club" })];
  expect(await Promise.allSettled(creations)).toMatchObject([
    { status: "rejected" },
    { status: "fulfilled" },
  ]);
  expect((await account.status()).teams).toMatchObject([{ name: "club" }]);
});

it("keeps an account that something else has asked for, before or during the creation", async () => {
  await using mesh = new Mesh();
  const account = await (await started(mesh)).node.account();
  const fill = () => account.ensure().then(fail);
  await expect(account.createTeam({ name: "flat", fill })).rejects.toThrow("the disk fails");
  expect(account.exists).toBe(true);
  await expect(account.createTeam({ name: "flat", fill: fail })).rejects.toThrow("the disk fails");
  expect(account.exists).toBe(true);
});
