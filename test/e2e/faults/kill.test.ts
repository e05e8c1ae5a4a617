/** Kills a daemon at a random change to its files, until that has interrupted a command. */
import { mkdirSync, rmSync, watch } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, it } from "vitest";
import { seededRandom } from "../../../packages/proof/testkit/src/index.ts";
import { expectVerified, KeyValues, newNode, startNode, type Daemon } from "../../harness/daemons/index.ts";
import { SEED } from "../../harness/effort.ts";

const INTENTIONS = 4_000;
const ROUNDS = 3;

describe("a node that is killed while it is busy", () => {
  let source: Daemon;
  let sink: Daemon;
  let store: string;
  let token: string;

  beforeEach(async () => {
    source = await startNode();
    store = await source.answer("store", "create", "--root");
    await using values = await KeyValues.connect(source);
    await values.putMany(INTENTIONS);
    sink = newNode();
    token = await source.answer("peer", "invite");
  });

  it("can join again and then receives everything", async () => {
    const below = seededRandom(SEED);
    let cutOff = 0;
    for (let round = 1; round <= ROUNDS || cutOff === 0; round++) {
      await sink.stop();
      // The same member joins again and can reuse its invite.
      for (const name of ["stores", "meta.db", "meta.journal"]) {
        rmSync(join(sink.dataDirectory, name), { recursive: true, force: true });
      }
      await sink.start();
      // The kill must hit the join, and not the creation of the account before it.
      await sink.answer("account", "save");
      cutOff += Number(await killDuring(sink, ["team", "join", token], { store, change: 1 + below(20) }));
      await sink.start();
      await sink.answer("team", "join", token);
      await expectConverged(source, sink);
    }
    await expectVerified(sink);
  });

  it("loses nothing if it was rebuilding a store", async () => {
    const below = seededRandom(SEED);
    await sink.start();
    await sink.answer("team", "join", token);
    let cutOff = 0;
    for (let round = 1; round <= ROUNDS || cutOff === 0; round++) {
      cutOff += Number(await killDuring(sink, ["store", "rebuild"], { store, change: 1 + below(40) }));
      await sink.start();
      await expectConverged(source, sink);
    }
    await sink.answer("store", "rebuild");
    await expectConverged(source, sink);
    await expectVerified(sink);
  });
});

/**
 * Kills a node at a given change to its files, or when the command is done. Returns whether the command was
 * interrupted.
 */
async function killDuring(
  node: Daemon,
  command: readonly string[],
  { store, change }: { store: string; change: number },
): Promise<boolean> {
  const directory = join(node.dataDirectory, "stores", store);
  const watched = [node.dataDirectory, join(directory, "intentions"), join(directory, "state")];
  for (const path of watched) mkdirSync(path, { recursive: true, mode: 0o700 });
  let changes = 0;
  const watchers = watched.map((path) => watch(path, () => void (++changes === change && node.kill())));
  const { code } = await node.run(command);
  for (const watcher of watchers) watcher.close();
  await node.kill();
  return code !== 0;
}

async function expectConverged(source: Daemon, sink: Daemon): Promise<void> {
  await using from = await KeyValues.connect(source);
  await using to = await KeyValues.connect(sink);
  await to.sync();
  expect(await to.digest()).toBe(await from.digest());
}
