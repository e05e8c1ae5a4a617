/** Members with different versions of a store type. */
import { daemon } from "@lattice/proto";
import { expect, it, onTestFinished } from "vitest";
import { LocalCluster, type TestMember } from "../../../../../test/harness/clusters/local-cluster.ts";
import { askCluster } from "../../../../../test/harness/clusters/requests.ts";
import { until } from "../../../../../test/harness/until.ts";
import { openLatticeClient } from "../../src/client/index.ts";
import { tallyOf } from "../store/versioned-tally.ts";

const earlier = tallyOf(1);
const later = tallyOf(2);
const STORES = { scores: "test:tally" };

async function clientOf({ endpoint }: TestMember) {
  const client = await openLatticeClient({
    endpoints: [endpoint],
    timeoutMs: 60_000,
  });
  onTestFinished(() => client.close());
  return client;
}

async function write(seat: TestMember, name: string): Promise<void> {
  const message = daemon.SetNodeNameRequest.toBinary({ name });
  await (await clientOf(seat)).dynamic.call({ store: "scores", method: "SetName", message });
}

/** Returns the value of "a", after checking that all members agree. */
async function shown(cluster: LocalCluster): Promise<string> {
  const answers = cluster.all.map(async (seat) => {
    const client = await clientOf(seat);
    const { message } = await client.dynamic.call({
      store: "scores",
      method: "GetStatus",
      message: new Uint8Array(),
    });
    const { digest } = await client.store.digest({ store: "scores" });
    return `${daemon.NodeStatus.fromBinary(message).name} ${Buffer.from(digest).toString("hex")}`;
  });
  const [first, ...others] = await Promise.all(answers);
  for (const other of others) expect(other).toBe(first);
  return first!.split(" ")[0]!;
}

it("an op that some members would misread is refused until all have the newer module", async () => {
  await using cluster = await LocalCluster.start(3, { storeTypes: [earlier], stores: STORES });
  await until(() => write(cluster.get("m1"), "a+2"));
  await cluster.stop("m1");
  await cluster.start("m1", { storeTypes: [later] });
  await cluster.lead("m1");
  await write(cluster.get("m2"), "a+1");
  await expect(write(cluster.get("m2"), "a*5")).rejects.toMatchObject({
    code: "failed-precondition",
    message: expect.stringMatching(
      /^this write needs schema 2 of test:tally, and member "m[23]" knows schema 1: update its module, /,
    ),
  });
  const { store } = await clientOf(cluster.get("m1"));
  const make = (name: string) => store.create({ name, type: "test:tally", parent: "" });
  await expect(make("others")).rejects.toThrow(
    /^a new store of type test:tally needs schema 2, and member "m[23]"/,
  );
  // This happens if the first answer was lost.
  expect(await make("scores")).toMatchObject({ name: "scores" });
  expect(await shown(cluster)).toBe("3");
  for (const name of ["m2", "m3"]) {
    await cluster.stop(name);
    await cluster.start(name, { storeTypes: [later] });
  }
  await cluster.leader();
  await until(() => write(cluster.get("m3"), "a*5"));
  expect(await shown(cluster)).toBe("15");
  await cluster.stop("m3");
  await expect(cluster.start("m3", { storeTypes: [earlier] })).rejects.toThrow(
    'the store "scores" needs schema 2 of test:tally, and this member knows schema 1: start it with a later module (--types)',
  );
});

it("a member whose module has an index builds it, whichever module wrote the state", async () => {
  const indexed = tallyOf(1, { isIndexed: true });
  const once = { storeTypes: [earlier], stores: STORES, snapshotCount: 10, tailCount: 0 };
  await using cluster = await LocalCluster.start(1, once);
  await until(() => write(cluster.get("m1"), "a+1"));
  for (let at = 0; at < 30; at++) await write(cluster.get("m1"), "a+1");
  await askCluster(cluster.get("m1"), "MemberAdd", { peerURLs: [`http://${await cluster.addressOf("m2")}`] });
  await cluster.start("m2", { ...once, storeTypes: [indexed], join: [await cluster.addressOf("m1")] });
  await cluster.leader();
  // The state is readable a moment before this is logged.
  await until(() => cluster.log.some((line) => line.includes("m2 info its state came from the leader")));
  expect(await shown(cluster)).toBe("31");
  await cluster.stop("m1");
  await cluster.start("m1", { ...once, storeTypes: [indexed], initial: undefined });
  await cluster.leader();
  expect(await shown(cluster)).toBe("31");
});
