/** `MarkKeys` gives the same keys to all who can read a table, and to nobody else. */
import { toHex } from "@lattice/model";
import { circleIdOf } from "@lattice/store/internal/circles";
import { expect, it } from "vitest";
import type { Device } from "../../../test/harness/nodes/device.ts";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { BOARD, Club, store } from "./circles/club.ts";
import { founder, guest, store as plainStore } from "./team.ts";

async function keysOn({ client }: Device, request: object = {}): Promise<string[]> {
  return (await client.store.markKeys({ store, table: "notes", ...request })).keys.map((key) => toHex(key));
}

it("gives a newcomer the older keys, and keeps the newest from a removed member", async () => {
  const club = await Club.create();
  const ben = await club.admit("ben");
  const [before] = await keysOn(club.ann);
  await club.ann.client.store.revoke({ store, member: "ben" });
  await club.settle();
  const reader = await club.admit("cara", { role: "reader" });

  const keys = await keysOn(club.ann);
  expect(await keysOn(reader)).toEqual(keys);
  expect(keys.slice(1)).toContain(before);
  expect(await keysOn(ben)).not.toContain(keys[0]);
  expect(await keysOn(reader, { table: "other" })).not.toContain(keys[0]);
});

it("gives the keys of a circle's table only to its people", async () => {
  const club = await Club.create();
  const ben = await club.admit("ben");
  const cara = await club.admit("cara");
  for (const change of ["+ben", "+cara"] as const) await club.choose(club.ann, change);
  await club.say(ben, BOARD);

  const inCircle = { circle: circleIdOf(BOARD) };
  const [key] = await keysOn(ben, inCircle);
  expect(await keysOn(cara, inCircle)).toContain(key);
  await expect(keysOn(club.ann, inCircle)).rejects.toMatchObject({ code: "permission-denied" });
  expect(await keysOn(club.ann)).not.toContain(key);
});

it("gives the members of an unencrypted store one key for each store", async () => {
  await using mesh = new Mesh();
  const ann = await founder(mesh);
  const ben = await guest(mesh);
  await ann.client.store.create({ name: "child", parent: plainStore });

  const keys = await keysOn(ann, { store: plainStore });
  expect(keys).toHaveLength(1);
  expect(await keysOn(ben, { store: plainStore })).toEqual(keys);
  expect(await keysOn(ann, { store: "child" })).not.toEqual(keys);
});
