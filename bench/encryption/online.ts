/** A keeper's memory while people are online. Each has a node, a connection, a team and an account. */
import { randomBytes } from "node:crypto";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { utf8 } from "@lattice/model";
import type { Runtime } from "@lattice/runtime";
import { keeperToken } from "@lattice/runtime/keeper";
import { KeeperDaemon } from "../../test/harness/daemons/keeper-daemon.ts";
import { report } from "../report.ts";
import { withScratch } from "../scratch.ts";
import { megabytesOf, metricOf, start, type Running } from "./metered-keeper.ts";
import { openMember } from "./open-member.ts";

const PERSON_COUNT = Number(process.env["BENCH_PEOPLE"] ?? 300);
const GOAL_COUNT = 1_000;
const PUT_COUNT = 20;
const IDLE_MS = 30_000;

export function benchOnline(): Promise<void> {
  return withScratch(async (directory) => {
    const dataDirectory = join(directory, "keeper");
    const keeper = await start(new KeeperDaemon({ directory: dataDirectory }));
    const people: Runtime[] = [];
    try {
      const emptyMb = megabytesOf(keeper, "VmRSS");
      const numbers = Array.from({ length: PERSON_COUNT }).keys();
      const signUpInTurn = async (): Promise<void> => {
        for (const at of numbers) {
          const person = await openMember(join(directory, `person-${at}`));
          people.push(person);
          await signUp(person, keeperToken({ dataDirectory, account: `customer-${at}` }));
        }
      };
      await Promise.all([signUpInTurn(), signUpInTurn(), signUpInTurn()]);
      const writeMs = await processorMs(keeper, async () => {
        for (const person of people) await write(person, 1);
      });
      const idleMs = await processorMs(keeper, () => setTimeout(IDLE_MS));
      await reportMemory(keeper, emptyMb);
      report("CPU for a confirmed write, in turns", `${(writeMs / PERSON_COUNT).toFixed(1)} ms`, "-");
      report("CPU while all are idle", `${((100 * idleMs) / IDLE_MS).toFixed(1)} %`, "-");
    } finally {
      await Promise.all([keeper.process.stop(), ...people.map((person) => person.close())]);
    }
  });
}

async function signUp(person: Runtime, token: string): Promise<void> {
  const { node } = person.client;
  const create = (): Promise<unknown> => node.createTeam({ name: "team", keeper: token });
  // All people share one thread, so a dial can time out on a busy machine.
  await create().catch(create).catch(create);
  await node.confirmPhrase(await node.showPhrase({}));
  await write(person, PUT_COUNT);
}

async function write({ node, client }: Runtime, length: number): Promise<void> {
  const data = node.dataChildOf(node.resolve("team"))!.store!;
  await Promise.all(
    Array.from({ length }, (_, at) =>
      data.state!.call("put", { key: utf8(`key/${at}`), value: randomBytes(200) }),
    ),
  );
  await client.store.wait({ store: "team", members: ["keeper"], timeoutMs: 60_000n });
}

async function processorMs(keeper: Running, work: () => Promise<void>): Promise<number> {
  const beforeS = await metricOf(keeper, "process_cpu_seconds_total");
  await work();
  return 1000 * ((await metricOf(keeper, "process_cpu_seconds_total")) - beforeS);
}

async function reportMemory(keeper: Running, emptyMb: number): Promise<void> {
  const teamCount = await metricOf(keeper, "lattice_keeper_open_teams");
  if (teamCount < 2 * PERSON_COUNT) throw new Error(`only ${teamCount} teams are open`);
  const peakMb = megabytesOf(keeper, "VmHWM");
  const goalMb = emptyMb + ((peakMb - emptyMb) * GOAL_COUNT) / PERSON_COUNT;
  report("memory with nobody online", `${emptyMb} MB`, "-");
  report(`peak with ${PERSON_COUNT} people`, `${peakMb} MB`, "-");
  report("  private memory at the end", `${megabytesOf(keeper, "RssAnon")} MB`, "-");
  report("  sessions", String(await metricOf(keeper, "lattice_keeper_sessions")), "-");
  report("  open files", String(readdirSync(`/proc/${keeper.process.pid}/fd`).length), "-");
  report("calculated for 1,000 people", `${goalMb.toFixed(0)} MB`, "≤ 2,000 MB");
}
