/** Measures stores with a window between daemons: what a newcomer pays, the disk under steady writes, and the pauses. */
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { methodsOfStore } from "@lattice/api";
import { KvStoreClient } from "@lattice/kvstore/client";
import { utf8 } from "@lattice/model";
import { WatchedDaemon } from "../mesh/watched-daemon.ts";
import { median, report } from "../report.ts";
import { withScratch } from "../scratch.ts";

const WRITE_COUNT = Number(process.env["BENCH_WINDOW_COUNT"] ?? 1_000_000);
const KEY_COUNT = 1_000;
const BATCH_COUNT = 100;
const VALUE_BYTES = 256;
const WINDOW_MS = 4_000;
const JOIN_ROUNDS = 3;
const DATA = { store: "data" };

export async function benchWindow(): Promise<void> {
  console.log(
    `a newcomer to ${KEY_COUNT.toLocaleString("en")} keys after ${WRITE_COUNT.toLocaleString("en")} writes`,
  );
  const once = await withScratch((directory) => newcomer(directory, { writeCount: KEY_COUNT }));
  const pruned = await withScratch((directory) =>
    newcomer(directory, { writeCount: WRITE_COUNT, windowMs: WINDOW_MS }),
  );
  const ratio = (of: keyof typeof once): string => `${(pruned[of] / once[of]).toFixed(2)} ×`;
  report(
    "  its disk, beside the keys written once",
    `${megabytes(pruned.bytes)}, ${ratio("bytes")}`,
    "≤ 2 ×",
  );
  report("  its time to join", `${pruned.ms.toFixed(0)} ms, ${ratio("ms")}`, "≤ 1.5 ×");
  await withScratch(steadyRewriting);
}

async function newcomer(
  directory: string,
  { writeCount, windowMs }: { writeCount: number; windowMs?: number },
): Promise<{ bytes: number; ms: number }> {
  await using host = await WatchedDaemon.start(join(directory, "host"));
  const write = await create(host, windowMs);
  for (let at = 0; at < writeCount; at += BATCH_COUNT) await write(at);
  if (windowMs !== undefined) {
    await delay(windowMs);
    await host.client.store.prune(DATA);
  }
  const joins: { bytes: number; ms: number }[] = [];
  for (let round = 0; round < JOIN_ROUNDS; round++) {
    await using guest = await WatchedDaemon.start(join(directory, `guest-${round}`));
    const ms = await admit(host, guest);
    joins.push({ ms, bytes: await bytesOf(guest) });
  }
  return { bytes: median(joins.map(({ bytes }) => bytes)), ms: median(joins.map(({ ms }) => ms)) };
}

async function steadyRewriting(directory: string): Promise<void> {
  await using host = await WatchedDaemon.start(join(directory, "host"));
  await using guest = await WatchedDaemon.start(join(directory, "guest"));
  const write = await create(host, WINDOW_MS);
  await admit(host, guest);
  await Promise.all([host.peaks(), guest.peaks()]);
  const peaks: number[] = [];
  for (
    let at = 0, startMs = performance.now();
    performance.now() - startMs < 10 * WINDOW_MS;
    at += BATCH_COUNT
  ) {
    await Promise.all([write(at), delay(50)]);
    const window = Math.min(9, Math.floor((performance.now() - startMs) / WINDOW_MS));
    peaks[window] = Math.max(peaks[window] ?? 0, await bytesOf(guest));
  }
  console.log(`2,000 writes a second for ten windows of ${WINDOW_MS / 1000} s`);
  report(
    "  most disk in each, in MB",
    peaks.map((bytes) => (bytes / 1e6).toFixed(0)).join(" "),
    "level after the third",
  );
  const pauses = await Promise.all(
    [host, guest].map(async (each) => (await each.peaks()).pauseMs.toFixed(0)),
  );
  report("  longest pause: checkpointer, other member", `${pauses.join(" ms, ")} ms`, "≤ 50 ms");
}

/** Returns a function that writes one batch. */
async function create(
  { client }: WatchedDaemon,
  windowMs: number | undefined,
): Promise<(first: number) => Promise<unknown>> {
  await client.store.create({ name: "team" });
  const { id } = await client.store.create({
    name: "data",
    parent: "team",
    ...(windowMs && { windowMs: BigInt(windowMs) }),
  });
  const keys = methodsOfStore(client, { store: id, service: KvStoreClient });
  return (first) =>
    keys.batch({
      writes: Array.from({ length: BATCH_COUNT }, (_, at) => ({
        key: utf8(`key/${(first + at) % KEY_COUNT}`),
        value: crypto.getRandomValues(new Uint8Array(VALUE_BYTES)),
      })),
    });
}

/** Returns how long it takes until the guest has the child. */
async function admit(host: WatchedDaemon, { client }: WatchedDaemon): Promise<number> {
  const { token } = await host.client.store.invite({ store: "team" });
  const startMs = performance.now();
  for await (const _ of client.node.join({ token }));
  // The digest depends on the members.
  const { digest } = await host.client.store.digest(DATA);
  const hasAll = async (): Promise<boolean> =>
    Buffer.from(digest).equals(
      (await client.store.digest(DATA).catch(() => undefined))?.digest ?? new Uint8Array(0),
    );
  while (!(await hasAll())) await delay(5);
  return performance.now() - startMs;
}

async function bytesOf({ client }: WatchedDaemon): Promise<number> {
  return Number((await client.store.status(DATA)).diskBytes);
}

function megabytes(bytes: number): string {
  return `${(bytes / 1e6).toFixed(2)} MB`;
}
