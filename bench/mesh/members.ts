/** Measures revocations in a long history, and a large team with many stores beside a small one. */
import { join } from "node:path";
import { methodsOfStore, type LatticeClient } from "@lattice/api";
import { admit, type Store } from "@lattice/kernel";
import { KvStoreClient } from "@lattice/kvstore";
import { hlcToMs, signerFromSeed, systemRandom, toHex, utf8 } from "@lattice/model";
import { openRuntime, type Runtime } from "@lattice/runtime";
import { authorKeyOf, writeHistory } from "./authors.ts";
import { median, report, timed } from "../report.ts";
import { withScratch } from "../scratch.ts";
import { runLattice, WatchedDaemon } from "./watched-daemon.ts";

const COUNT = Number(process.env["BENCH_SCALE_COUNT"] ?? 1_000_000);
const ROUNDS = 9;
const STORE = "team";

export async function benchMembers(): Promise<void> {
  await withScratch((directory) => measureRevocations(directory, 10));
  await withScratch((directory) => measureRevocations(directory, 2));
  await withScratch(compareTeams);
}

/** Each author has written a tenth of `COUNT`. */
async function measureRevocations(directory: string, authorCount: number): Promise<void> {
  const count = (authorCount * COUNT) / 10;
  const sinceMs = await withStore(directory, async (store) => {
    await writeHistory(store, { authorCount, count });
    const endMs = hlcToMs(store.log.head.maxTimestamp) + 1;
    await writeHistory(store, { authorCount: 1, count: 10, fromMs: endMs });
    await writeHistory(store, { authorCount: 1, firstAuthor: authorCount, count: 9_990 });
    return endMs;
  });
  await using daemon = await WatchedDaemon.start(directory);
  const measure = async (
    cutCount: number,
    request: { member: string; sinceMs: bigint },
    target: string,
  ): Promise<void> => {
    const before = await daemon.client.store.status({ store: STORE });
    await daemon.peaks();
    const ms = await timed(async () => {
      await daemon.client.store.revoke({ store: STORE, ...request });
      while ((await daemon.client.store.status({ store: STORE })).rebuilding);
    });
    const { pauseMs } = await daemon.peaks();
    const { poisonCount } = await daemon.client.store.status({ store: STORE });
    if (poisonCount - before.poisonCount !== cutCount) throw new Error("the revocation has cut other writes");
    report(
      `revoke: ${cutCount.toLocaleString("en")} cut among ${count.toLocaleString("en")}`,
      `${ms.toFixed(0)} ms`,
      target,
    );
    report("  longest pause", `${pauseMs.toFixed(0)} ms`, "≤ 50 ms");
  };
  await measure(10, { member: toHex(authorKeyOf(0)), sinceMs: BigInt(sinceMs) }, "≤ 1 s");
  await measure(COUNT / 10, { member: toHex(authorKeyOf(1)), sinceMs: 1n }, "-");
}

type Times = Record<string, number>;

async function compareTeams(directory: string): Promise<void> {
  const teams = [
    { name: "small", memberCount: 10, storeCount: 1 },
    { name: "large", memberCount: 1_000, storeCount: 100 },
  ];
  const lastStores: string[] = [];
  for (const team of teams) lastStores.push(await createTeam(join(directory, team.name), team));
  const rounds: Times[][] = [[], []];
  for (let round = 0; round < ROUNDS; round++)
    for (const [at, { name }] of teams.entries())
      rounds[at]!.push(await measureTeam(join(directory, name), lastStores[at]!));
  for (const what of Object.keys(rounds[0]![0]!)) {
    const [small, large] = rounds.map((times) => median(times.map((each) => each[what]!))) as [
      number,
      number,
    ];
    const result = `${small.toFixed(0)}, ${large.toFixed(0)} ms: ${(large / small).toFixed(1)} ×`;
    report(`10 and 1, 1,000 and 100: ${what}`, result, "≤ 2 ×");
  }
}

/** Two members have a node. Each store has up to three children. Returns the id of one of the deepest. */
async function createTeam(
  directory: string,
  size: { memberCount: number; storeCount: number },
): Promise<string> {
  const last = await withStore(join(directory, "host"), async (root, { node }) => {
    const keys = Array.from(
      { length: size.memberCount - 2 },
      () => signerFromSeed(systemRandom.bytes(32)).publicKey,
    );
    await Promise.all(keys.map((key) => admit(root, key)));
    const stores = [root];
    while (stores.length < size.storeCount) {
      const parent = stores[Math.floor((stores.length - 1) / 3)];
      stores.push((await node.createStore({ name: `store ${stores.length}`, type: "", parent })).store!);
    }
    return toHex(stores.at(-1)!.id);
  });
  await using host = await WatchedDaemon.start(join(directory, "host"), { hasWatcher: false });
  await using guest = await WatchedDaemon.start(join(directory, "guest"), { hasWatcher: false });
  const { token } = await host.client.store.invite({ store: STORE });
  for await (const _step of guest.client.node.join({ token }));
  while ((await guest.client.store.list({})).stores.length < size.storeCount);
  return last;
}

async function measureTeam(directory: string, lastStore: string): Promise<Times> {
  const alone = (...words: string[]): Promise<number> =>
    timed(() => runLattice(join(directory, "host"), "--embedded", ...words));
  const withoutDaemon = {
    "open and get, no daemon": await alone("get", "key"),
    "open and put in the last store, no daemon": await alone("--store", lastStore, "put", "key", "value"),
  };
  const guestStartMs = performance.now();
  await using guest = await WatchedDaemon.start(join(directory, "guest"), { hasWatcher: false });
  const ready = performance.now() - guestStartMs;
  await guest.client.store.list({});
  const allOpen = performance.now() - guestStartMs;
  const startMs = performance.now();
  await using host = await WatchedDaemon.start(join(directory, "host"), { hasWatcher: false });
  const kv = methodsOfStore(host.client, { store: lastStore, service: KvStoreClient });
  await kv.put({ key: utf8("key"), value: utf8(`${startMs}`) });
  const written = performance.now() - startMs;
  await host.client.store.wait({ store: lastStore, members: ["2"] });
  const synced = performance.now() - startMs;
  await guest.client.node.connectPeer({ address: (await host.client.node.getStatus({})).addresses[0]! });
  const { stores } = await guest.client.store.list({});
  for (const { id } of stores) await syncWithHost(guest.client, toHex(id));
  const command = (...words: string[]): Promise<number> => timed(() => host.run("--store", STORE, ...words));
  return {
    ...withoutDaemon,
    "start a daemon": ready,
    "  and write to the last store": written,
    "  until another member has that write": synced,
    "  until the other stores are open too": allOpen,
    "store list": await command("store", "list"),
    "peer list": await command("peer", "list"),
    "put --wait 2": await command("put", "key", `${startMs}`, "--wait", "2"),
    "store sync": await command("store", "sync"),
  };
}

async function syncWithHost(client: LatticeClient, store: string): Promise<void> {
  while ((await client.store.status({ store })).livePeers.length === 0) await client.store.sync({ store });
}

async function withStore<T>(
  directory: string,
  use: (store: Store, runtime: Runtime) => Promise<T>,
): Promise<T> {
  await using runtime = await openRuntime({
    dataDirectory: directory,
    listen: [{ host: "127.0.0.1" }],
    serve: false,
  });
  const { store } = await runtime.node.createStore({ name: STORE, type: "", parent: undefined });
  return await use(store!, runtime);
}
