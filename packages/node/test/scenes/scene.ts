/** Scenes: teams that a test directs through the API, in simulated time. */
import { say, sha256, toHex, type FileRef } from "@lattice/model";
import { expect, it } from "vitest";
import { join, readFile } from "../../../../test/harness/nodes/client-steps.ts";
import type { Device } from "../../../../test/harness/nodes/device.ts";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";

export const TEAM = { store: "team" };
export const NOTES = { store: "notes" };
export const WINDOW_MS = 20_000;
/** With these limits, a few small writes are enough for checkpoints and spans. */
export const SMALL_LIMITS = { pruningLimits: { spansMax: 4, checkpointBytesMin: 1 } };
const NAMES = ["ann", "ben", "cara", "dan"];

export type Cast = [Device, Device, Device, Device];
export type Play = (mesh: Mesh, ...cast: Cast) => Promise<void>;

/** Ann owns `team` with the child `notes`, which has a window. The others have the given roles. */
export function windowScene(title: string, roles: readonly string[], play: Play): void {
  it(title, async () => {
    await using mesh = new Mesh(SMALL_LIMITS);
    const cast = await found(mesh, roles);
    await cast[0].client.store.create({ name: "notes", parent: "team", windowMs: BigInt(WINDOW_MS) });
    await mesh.pass(3_000);
    await play(mesh, ...cast);
    for (const { client } of cast.filter(({ isOn }) => isOn))
      for (const { id } of (await client.store.list({})).stores)
        expect((await client.store.verify({ store: toHex(id) })).problems).toEqual([]);
  });
}

/** Ann creates `team`, and one more device joins for each role. */
export async function found(mesh: Mesh, roles: readonly string[]): Promise<Cast> {
  const cast = NAMES.slice(0, roles.length + 1).map((name) => mesh.device(name)) as Cast;
  for (const device of cast) await (await device.start()).setName(device.name);
  const [{ client }, ...others] = cast;
  await client.store.create({ name: "team" });
  for (const [at, role] of roles.entries())
    await join(others[at]!, (await client.store.invite({ ...TEAM, role })).token);
  await mesh.pass(2_000);
  return cast;
}

/** A device with an empty node. */
export async function stranger(mesh: Mesh, name = "guest"): Promise<Device> {
  await mesh.node(name);
  return mesh.device(name);
}

/** A new device that has joined Ann's team. */
export async function newcomer(mesh: Mesh): Promise<Device> {
  const guest = await stranger(mesh);
  await join(guest, (await mesh.device("ann").client.store.invite(TEAM)).token);
  return guest;
}

export async function wipe(device: Device): Promise<void> {
  device.loseDisk();
  await device.start();
}

/** Writes a checkpoint that covers every write so far, and is no erasure. */
export async function pruneAll(mesh: Mesh, { client }: Device, store = "notes"): Promise<void> {
  await mesh.pass(WINDOW_MS + 1_000);
  await client.store.prune({ store, force: true });
}

export function warningsOf({ node }: Device): string[] {
  return node.warnings().map((each) => say(each));
}

export function digestOf({ node }: Device, store = "notes"): string {
  return toHex(node.open(store).state!.digest());
}

export async function expectFile(
  device: Device,
  file: FileRef,
  content: Uint8Array,
  store = "notes",
): Promise<void> {
  expect(sha256(await readFile(device, file, store))).toEqual(sha256(content));
}
