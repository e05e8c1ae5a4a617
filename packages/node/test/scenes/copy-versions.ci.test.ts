/** Copies of a store whose type has changed its rules. */
import type { Store } from "@lattice/kernel";
import {
  defineOrderedStore,
  jsonClient,
  type JsonState,
  type JsonStoreType,
  type Methods,
} from "@lattice/store";
import { expect, it } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { createRoot, share } from "../../../../test/harness/nodes/steps.ts";
import { firstSeats, secondSeats, type Booking } from "../../../../test/harness/stores/versioned-seats.ts";

function recreate(state: Pick<JsonState, "entries">): Booking[] {
  return state.entries().map(([name, count]) => ({ name, count }));
}

function clientOf(type: JsonStoreType, store: Store) {
  return jsonClient(type, store.methods as Methods<NonNullable<JsonStoreType["client"]>>);
}

it.each([
  { how: "its writes", more: {}, isEncrypted: false },
  { how: "its writes, encrypted", more: {}, isEncrypted: true },
  { how: "recreate", more: { recreate }, isEncrypted: false },
  { how: "recreate, encrypted", more: { recreate }, isEncrypted: true },
])("a copy from $how keeps bookings that the newest rules refuse", async ({ more, isEncrypted }) => {
  const first = defineOrderedStore({ ...firstSeats, ...more });
  const second = defineOrderedStore({ ...secondSeats, previous: first });
  await using mesh = new Mesh();
  const old = await mesh.node("ann", { types: [first] });
  const ben = await mesh.node("ben", { types: [second] });
  const his = await share(old, await createRoot(old, "hall", { type: first.type, isEncrypted }), ben);
  await clientOf(second, his).submit({ name: "ben", count: 6 });

  // Ben has not heard of the raise, so a write of version 1 follows one of version 2.
  mesh.cut(old, ben);
  const ann = await mesh.device("ann").start({ types: [second] });
  const hall = ann.open("hall");
  await hall.raise({ schema: 2 });
  await clientOf(second, hall).submit({ name: "ann", count: 4, note: "aisle" });
  await mesh.pass(1_000);
  await clientOf(second, his).submit({ name: "cara", count: 5 });
  mesh.heal(ann, ben);
  const booked = { ann: 4, ben: 6, cara: 5 };
  await mesh.until(async () => expect(await clientOf(second, hall).read()).toEqual(booked));

  const { store: root } = await ann.copyStore(hall, { name: "root" });
  const { store: child } = await ann.copyStore(hall, { name: "child", parent: hall });
  const { store: again } = await ann.copyStore(root!, { name: "again" });
  const request = { store: "hall", name: "team", acceptIncomplete: false, withoutAccount: true };
  await mesh.device("ann").client.node.copyTeam(request);
  const joined = await share(ann, root!, ben);
  for (const copy of [root!, child!, again!, ann.open("team"), joined]) {
    expect(await clientOf(second, copy).read()).toEqual(booked);
    await expect(clientOf(second, copy).submit({ name: "dan", count: 5 })).rejects.toThrow("at most 4 seats");
  }
});
