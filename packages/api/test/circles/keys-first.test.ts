/** A child's writes reach a peer only after the keys of circles that their writer has made. */
import { expect, it, vi } from "vitest";
import type { Device } from "../../../../test/harness/nodes/device.ts";
import { get, put } from "../../../../test/harness/nodes/steps.ts";
import { Club, listOf, opens, seal, store } from "./club.ts";

/** The longest wait, as circles.md gives it. */
const KEY_WAIT_MS = 5_000;
const SHORT_MS = KEY_WAIT_MS / 10;

/** Ann is connected, and can stop her root from sending. */
async function clubWithChild() {
  const club = await Club.create();
  const { ann, mesh, keeper } = club;
  const ben = await club.admit("ben");
  await ann.client.store.create({ name: "child", parent: store });
  const stallRoot = stallableRoot(ann);
  mesh.cut(ann, keeper);
  mesh.heal(ann, keeper);
  await club.settle();

  /** Whether a write of the child reaches Ben within this time. */
  const arrivesWithin = async (ms: number, key = "row"): Promise<boolean> => {
    await put(ann.node.open("child"), key, "value");
    await mesh.pass(ms);
    return (await get(ben.node.open("child"), key)) !== undefined;
  };
  return { club, ann, ben, chat: listOf(ann, ben), stallRoot, arrivesWithin };
}

/** It takes effect in new sessions. The result stalls them, and returns the function that ends that. */
function stallableRoot({ node }: Device): () => () => void {
  const { history } = node.open(store);
  const feedOf = history.feed.bind(history);
  const wakes: (() => void)[] = [];
  let isStalled = false;
  vi.spyOn(history, "feed").mockImplementation((wake) => {
    const feed = feedOf(wake);
    const take = feed.take.bind(feed);
    feed.take = () => (isStalled ? undefined : take());
    wakes.push(wake);
    return feed;
  });
  const batchesOf = history.batchesOf.bind(history);
  vi.spyOn(history, "batchesOf").mockImplementation((ids) => batchesOf(isStalled ? [] : ids));
  return () => {
    isStalled = true;
    return () => {
      isStalled = false;
      for (const wake of wakes) wake();
    };
  };
}

it("holds a write back until the peer has the key, and then sends it at once", async () => {
  const { club, ann, ben, chat, stallRoot, arrivesWithin } = await clubWithChild();
  const resume = stallRoot();
  const value = await seal(ann, chat);
  expect(await arrivesWithin(KEY_WAIT_MS / 2)).toBe(false);

  resume();
  await club.mesh.pass(SHORT_MS);
  expect([await opens(ben, value), await get(ben.node.open("child"), "row")]).toEqual([true, "value"]);
});

it("waits only once for a key that does not arrive", async () => {
  const { ann, chat, stallRoot, arrivesWithin } = await clubWithChild();
  stallRoot();
  await seal(ann, chat);
  expect(await arrivesWithin(KEY_WAIT_MS + SHORT_MS)).toBe(true);
  expect(await arrivesWithin(SHORT_MS, "next")).toBe(true);
});

it("does not wait without circles, or for a key that the peer has", async () => {
  const { club, ann, chat, stallRoot, arrivesWithin } = await clubWithChild();
  const resume = stallRoot();
  await ann.node.setName("anna");
  expect(await arrivesWithin(SHORT_MS)).toBe(true);

  resume();
  await club.say(ann, chat);
  stallRoot();
  await ann.node.setName("annie");
  expect(await arrivesWithin(SHORT_MS, "next")).toBe(true);
});

it("does not wait for a keeper that refuses the root's writes", async () => {
  const { club, ann, chat, arrivesWithin } = await clubWithChild();
  const { quotas } = await ann.node.keepers();
  quotas.of([ann.node.open(store)], club.keeper.self)[0]!.isRefusing = true;
  await seal(ann, chat);
  expect(await arrivesWithin(SHORT_MS)).toBe(true);
});
