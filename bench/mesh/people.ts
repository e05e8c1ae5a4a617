/** Measures a new device, and 100 people with three devices each beside 300 single members. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { methodsOfStore } from "@lattice/api";
import { KvStoreClient } from "@lattice/kvstore";
import { utf8 } from "@lattice/model";
import { openRuntime, type Runtime } from "@lattice/runtime";
import { median, report, timed } from "../report.ts";
import { withScratch } from "../scratch.ts";
import { LargeTeam } from "./large-team.ts";
import { WatchedDaemon } from "./watched-daemon.ts";

const DEVICE_COUNT = Number(process.env["BENCH_DEVICE_COUNT"] ?? 300);
const ROUNDS = 5;
const STORE = "team";
const WRITER = 2;

type Times = Record<string, number>;

export async function benchPeople(): Promise<void> {
  await withScratch(async (directory) => {
    const teams = [join(directory, "single"), join(directory, "people")] as const;
    await createTeam(teams[0], { devicesEach: 1 });
    await createTeam(teams[1], { devicesEach: 3 });
    const rounds: Times[][] = [[], []];
    for (let round = 0; round < ROUNDS; round++)
      for (const [at, team] of teams.entries()) rounds[at]!.push(await measureTeam(team));
    for (const what of Object.keys(rounds[0]![0]!)) {
      const [single = 0, people = 0] = rounds.map((times) => median(times.map((each) => each[what]!)));
      const result = `${single.toFixed(0)}, ${people.toFixed(0)} ms: ${(people / single).toFixed(1)} ×`;
      report(`${DEVICE_COUNT} members, as many devices: ${what}`, result, "≤ 1.5 ×");
    }
    report("a new device of the latter, until its first write", await measureNewDevices(teams[1]), "≤ 2 s");
  });
  await withScratch(async (directory) => {
    await createTeam(directory, { devicesEach: 3, deviceCount: 3 });
    report("the same with three members", await measureNewDevices(directory), "≤ 2 s");
  });
}

/** Two of the devices are real nodes. */
async function createTeam(
  directory: string,
  { devicesEach, deviceCount = DEVICE_COUNT }: { devicesEach: number; deviceCount?: number },
): Promise<void> {
  const start = async (name: string): Promise<Runtime> => {
    const runtime = await openRuntime({
      dataDirectory: join(directory, name),
      listen: [{ host: "127.0.0.1" }],
      serve: false,
    });
    const { node } = runtime;
    await node.setName(name);
    if (devicesEach > 1)
      await node.people.create({ phrase: await node.people.newPhrase(), name: `${name}'s owner` });
    return runtime;
  };
  await using host = await start("device-0");
  await using guest = await start("device-1");
  const root = (await host.node.createStore({ name: STORE, type: "", parent: undefined })).store!;
  await LargeTeam.fill(root, { deviceCount: deviceCount - 2, devicesEach });
  const { token } = await host.node.invite(root, { role: WRITER, expiresInMs: 0 });
  for await (const _step of guest.node.join(token));
  assert.equal(root.system.memberKeys().length, deviceCount);
}

async function measureTeam(directory: string): Promise<Times> {
  await using guest = await WatchedDaemon.start(join(directory, "device-1"), { hasWatcher: false });
  const startMs = performance.now();
  await using host = await WatchedDaemon.start(join(directory, "device-0"), { hasWatcher: false });
  await host.client.store.status({ store: STORE });
  const start = performance.now() - startMs;
  await guest.client.node.connectPeer({ address: (await host.client.node.getStatus({})).addresses[0]! });
  await guest.client.store.sync({ store: STORE });
  const command = (...words: string[]): Promise<number> => timed(() => host.run("--store", STORE, ...words));
  return { start, "peer list": await command("peer", "list"), "store sync": await command("store", "sync") };
}

async function measureNewDevices(directory: string): Promise<string> {
  await using host = await WatchedDaemon.start(join(directory, "device-0"), { hasWatcher: false });
  const times: number[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    const { token } = await host.client.store.addDevice({ store: STORE });
    await using phone = await WatchedDaemon.start(join(directory, `phone-${round}`), { hasWatcher: false });
    const kv = methodsOfStore(phone.client, { store: STORE, service: KvStoreClient });
    const ms = await timed(async () => {
      for await (const _step of phone.client.node.join({ token }));
      await kv.put({ key: utf8("key"), value: utf8("value") });
    });
    times.push(ms);
  }
  return `${median(times).toFixed(0)} ms`;
}
