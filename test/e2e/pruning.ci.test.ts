/** Stores with a window on real daemons and disks. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { methodsOfStore } from "../../packages/api/src/index.ts";
import { KvStoreClient } from "../../packages/kvstore/src/index.ts";
import { expectRefusal, IN_PROCESS, SharedStore, startNode, type Daemon } from "../harness/daemons/index.ts";
import { until } from "../harness/until.ts";

const SECRET = "correct-horse-battery-staple";

/** The first node owns `team` and its child `notes`. Only the last has a process of its own, which a test can kill. */
async function startTeam(count: number, window: string): Promise<SharedStore[]> {
  const [owner, ...others] = await Promise.all(
    Array.from({ length: count }, (_, at) => startNode(at === count - 1 ? {} : IN_PROCESS)),
  );
  await owner!.answer("store", "create", "team", "--root");
  await owner!.answer("store", "create", "notes", "--parent", "team", "--window", window);
  for (const other of others)
    await other.answer("team", "join", await owner!.answer("--store", "team", "peer", "invite"));
  const notes = [owner!, ...others].map((node) => new SharedStore(node, "notes"));
  for (const each of notes) await each.shows("count", /^0$/);
  return notes;
}

function filesWith({ dataDirectory }: Daemon, text: string): string[] {
  return readdirSync(dataDirectory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && readFileSync(join(entry.parentPath, entry.name)).includes(text))
    .map(({ name }) => name);
}

async function expectSame(stores: readonly SharedStore[]): Promise<void> {
  await until(async () => {
    const digests = await Promise.all(stores.map((each) => each.digest()));
    expect(new Set(digests).size).toBe(1);
  });
  for (const each of stores)
    expect(JSON.parse(await each.answer("store verify --json")).problems).toEqual([]);
}

it("leaves no byte of an erased value in any data directory", async () => {
  const [ann, ben, cara] = (await startTeam(3, "2s")) as [SharedStore, SharedStore, SharedStore];
  await ben.answer("put kept yes");
  await ben.answer(`put password ${SECRET} --wait 3`);
  await ben.answer("store rebuild");
  await cara.node.kill();
  for (const { node } of [ann, ben, cara]) expect(filesWith(node, SECRET)).not.toEqual([]);

  expectRefusal(await ann.run("store erase password"), "--yes continues");
  expectRefusal(await ben.run("store erase password --yes"), "admin");
  expect(await ann.answer("store erase password --yes")).toMatch(/covers \d+ writes/);
  await cara.node.start();
  for (const each of [ann, ben, cara]) {
    await until(async () => expect(filesWith(each.node, SECRET)).toEqual([]));
    expect(await each.answer("list")).toMatch(/^KEY +VALUE\nkept +yes$/);
  }
  await expectSame([ann, ben, cara]);
  for (const { node } of [ann, ben, cara]) {
    await node.stop();
    expect(filesWith(node, SECRET)).toEqual([]);
  }
});

it("answers every call during switches, and loses nothing if a member is killed in them", async () => {
  const [ann, ben] = (await startTeam(2, "1s")) as [SharedStore, SharedStore];
  const client = await ann.node.connect();
  const keys = methodsOfStore(client, {
    store: (await client.store.resolve({ store: "notes" })).id,
    service: KvStoreClient,
  });
  let count = 0;
  for (let round = 0; round < 2; round++) {
    await ben.answer(`put ben-${round} yes`);
    let isKilled = false;
    const write = async (): Promise<void> => {
      while (!isKilled) {
        const key = Buffer.from(`key-${count++}`);
        await keys.put({ key, value: key });
        expect(Buffer.from((await keys.get({ key })).value!)).toEqual(key);
      }
    };
    const killing = ann.answer("store prune").then(() => ben.node.kill());
    await Promise.all([killing.finally(() => (isKilled = true)), ...Array.from({ length: 4 }, write)]);
    await ben.node.start();
  }
  await client.close();
  for (const each of [ann, ben]) await each.shows("count", new RegExp(`^${count + 2}$`));
  await expectSame([ann, ben]);
  expect(await ben.answer("store status")).toMatch(/checkpoint\s+\w{8}, .*covers [1-9]/);
});
