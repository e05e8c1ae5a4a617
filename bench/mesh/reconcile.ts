/** Measures how two stores find writes that no frontier shows. Both ends of the session run in this process. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { monitorEventLoopDelay } from "node:perf_hooks";
import { loadIdentity, openStore, type Store } from "@lattice/kernel";
import { kvstore } from "@lattice/kvstore";
import { systemClock } from "@lattice/model";
import { MemoryNetwork } from "@lattice/testkit/internal";
import { decodeFrame, SYNC_PROTOCOL, SyncSession, type SyncChannel } from "@lattice/sync";
import { writeFork } from "./authors.ts";
import { median, report } from "../report.ts";

const MISSING_COUNT = 100;
/** Each takes one of the ten authors. */
const ROUNDS = 5;

interface Cost {
  /** The time of one side: half of the whole session, with storing what was missing. */
  cpuMs: number;
  roundTrips: number;
  /** The size of all messages that look for the difference, in both directions. */
  bytes: number;
}

/** Needs what `measureFirstSync` leaves in the directory. */
export async function measureReconciliation(directory: string): Promise<void> {
  await using host = await openOnlyStore(join(directory, "host"));
  await using guest = await openOnlyStore(join(directory, "guest"));
  const pauses = monitorEventLoopDelay({ resolution: 2 });
  pauses.enable();
  const startMs = performance.now();
  await guest.history.readIds(() => undefined);
  pauses.disable();
  report("build the fingerprint tree", `${((performance.now() - startMs) / 1000).toFixed(1)} s`, "-");
  report("  longest pause", `${(pauses.max / 1e6).toFixed(0)} ms`, "≤ 50 ms");
  await host.history.readIds(() => undefined);
  let author = 0;
  for (const [when, bytesMax] of [
    ["random", "180 kB"],
    ["latest", "8 kB"],
  ] as const) {
    const costs: Cost[] = [];
    for (let round = 0; round < ROUNDS; round++) {
      await writeFork(host, { author: author++, count: MISSING_COUNT, when });
      await Promise.all([host, guest].map((store) => store.history.readIds(() => undefined)));
      costs.push(await reconcile(host, guest));
    }
    const typical = (name: keyof Cost): number => median(costs.map((cost) => cost[name]));
    const time = `${typical("cpuMs").toFixed(0)} ms (first ${costs[0]!.cpuMs.toFixed(0)})`;
    report(`find ${MISSING_COUNT} missing, ${when}: processor time of a side`, time, "≤ 50 ms");
    report("  round trips", String(typical("roundTrips")), "≤ 5");
    report(
      "  bytes in both directions, without the writes",
      `${(typical("bytes") / 1000).toFixed(1)} kB`,
      `≤ ${bytesMax}`,
    );
  }
}

function openOnlyStore(data: string): Promise<Store> {
  const directory = join(data, "stores", readdirSync(join(data, "stores"))[0]!);
  return openStore({ directory, type: kvstore, signer: loadIdentity(join(data, "identity.key")) });
}

async function reconcile(host: Store, guest: Store): Promise<Cost> {
  const network = new MemoryNetwork();
  const accepted = new Promise<SyncChannel>((resolve) =>
    network.transport(host.author).handle(SYNC_PROTOCOL, resolve),
  );
  const channels = await Promise.all([
    accepted,
    network.transport(guest.author).open(host.author, SYNC_PROTOCOL),
  ]);
  const cost: Cost = { cpuMs: 0, roundTrips: 0, bytes: 0 };
  const before = process.threadCpuUsage();
  const sessions = [host, guest].map(
    (store, at) => new SyncSession({ store, channel: channels[at]!, clock: systemClock }),
  );
  const ends = sessions.map((session, at) => session.run(counted(channels[at]!.frames, cost)));
  const { same, received } = await sessions[1]!.syncNow();
  const { user, system } = process.threadCpuUsage(before);
  for (const session of sessions) session.close();
  await Promise.all(ends);
  if (!same || received < MISSING_COUNT || cost.bytes === 0) throw new Error("the stores did not reconcile");
  return { ...cost, cpuMs: (user + system) / 1000 / 2 };
}

async function* counted(frames: AsyncIterable<Uint8Array>, cost: Cost): AsyncGenerator<Uint8Array> {
  let replyCount = 0;
  for await (const bytes of frames) {
    const frame = decodeFrame(bytes);
    if (frame.oneofKind === "reconcile") {
      cost.bytes += bytes.length;
      if (frame.reconcile.reply) cost.roundTrips = Math.max(cost.roundTrips, ++replyCount);
    }
    yield bytes;
  }
}
