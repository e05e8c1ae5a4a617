/** A store that syncs over streams outlives the machine that has made it. */
import { cpSync } from "node:fs";
import { join } from "node:path";
import { admit, exportStore, openStore, restoreStore, type RoleName } from "@lattice/kernel";
import { kvstore } from "@lattice/kvstore";
import { expect, it } from "vitest";
import { authorIn, copyStore, syncStore } from "../src/index.ts";
import { closedAfterTest, get, newDirectory, original, put, served, type Copy } from "./copies.ts";

async function copyOf(store: Copy, role: RoleName): Promise<Copy> {
  const directory = newDirectory();
  await admit(store, authorIn(directory), { role });
  return closedAfterTest(await copyStore(served(store).stream, { directory, type: kvstore, id: store.id }));
}

/** Backs up the office, and returns a function that restores it with its identity. */
async function backedUp(office: Copy, from: string) {
  const file = join(newDirectory(), "office.lattice");
  await exportStore(office, file);
  const options = { directory: newDirectory(), type: kvstore };
  cpSync(join(from, "identity.key"), join(options.directory, "identity.key"));
  return { options, restore: async () => closedAfterTest(await restoreStore(file, options)) };
}

it("a second owner admits a new machine after the first is lost", async () => {
  const office = await original();
  await put(office, "early");
  const laptop = await copyOf(office, "owner");
  await office.close();
  const next = await copyOf(laptop, "owner");
  await put(next, "next");
  await syncStore(next, served(laptop).stream);
  expect([await get(next, "early"), await get(laptop, "next")]).toEqual(["yes", "yes"]);
});

it.each(["client", "server"])("a restored %s writes after its sync, without a fork", async (side) => {
  const directory = newDirectory();
  const office = await original(directory);
  const laptop = await copyOf(office, "writer");
  const { restore } = await backedUp(office, directory);
  await put(office, "late");
  await syncStore(office, served(laptop).stream);

  const restored = await restore();
  await expect(put(restored, "next")).rejects.toMatchObject({ code: "unavailable" });
  const [client, server] = side === "client" ? [restored, laptop] : [laptop, restored];
  const { stream, result } = served(server);
  await Promise.all([syncStore(client, stream), result]);
  await put(restored, "next");
  expect([await get(restored, "late"), restored.history.local.forks()]).toEqual(["yes", []]);
});

it("a restored copy catches up from a member that its backup does not list", async () => {
  const directory = newDirectory();
  const office = await original(directory);
  const { options, restore } = await backedUp(office, directory);
  const laptop = await copyOf(office, "writer");

  const restored = await restore();
  await expect(syncStore(restored, served(laptop).stream)).rejects.toThrow("copyStore");
  await restored.close();
  await (await copyStore(served(laptop).stream, { ...options, id: laptop.id })).close();
  const again = closedAfterTest(await openStore({ ...options, create: false }));
  await put(again, "next");
  await syncStore(again, served(laptop).stream);
  expect([await get(laptop, "next"), laptop.history.local.forks()]).toEqual(["yes", []]);
});
