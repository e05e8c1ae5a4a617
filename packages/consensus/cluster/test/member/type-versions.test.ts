/** Members with different versions of a store type. */
import { LatticeError } from "@lattice/model";
import { daemon } from "@lattice/proto";
import { expect, it, onTestFinished } from "vitest";
import { openLatticeClient } from "../../src/client/index.ts";
import { tallyOf } from "../store/versioned-tally.ts";
import { askCluster, askMaintenance, Members, until, type RunningSeat } from "./members.ts";

const [earlier, later] = [tallyOf(1), tallyOf(2)];
const STORES = { scores: "test:tally" };

async function clientOf({ member }: RunningSeat) {
  const client = await openLatticeClient({
    endpoints: [`127.0.0.1:${member.ports.client}`],
    timeoutMs: 20_000,
  });
  onTestFinished(() => client.close());
  return client;
}

async function write(seat: RunningSeat, name: string): Promise<void> {
  const message = daemon.SetNodeNameRequest.toBinary({ name });
  await (await clientOf(seat)).dynamic.call({ store: "scores", method: "SetName", message });
}

/** Returns the value of "a", after checking that all members agree. */
async function shown(members: Members): Promise<string> {
  const answers = members.all.map(async (seat) => {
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

/** Retries while the members agree on a leader or a version. */
async function writeAtLast(seat: RunningSeat, name: string): Promise<void> {
  await until(() =>
    write(seat, name).then(
      () => true,
      () => undefined,
    ),
  );
}

async function moveLeader(members: Members, to: string): Promise<void> {
  const target = BigInt(members.get(to).member.id);
  await until(async () => {
    const leader = await members.leader();
    if (leader.name === to) return true;
    await askMaintenance(leader, "MoveLeader", { targetID: target }).catch(() => undefined);
    return undefined;
  });
}

it("an op that some members would misread is refused until all have the newer module", async () => {
  await using members = await Members.start(3, { storeTypes: [earlier], stores: STORES });
  await writeAtLast(members.get("m1"), "a+2");
  await members.stop("m1");
  await members.start("m1", { storeTypes: [later] });
  await moveLeader(members, "m1");
  await write(members.get("m2"), "a+1");
  await expect(write(members.get("m2"), "a*5")).rejects.toMatchObject({
    code: "failed-precondition",
    message: expect.stringMatching(
      /^this write needs schema 2 of test:tally, and member "m[23]" knows schema 1: update its module, /,
    ),
  });
  const { store } = await clientOf(members.get("m1"));
  const make = (name: string) => store.create({ name, type: "test:tally", parent: "" });
  await expect(make("others")).rejects.toThrow(
    /^a new store of type test:tally needs schema 2, and member "m[23]"/,
  );
  // This happens if the first answer was lost.
  expect(await make("scores")).toMatchObject({ name: "scores" });
  expect(await shown(members)).toBe("3");
  for (const name of ["m2", "m3"]) {
    await members.stop(name);
    await members.start(name, { storeTypes: [later] });
  }
  await members.leader();
  await writeAtLast(members.get("m3"), "a*5");
  expect(await shown(members)).toBe("15");
  await members.stop("m3");
  await expect(members.start("m3", { storeTypes: [earlier] })).rejects.toThrow(
    'the store "scores" needs schema 2 of test:tally, and this member knows schema 1: start it with a later module (--types)',
  );
});

it("a member whose module has an index builds it, whichever module wrote the state", async () => {
  const indexed = tallyOf(1, { isIndexed: true });
  const once = { storeTypes: [earlier], stores: STORES, snapshotCount: 10, tailCount: 0 };
  await using members = await Members.start(1, once);
  await writeAtLast(members.get("m1"), "a+1");
  for (let at = 0; at < 30; at++) await write(members.get("m1"), "a+1");
  await askCluster(members.get("m1"), "MemberAdd", { peerURLs: [`http://${await members.addressOf("m2")}`] });
  await members.start("m2", { ...once, storeTypes: [indexed], join: [await members.addressOf("m1")] });
  await until(() =>
    shown(members).catch((error: unknown) => {
      if (!(error instanceof LatticeError)) throw error;
    }),
  );
  // The state is readable a moment before this is logged.
  await until(
    () => members.log.some((line) => line.includes("m2 info its state came from the leader")) || undefined,
  );
  expect(await shown(members)).toBe("31");
  await members.stop("m1");
  await members.start("m1", { ...once, storeTypes: [indexed], initial: undefined });
  await members.leader();
  expect(await shown(members)).toBe("31");
});
