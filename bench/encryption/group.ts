/** A group joins with one invite, while only the keeper is online. Each newcomer is a new daemon, as on a machine of its own. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { methodsOfStore } from "@lattice/api";
import { KvStoreClient } from "@lattice/kvstore";
import { utf8 } from "@lattice/model";
import { keeperToken } from "@lattice/runtime/keeper";
import { KeeperDaemon } from "../../test/harness/daemons/keeper-daemon.ts";
import { WatchedDaemon } from "../mesh/watched-daemon.ts";
import { median, report, timed } from "../report.ts";
import { withScratch } from "../scratch.ts";
import { openMember } from "./open-member.ts";

const PERSON_COUNT = Number(process.env["BENCH_PERSON_COUNT"] ?? 50);
/** The time of the first and of the last is the median of so many. */
const SAMPLE_COUNT = 5;
const WRITER = 2;
const KEY = utf8("key");

export function benchGroup(): Promise<void> {
  return withScratch(async (directory) => {
    const dataDirectory = join(directory, "keeper");
    const keeper = new KeeperDaemon({ directory: dataDirectory });
    await keeper.start();
    try {
      const token = await invite(join(directory, "owner"), keeperToken({ dataDirectory, account: "bench" }));
      const times: number[] = [];
      for (let at = 0; at < PERSON_COUNT; at++)
        times.push(await measureJoin(join(directory, `person-${at}`), token));
      const first = median(times.slice(0, SAMPLE_COUNT));
      const last = median(times.slice(-SAMPLE_COUNT));
      const result = `${first.toFixed(0)}, ${last.toFixed(0)} ms: ${(last / first).toFixed(1)} ×`;
      report(`${PERSON_COUNT} people with one invite: the first, the last`, result, "≤ 1.5 ×");
      report(
        "  all joins together",
        `${(times.reduce((sum, ms) => sum + ms) / 1_000).toFixed(0)} s`,
        "≤ 60 s",
      );
    } finally {
      await keeper.stop();
    }
  });
}

async function invite(directory: string, token: string): Promise<string> {
  await using owner = await openMember(directory);
  const { node } = owner;
  const root = (await node.createStore({ name: "team", type: "", parent: undefined, isEncrypted: true }))
    .store!;
  await root.state!.call("put", { key: KEY, value: utf8("value") });
  await (await node.keepers()).add(root, { token });
  const made = await node.invite(root, { role: WRITER, expiresInMs: 0, uses: PERSON_COUNT });
  await node.sync(root);
  return made.token;
}

/** From the link to the first read. */
async function measureJoin(directory: string, token: string): Promise<number> {
  await using person = await WatchedDaemon.start(directory, { hasWatcher: false });
  const { client } = person;
  await client.node.createPerson({ phrase: (await client.node.newPhrase({})).phrase, name: "somebody" });
  const ms = await timed(async () => {
    for await (const _step of client.node.join({ token }));
    const { value } = await methodsOfStore(client, { store: "team", service: KvStoreClient }).get({
      key: KEY,
    });
    assert.ok(value !== undefined);
  });
  await client.store.wait({ store: "team", members: ["keeper"], timeoutMs: 30_000n });
  return ms;
}
