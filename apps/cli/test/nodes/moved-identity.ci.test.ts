/** An identity moves to another data directory. The node gets its stores back from its peers. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import {
  expectRefusal,
  expectSame,
  expectVerified,
  IN_PROCESS,
  newNode,
  startNode,
  startPair,
  temporaryDirectory,
  withIdentityOf,
  type Daemon,
} from "../../../../test/harness/daemons/index.ts";
import { until } from "../../../../test/harness/until.ts";

const EXPORT = ["node", "identity", "export"];
const IMPORT = ["node", "identity", "import"];

async function keyOf(node: Daemon): Promise<string> {
  return (await node.json<{ public_key: string }>("node", "status")).public_key;
}

function newFile(): string {
  return join(temporaryDirectory(), "id.txt");
}

it("an identity continues in a new data directory as the same member, with its writes and without a fork", async () => {
  const [peer, old] = await startPair(IN_PROCESS);
  await old.answer("put", "before", "1");
  await expectSame(old, peer);
  const key = await keyOf(old);
  const file = newFile();
  expect(await old.answer(...EXPORT, file)).toBe(key);
  await old.stop();

  const moved = newNode(IN_PROCESS);
  expect(await moved.answer(...IMPORT, file)).toBe(key);
  await moved.start();
  expect(await keyOf(moved)).toBe(key);
  expect(await moved.json("store", "list")).toMatchObject({ stores: [] });
  await moved.answer("team", "join", await peer.answer("peer", "invite"));
  expect(await moved.answer("get", "before")).toBe("1");
  await moved.answer("put", "after", "2");
  await expectSame(moved, peer);
  expect(await peer.answer("get", "after")).toBe("2");
  const { peers } = await peer.json<{ peers: { peer: string }[] }>("peer", "list");
  expect(peers.map((each) => each.peer).toSorted()).toEqual([key, await keyOf(peer)].toSorted());
  for (const node of [moved, peer]) {
    expect(await node.json("debug", "forks")).toMatchObject({ forks: [] });
    await expectVerified(node);
  }
});

it("an identity can be imported into a directory that has lost it, and the stores there still work", async () => {
  const node = await startNode(IN_PROCESS);
  const file = newFile();
  await node.answer("store", "create", "--root");
  await node.answer("put", "mine", "1");
  const key = await node.answer(...EXPORT, file);
  await node.stop();
  rmSync(join(node.dataDirectory, "identity.key"));
  expectRefusal(await node.run([...EXPORT, newFile()]), "there is no identity in", node.dataDirectory);
  expect(await node.answer(...IMPORT, file)).toBe(key);
  await node.start();
  await node.answer("put", "mine", "2");
  expect(await node.answer("get", "mine")).toBe("2");
  await expectVerified(node);
});

it("a node says so if the old one with its identity still writes", async () => {
  const [ann, ben] = await startPair(IN_PROCESS);
  await ann.stop();
  const clone = await withIdentityOf(ann);
  await clone.answer("team", "join", await ben.answer("peer", "link"));
  await clone.answer("put", "a", "1");
  await expectSame(clone, ben);
  expect(await clone.answer("node", "status")).not.toContain("identity");
  await ann.start();
  await until(async () => expect(await ann.answer("get", "a")).toBe("1"));
  await ann.answer("put", "b", "2");
  await until(async () =>
    expect(await clone.answer("node", "status")).toContain("another running node or page has written"),
  );
});
