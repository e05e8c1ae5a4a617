/** People with accounts on a keeper, whom a test directs through the API. */
import { say } from "@lattice/model";
import type { Device } from "../../../../test/harness/nodes/device.ts";
import type { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { allOf, get, put } from "../../../../test/harness/nodes/steps.ts";
import type { Grant } from "../../src/index.ts";
import { started } from "../scene.ts";

/** A laptop with these teams and a saved phrase. Each team has the key `of`. */
export async function founder(mesh: Mesh, teams = ["flat"], grant: Partial<Grant> = {}) {
  const keeper = mesh.keeper().start();
  const laptop = await started(mesh, "laptop");
  for (const name of teams) await createTeam(mesh, laptop, name, grant);
  const phrase = await savePhrase(laptop);
  const recover = async (name = "tablet", address = mesh.keeper().address()) => {
    const device = await started(mesh, name);
    const { failures } = await device.client.node.recoverAccount({ phrase, keeper: address });
    if (failures.length > 0) throw new Error(failures.join());
    return device;
  };
  return { keeper, laptop, phrase, recover };
}

export async function createTeam(mesh: Mesh, device: Device, name: string, grant: Partial<Grant> = {}) {
  await device.client.node.createTeam({ name, keeper: mesh.keeper().token(grant) });
  await write(device, name, "of", name);
}

export async function savePhrase({ client }: Device): Promise<string> {
  const { phrase } = await client.node.showPhrase({});
  await client.node.confirmPhrase({ phrase });
  return phrase;
}

export async function linked(mesh: Mesh, maker: Device, name: string): Promise<Device> {
  const device = await started(mesh, name);
  const { token: link } = await maker.client.node.linkDevice({});
  const ends = await Promise.all([
    maker.client.node.awaitLink({ link }),
    device.client.node.joinAccount({ link }),
  ]);
  if (ends.some(({ done }) => !done))
    throw new Error(`the link is not done: ${JSON.stringify(ends.map(({ account }) => account!.warnings))}`);
  return device;
}

export async function invited(mesh: Mesh, by: Device, team: string, guest: Device | string, role = "writer") {
  const device = typeof guest === "string" ? await started(mesh, guest) : guest;
  const { token } = await by.client.store.invite({ store: team, role });
  await allOf(device.client.node.joinTeam({ token }));
  return device;
}

export function dataOf({ node }: Device, team: string) {
  return node.dataChildOf(node.resolve(team))!.store!;
}

export async function write(device: Device, team: string, key: string, value = "v"): Promise<void> {
  await put(dataOf(device, team), key, value);
  await device.client.store.wait({ store: team, members: ["keeper"], timeoutMs: 20_000n });
}

export async function read(device: Device, team: string, key: string): Promise<string | undefined> {
  await device.node.custody.catchUp(device.node.open(team), new AbortController().signal);
  return await get(dataOf(device, team), key);
}

export function accountOf({ client }: Device) {
  return client.node.getAccount({ refresh: true });
}

export async function teamsOf(device: Device): Promise<string[]> {
  return (await accountOf(device)).teams.map(({ name, state }) => `${name}: ${state}`);
}

export function devicesIn({ node }: Device, team: string): string[] {
  const { system } = node.open(team);
  return system
    .memberKeys()
    .map((key) => system.deviceName(key))
    .sort();
}

export function findingsOf({ node }: Device): string {
  return node
    .warnings()
    .map((each) => say(each))
    .join("\n");
}
