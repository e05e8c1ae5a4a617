/** Members with different versions of a store type. */
import { toHex } from "@lattice/model";
import { daemon } from "@lattice/proto";
import { defineOrderedStore } from "@lattice/store";
import { expect, it, onTestFinished } from "vitest";
import { LocalCluster, type TestMember } from "../../../../../test/harness/clusters/local-cluster.ts";
import { askCluster } from "../../../../../test/harness/clusters/requests.ts";
import { versionedSeats, type Booking } from "../../../../../test/harness/stores/versioned-seats.ts";
import { until } from "../../../../../test/harness/until.ts";
import { openLatticeClient } from "../../src/client/index.ts";
import { tallyOf } from "../store/versioned-tally.ts";

type Client = Awaited<ReturnType<typeof openLatticeClient>>;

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
      /^this write needs version 2 of test:tally, and member "m[23]" knows version 1: update its module, /,
    ),
  });
  const { store } = await clientOf(cluster.get("m1"));
  const make = (name: string) => store.create({ name, type: "test:tally", parent: "" });
  await expect(make("others")).rejects.toThrow(
    /^a new store of type test:tally needs version 2, and member "m[23]"/,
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
    'the store "scores" needs version 2 of test:tally, and this member knows version 1: start it with a later module (--types)',
  );
});

it("the first call finds a store that the members are still to create", async () => {
  // A member waits after each store that it creates, so the last one comes late.
  const stores = Object.fromEntries(["a", "b", "c", "d", "scores"].map((name) => [name, "test:tally"]));
  await using cluster = await LocalCluster.start(1, { storeTypes: [earlier], stores });
  await write(cluster.get("m1"), "a+2");
  expect(await shown(cluster)).toBe("2");
});

it("an updated member passes an operation to an older leader in the form of the store's version", async () => {
  const [seats1] = versionedSeats();
  const validate = (value: unknown) => ({ value: { note: "", ...(value as Booking) } });
  const withDefault = defineOrderedStore({ previous: seats1, op: { "~standard": { validate } } });
  await using cluster = await LocalCluster.start(3, { storeTypes: [seats1], stores: { hall: seats1.type } });
  await cluster.stop("m2");
  await cluster.start("m2", { storeTypes: [withDefault] });
  await cluster.lead("m1");
  const { dynamic } = await clientOf(cluster.get("m2"));
  const message = withDefault.payload.toBinary(withDefault.json.encode({ name: "ann", count: 6 }));
  await expect(dynamic.call({ store: "hall", method: "Submit", message })).resolves.toBeDefined();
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

it("a JSON type is written in the highest version that all members report, and old writes keep their results", async () => {
  const [seats1, seats2] = versionedSeats();
  await using cluster = await LocalCluster.start(3, { storeTypes: [seats1] });
  const at = async <Result>(name: string, call: (client: Client) => Promise<Result>): Promise<Result> => {
    const client = await openLatticeClient({ endpoints: [cluster.get(name).endpoint], timeoutMs: 60_000 });
    try {
      return await call(client);
    } finally {
      await client.close();
    }
  };
  const create = (name: string, store: string) =>
    at(name, (client) => client.store.create({ name: store, type: seats1.type, parent: "" }));
  const book = (name: string, booking: Booking, store = "hall") => {
    const message = seats2.payload.toBinary(seats2.json.encode(booking));
    return at(name, ({ dynamic }) => dynamic.call({ store, method: "Submit", message }));
  };
  const update = async (name: string): Promise<void> => {
    await cluster.stop(name);
    await cluster.start(name, { storeTypes: [seats2] });
    await cluster.leader();
  };
  const noted = { name: "eve", count: 4, note: "aisle" };
  await until(() => create("m1", "hall"));

  // The old leader would drop the note.
  await update("m2");
  await cluster.lead("m1");
  await book("m2", { name: "ann", count: 6 });
  await expect(book("m2", noted)).rejects.toMatchObject({
    code: "failed-precondition",
    message: expect.stringMatching(
      /needs version 2 of test:seats, and member "m[13]" knows version 1: update its module/,
    ),
  });

  await expect(book("m1", noted)).rejects.toThrow('version 1 has no field "note"');
  await expect(book("m3", noted)).rejects.toThrow('version 1 has no field "note"');

  const invalid = { store: "hall", method: "Submit", message: seats2.payload.toBinary({ op: "{}" }) };
  await expect(at("m2", ({ dynamic }) => dynamic.call(invalid))).rejects.toThrow("invalid operation");

  await cluster.lead("m2");
  await book("m2", { name: "ben", count: 5 });
  await expect(book("m2", noted)).rejects.toThrow(
    /needs version 2 of test:seats, and member "m[13]" knows version 1/,
  );
  await create("m2", "annex");
  await book("m2", { name: "ben", count: 5 }, "annex");

  // A member that is down may come back with the old module.
  await update("m1");
  await cluster.lead("m2");
  await cluster.stop("m3");
  await book("m2", { name: "cara", count: 5 });
  await cluster.start("m3", { storeTypes: [seats2] });
  await cluster.leader();
  await until(() => book("m2", noted));
  await expect(book("m1", { name: "dan", count: 5 })).rejects.toThrow("at most 4 seats");

  const { O } = seats2.methods.get("read")!.info;
  const shown = ["m1", "m2", "m3"].map((name) =>
    at(name, async ({ dynamic, store }) => {
      const { message } = await dynamic.call({ store: "hall", method: "Read", message: new Uint8Array() });
      const { digest } = await store.digest({ store: "hall" });
      return { value: JSON.parse(O.fromBinary(message).value), digest: toHex(digest) };
    }),
  );
  const [first, ...others] = await Promise.all(shown);
  expect(first!.value).toEqual({ ann: 6, ben: 5, cara: 5, eve: 4 });
  expect(others).toEqual([first, first]);

  await cluster.lead("m2");
  await cluster.stop("m3");
  await expect(book("m2", { name: "dan", count: 5 })).rejects.toThrow("at most 4 seats");
  await create("m2", "garden");
  await book("m2", noted, "garden");
});
