/** An encrypted team with a window. Its founder imports, writes a checkpoint and leaves, so newcomers get all from the keeper. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Team } from "@lattice/app";
import { folderDevice } from "@lattice/runtime";
import { KeeperDaemon } from "../../test/harness/daemons/keeper-daemon.ts";
import { readNetworkBytes } from "../mesh/network-bytes.ts";
import { timed } from "../report.ts";
import { desk } from "./desk.ts";
import { diskBytesOf, searchMsOf, type Figures } from "./figures.ts";
import { BATCH_COUNT } from "./others.ts";
import { inPage } from "./page.ts";
import { ABSENT_WORD, inBatches } from "./tickets.ts";

export interface Newcomer {
  readonly ms: number;
  readonly memoryBytes: number;
  readonly count: number;
  readonly text: string;
}

type Desk = Team<typeof desk.schema>;

export async function lattice(
  count: number,
  directory: string,
  { hasPage }: { hasPage: boolean },
): Promise<Figures> {
  const fill = async (team: Desk): Promise<Figures> => {
    const { tickets } = team.tables;
    const importMs = await timed(async () => {
      for (const batch of inBatches(count, BATCH_COUNT))
        await team.transaction(() => batch.forEach((each) => void tickets.insert(each)));
    });
    await team.confirmed();
    const searchMs = await searchMsOf(
      async () => (await tickets.list({ where: { note: { contains: ABSENT_WORD } }, orderBy: "id" })).length,
    );
    return { importMs, searchMs, diskBytes: diskBytesOf(join(directory, "founder")) };
  };
  return await withTeam(directory, fill, async (figures, invite) => {
    const { newcomer, downloadBytes } = await joinInNode(directory, invite);
    if (newcomer.count !== count) throw new Error(`the newcomer has ${newcomer.count} rows`);
    const page = hasPage && (await inPage("lattice-tables", directory, { count, invite }));
    return { ...figures, ...page, downloadBytes, joinMs: newcomer.ms, joinMemoryBytes: newcomer.memoryBytes };
  });
}

export async function withTeam<Filled, Result>(
  directory: string,
  fill: (team: Desk) => Promise<Filled>,
  use: (filled: Filled, invite: string) => Promise<Result>,
): Promise<Result> {
  const keeper = new KeeperDaemon({ directory: join(directory, "keeper"), hasBrowsers: true });
  await keeper.start();
  try {
    const token = await keeper.answer("keeper", "token", "bench", "--quota", "100GiB");
    const device = folderDevice(join(directory, "founder"), {
      listen: [],
      discovery: false,
      portMapping: false,
    });
    const team = await desk.create({ name: "desk", token, device });
    const [filled, invite] = [await fill(team), await team.invite({ uses: 2 })];
    await team.tablesStore.erase();
    await team.confirmed();
    await team.synced();
    await team.close();
    return await use(filled, invite);
  } finally {
    await keeper.stop();
  }
}

/** In a process of its own, so that the memory is its own. */
export async function joinInNode(
  directory: string,
  invite: string,
): Promise<{ newcomer: Newcomer; downloadBytes: number }> {
  const before = readNetworkBytes();
  const words = [
    ...process.execArgv,
    join(import.meta.dirname, "newcomer.ts"),
    join(directory, "newcomer"),
    invite,
  ];
  const { stdout } = await promisify(execFile)(process.execPath, words, { maxBuffer: Infinity });
  return { newcomer: JSON.parse(stdout) as Newcomer, downloadBytes: readNetworkBytes() - before };
}
