/** Teams in memory, for the tests of this package. */
import { kvstore, mapOf, type KvStoreClient } from "@lattice/kvstore";
import { onTestFinished } from "vitest";
import type { StoreHandle } from "../src/index.ts";
import { memoryDevices } from "../src/memory/index.ts";
import { type MemoryDevices } from "../src/memory/device-group.ts";

export const type = { type: kvstore };
export type Notes = StoreHandle<KvStoreClient>;

/** The first member owns the store, and the others are writers. */
export async function team<const Names extends readonly string[]>(
  ...names: Names
): Promise<MemoryDevices & Record<Names[number], Notes>> {
  const world = memoryDevices(names, { types: [kvstore] });
  onTestFinished(() => world.close());
  const [first, ...others] = world.devices;
  const owner = await first!.create("notes", type);
  const handles = [owner];
  for (const device of others) handles.push(await device.join(await owner.invite(), type));
  await world.settled();
  const byName = Object.fromEntries(names.map((name, at) => [name, handles[at]]));
  return { ...world, ...(byName as Record<Names[number], Notes>) };
}

export function put({ client }: Notes, key: string, value = "v"): Promise<void> {
  return mapOf(client).set(key, value);
}

export function get({ client }: Notes, key: string): Promise<string | undefined> {
  return mapOf(client).get(key);
}

/** Returns the first value of a stream that passes the test. */
export async function first<T>(
  stream: AsyncIterable<T>,
  test: (value: T) => boolean = () => true,
): Promise<T> {
  for await (const value of stream) if (test(value)) return value;
  throw new Error("the stream has ended");
}

export async function keyOf(handle: Notes): Promise<string> {
  return (await handle.members()).find(({ isMe }) => isMe)!.key;
}
