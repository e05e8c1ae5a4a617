/** What the API says about the people and the history of a team, so that no client has to derive it. */
import { toHex, utf8 } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import { expect, it } from "vitest";
import { put } from "../../../test/harness/nodes/client-steps.ts";
import type { Device } from "../../../test/harness/nodes/device.ts";
import { Club, store } from "./circles/club.ts";

async function peopleOn({ client }: Device) {
  const { people, onlyOwner = false } = await client.store.listPeers({ store });
  return { onlyOwner, people: people.toSorted((a, b) => a.name.localeCompare(b.name)) };
}

it("says which devices form a person, who the only owner is, and who is outside", async () => {
  const club = await Club.create();
  const { ann } = club;
  const ben = await club.admit("ben");
  expect(await peopleOn(ann)).toMatchObject({
    onlyOwner: true,
    people: [
      { role: "owner", own: true, onlyOwner: true, devices: [ann.node.self], formerDevices: [] },
      { role: "writer", own: false, onlyOwner: false, devices: [ben.node.self], formerDevices: [] },
    ],
  });

  // One of two devices can leave, but their person is still the only owner.
  const phone = await club.link(ann, "phone");
  await ann.client.store.revoke({ store, member: toHex(ben.node.self), force: true });
  expect(await peopleOn(ann)).toMatchObject({
    onlyOwner: false,
    people: [
      { role: "owner", onlyOwner: true, devices: [ann.node.self, phone.node.self] },
      { role: "", onlyOwner: false, devices: [], formerDevices: [ben.node.self] },
    ],
  });
  expect((await ann.client.store.resolve({ store })).outside).toBeUndefined();
  await club.mesh.until(async () => expect((await ben.client.store.resolve({ store })).outside).toBe(true));
});

it("lists the writes of both stores as one history, by two people", async () => {
  const club = await Club.create();
  const { ann } = club;
  await put(ann, "rent", "900", store);
  const ben = await club.admit("ben");
  await put(ben, "milk", "2", store);
  await club.settle();
  const calls = ann.client.store;
  const all = async (list: "history" | "log", limit: number): Promise<daemon.IntentionInfo[]> => {
    const found: daemon.IntentionInfo[] = [];
    let cursor: Uint8Array = new Uint8Array(0);
    do {
      const page = await calls[list]({ store, limit, cursor });
      found.push(...page.intentions);
      cursor = page.next;
    } while (cursor.length > 0);
    return found;
  };

  const log = await all("log", 0);
  const told = log.filter(({ text }) => /^(added (rent|milk)|joined as writer)/.test(text));
  expect(told.map(({ personName, text }) => `${personName} ${text}`)).toEqual([
    "ann added rent",
    "ben joined as writer",
    "ben added milk",
  ]);
  expect(await all("log", 1)).toEqual(log);
  expect(await all("history", 2)).toEqual(log.toReversed());
  expect(await calls.intention({ store, prefix: toHex(told[0]!.id) })).toEqual(told[0]);
  const { people } = await calls.listPeers({ store });
  expect(new Set(log.map(({ person }) => toHex(person)))).toEqual(new Set(people.map(({ id }) => toHex(id))));

  const [change] = (await calls.activity({ store, prefix: utf8("milk") })).changes;
  expect(change).toMatchObject({ storeId: ann.node.open(store).id, storeName: store });
});
