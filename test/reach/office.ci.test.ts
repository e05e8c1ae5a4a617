/** Many members behind one router. They start once, since that takes most of the time. */
import { readdirSync, readFileSync } from "node:fs";
import { setInterval, setTimeout } from "node:timers/promises";
import { expect } from "vitest";
import { KeyValues } from "../harness/daemons/index.ts";
import { until } from "../harness/until.ts";
import { figure, IS_MEASURING } from "./figure.ts";
import { test } from "./internet.ts";
import type { Member } from "./member.ts";

const OFFICE_COUNT = IS_MEASURING ? 30 : 3;
const IDLE_PEER_COUNT = 20;
/** The measured writes and the idle time each cover two periodic comparisons. */
const WRITE_COUNT = 600;
const WRITE_EVERY_MS = 100;
const IDLE_MS = 60_000;

test(
  `${OFFICE_COUNT} members behind one router meet, and get each other's writes`,
  // Measuring takes minutes by design.
  IS_MEASURING ? { timeout: 1_200_000 } : {},
  async ({ internet }) => {
    const office = await internet.home();
    const server = await internet.member("server", internet);
    // Half of them find each other only because the server sees them behind one router.
    const members = await Promise.all(
      Array.from({ length: OFFICE_COUNT }, (_, at) =>
        internet.member(`m${at}`, office, ...(at % 2 === 0 ? [] : ["--no-discovery"])),
      ),
    );
    await server.share(members[0]!);
    if (IS_MEASURING) return await measure(server, members);
    await gather(server, members);
    await writeInTurns(members, members, 2 * OFFICE_COUNT);
  },
);

/**
 * A node that stalls for a second rightly asks further peers for writes, so the bytes need an idle machine.
 * large-team.ci.test.ts checks the same bound in simulated time.
 */
async function measure(server: Member, members: Member[]): Promise<void> {
  const alone = await writeInTurns([server], [members[0]!], 20);
  await measureIdle(await gather(server, members.slice(0, IDLE_PEER_COUNT)));
  await gather(server, members);
  await writeInTurns(members, members, 30);
  const together = await writeInTurns(members, members, WRITE_COUNT);
  figure(
    "bytes received per member and write",
    `${together.toFixed(0)}, ${(together / alone).toFixed(2)} × the ${alone.toFixed(0)} between two members`,
  );
  expect(together / alone).toBeLessThan(2);
}

/** Lets the members join that have not yet, and waits until all are connected without a relay. */
async function gather(server: Member, members: Member[]): Promise<Member[]> {
  for (const member of members.slice((await server.peers()).length))
    await member.joinWithoutAccount(await server.answer("peer", "invite"));
  const routes = ["direct", ...Array<string>(members.length - 1).fill("same network")];
  for (const member of members)
    await until(async () =>
      expect((await member.peers()).map(({ route }) => route).toSorted()).toEqual(routes),
    );
  return members;
}

/**
 * Writes values of 256 bytes, and waits until each reader has all. Returns the bytes that a reader has received for one
 * write, with the headers of Ethernet, IP and QUIC.
 */
async function writeInTurns(writers: Member[], readers: Member[], count: number): Promise<number> {
  const stores = await Promise.all(writers.map((writer) => KeyValues.connect(writer)));
  const received = () => readers.reduce((sum, reader) => sum + reader.receivedBytes(), 0);
  const total = String(Number(await writers[0]!.answer("count")) + count);
  const before = received();
  let at = 0;
  for await (const _ of setInterval(WRITE_EVERY_MS)) {
    await stores[at % stores.length]!.put(`${total}/${at}`, "x".repeat(256));
    if (++at === count) break;
  }
  for (const reader of readers) await until(async () => expect(await reader.answer("count")).toBe(total));
  for (const store of stores) await store.client.close();
  return (received() - before) / readers.length / count;
}

async function measureIdle(members: Member[]): Promise<void> {
  // After work, V8 collects garbage and shrinks its heap.
  await setTimeout(IDLE_MS);
  const before = members.map(cpuMs);
  await setTimeout(IDLE_MS);
  const percents = members
    .map((member, at) => (100 * (cpuMs(member) - before[at]!)) / IDLE_MS)
    .toSorted((a, b) => a - b);
  figure(
    `CPU of an idle node with ${members.length} peers`,
    `${percents[members.length >> 1]!.toFixed(2)} % (highest ${percents.at(-1)!.toFixed(2)} %)`,
  );
}

function cpuMs({ pid }: Member): number {
  const threads = readdirSync(`/proc/${pid}/task`);
  return threads.reduce(
    (sum, thread) => sum + parseInt(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, "utf8")) / 1e6,
    0,
  );
}
