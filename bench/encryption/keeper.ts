/** `lattice keeper` with many small teams. The active ones are real. A closed team costs only its record, so the others are only that. */
import { randomBytes } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { sizeText, utf8 } from "@lattice/model";
import { DAY_MS } from "@lattice/model/internal/time-units";
import type { Runtime } from "@lattice/runtime";
import { keeperToken } from "@lattice/runtime/keeper";
import type { Page } from "playwright-core";
import { KeeperDaemon } from "../../test/harness/daemons/keeper-daemon.ts";
import { timedIn, withPage } from "../member-page.ts";
import { median, report, timed } from "../report.ts";
import { withScratch } from "../scratch.ts";
import { diskBytesOf } from "../tables/meters.ts";
import { megabytesOf, metricOf, start, type Running } from "./metered-keeper.ts";
import { openMember } from "./open-member.ts";

const TEAM_COUNT = 10_000;
const ACTIVE_COUNT = Number(process.env["BENCH_ACTIVE_TEAMS"] ?? 200);
/** A connection has at most 256 sessions. */
const TEAMS_PER_MEMBER = 50;
const PAGE_TEAM_COUNT = 5;
const PUT_COUNT = 20;
const WINDOW_MS = 30 * DAY_MS;

export function benchKeeper(): Promise<void> {
  return withScratch((directory) => withPage(join(directory, "browser"), (page) => measure(directory, page)));
}

async function measure(directory: string, page: Page): Promise<void> {
  const dataDirectory = join(directory, "keeper");
  const members: Runtime[] = [];
  const daemon = new KeeperDaemon({ directory: dataDirectory, hasBrowsers: true });
  let keeper = await start(daemon);
  try {
    const limits = { teamCountMax: TEAM_COUNT, quotaBytes: 2 ** 40 };
    const token = keeperToken({ dataDirectory, account: "bench", ...limits });
    for (let at = 0; at < ACTIVE_COUNT; at++) {
      if (at % TEAMS_PER_MEMBER === 0) members.push(await openMember(join(directory, `member-${at}`)));
      await addTeam(members.at(-1)!, token);
    }
    for (let at = 0; at < PAGE_TEAM_COUNT; at++) {
      const options = `{ name: "team", token: "${token}", database: "${at}" }`;
      await timedIn(page, `await (await lattice.create(${options})).confirmed()`);
      await page.reload();
    }
    await daemon.stop();
    const teamBytes = Math.round(diskBytesOf(dataDirectory) / (ACTIVE_COUNT + PAGE_TEAM_COUNT));
    report("disk for a team with 20 small writes", sizeText(teamBytes), "-");
    addClosedTeams(join(dataDirectory, "teams"));
    const readyMs = await timed(async () => (keeper = await start(daemon)));
    report(`start with ${TEAM_COUNT.toLocaleString("en")} teams`, `${readyMs.toFixed(0)} ms`, "≤ 2,000 ms");
    report("  its memory", memoryOf(keeper), "-");
    await reportActive(keeper, members);
    await reportPage(page);
  } finally {
    await Promise.all([daemon.stop(), ...members.map((member) => member.close())]);
  }
}

/** Each of the page's teams has been closed since the keeper's start. */
async function reportPage(page: Page): Promise<void> {
  const opens: number[] = [];
  const reaches: number[] = [];
  for (let at = 0; at < PAGE_TEAM_COUNT; at++) {
    await page.reload();
    opens.push(await timedIn(page, `team = await lattice.open("team", { database: "${at}" })`));
    reaches.push(
      await timedIn(page, "for await (const { isOnline } of team.watchStatus()) if (isOnline) break"),
    );
  }
  report("a page opens its own copy", `${median(opens).toFixed(0)} ms`, "-");
  report("  and then reaches its closed team", `${median(reaches).toFixed(0)} ms`, "≤ 300 ms");
}

async function reportActive(keeper: Running, members: readonly Runtime[]): Promise<void> {
  const syncMs: number[] = [];
  for (const { node } of members) node.redial();
  for (const { node } of members)
    for (const { store } of node.entries()) {
      await store!.state!.call("put", { key: utf8("again"), value: randomBytes(200) });
      syncMs.push(
        await timed(async () => {
          while (!(await node.sync(store!))[0]!.same);
        }),
      );
    }
  const teamCount = await metricOf(keeper, "lattice_keeper_teams");
  const sessionCount = await metricOf(keeper, "lattice_keeper_sessions");
  if (teamCount !== TEAM_COUNT || sessionCount < 2 * ACTIVE_COUNT) throw new Error("some teams are missing");
  report(`memory with ${ACTIVE_COUNT} of them active`, memoryOf(keeper), "≤ 500 MB");
  report("  open files", String(readdirSync(`/proc/${keeper.process.pid}/fd`).length), "-");
  report("  sync of one write", `${median(syncMs).toFixed(0)} ms`, "-");
}

async function addTeam({ node }: Runtime, token: string): Promise<void> {
  const root = (await node.createStore({ name: "team", type: "", parent: undefined, isEncrypted: true }))
    .store!;
  const child = (await node.createStore({ name: "data", type: "", parent: root, windowMs: WINDOW_MS }))
    .store!;
  await Promise.all(
    Array.from({ length: PUT_COUNT }, (_, at) =>
      child.state!.call("put", { key: utf8(`key/${at}`), value: randomBytes(200) }),
    ),
  );
  await (await node.keepers()).add(root, { token });
  await node.sync(child);
}

function addClosedTeams(teams: string): void {
  const record = JSON.parse(readFileSync(join(teams, readdirSync(teams)[0]!, "team.json"), "utf8")) as object;
  for (let count = ACTIVE_COUNT + PAGE_TEAM_COUNT; count < TEAM_COUNT; count++) {
    const stores = [randomBytes(32), randomBytes(32)].map((hash) => hash.toString("hex"));
    const passes = Array.from({ length: 15 }, () => randomBytes(8).toString("hex"));
    mkdirSync(join(teams, stores[0]!));
    writeFileSync(
      join(teams, stores[0]!, "team.json"),
      // The original's checksum would not fit. A keeper also accepts a record without one.
      JSON.stringify({ ...record, sum: undefined, id: stores[0], stores, passes }),
    );
  }
}

/** Mapped databases are in the second figure only. The system takes those pages back when it needs them. */
function memoryOf(keeper: Running): string {
  return `${megabytesOf(keeper, "RssAnon")} MB private, ${megabytesOf(keeper, "VmRSS")} MB in all`;
}
