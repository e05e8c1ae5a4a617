/** A member in Node. It reaches only the keeper. */
import { strictEqual } from "node:assert";
import { folderDevice } from "@lattice/runtime";
import { readNetworkBytes } from "../mesh/network-bytes.ts";
import { apart } from "./apart.ts";
import { desk, LIST, type Desk } from "./desk.ts";
import { costOf, diskBytesOf, ownMs, peakMemoryBytes, untilIdle, type Cost } from "./meters.ts";
import { assertList, measureSearches, type Searches } from "./queries.ts";
import { idsOf, makeBatches, type Ticket } from "./tickets.ts";

export interface Copy {
  readonly folder: string;
  /** The rows of the team. */
  readonly count: number;
}

export interface Founded extends Copy {
  readonly invite: string;
  readonly imported: Cost;
  readonly checkpoint: Cost;
  /** Before the checkpoint. */
  readonly diskBytes: number;
}

interface Joined extends Cost {
  readonly memoryBytes: number;
  readonly downloadBytes: number;
  readonly diskBytes: number;
}

export interface Started {
  readonly openMs: number;
  readonly firstQueryMs: number;
}

export const member = await apart(import.meta, { found, fill, join, start, startAndSearch });

async function found({ folder, count, token }: Copy & { token: string }): Promise<Founded> {
  const batches = makeBatches(count);
  const team = await desk.create({ name: "desk", token, device: deviceIn(folder) });
  const invite = await team.invite({ uses: 100 });
  await untilIdle();
  const imported = await costOf(() => importInto(team, batches));
  const diskBytes = diskBytesOf(folder);
  const checkpoint = await costOf(() => writeCheckpoint(team));
  await team.close();
  return { folder, count, invite, imported, checkpoint, diskBytes };
}

/** Like `found`, but it only imports. */
async function fill({
  folder,
  count,
  token,
  call,
}: Copy & { token: string; call: "insertMany" | "insert" }): Promise<number> {
  const batches = makeBatches(count);
  const team = await desk.create({ name: "desk", token, device: deviceIn(folder) });
  await untilIdle();
  const ms = await ownMs(() => (call === "insert" ? insertInTransactions : importInto)(team, batches));
  strictEqual(await team.tables.tickets.count(), count);
  await team.close();
  return ms;
}

/** A join ends when the member has counted the rows and has the list. */
async function join({ folder, count, invite }: Copy & { invite: string }): Promise<Joined> {
  const before = readNetworkBytes();
  let team!: Desk;
  let ids: string[] = [];
  const cost = await costOf(async () => {
    team = await desk.join(invite, { device: deviceIn(folder) });
    strictEqual(await team.tables.tickets.count(), count);
    ids = idsOf(await team.tables.tickets.list(LIST));
  });
  const memoryBytes = peakMemoryBytes();
  const downloadBytes = readNetworkBytes() - before;
  await team.close();
  assertList(ids, count);
  return { ...cost, memoryBytes, downloadBytes, diskBytes: diskBytesOf(folder) };
}

function start(copy: Copy): Promise<Started> {
  return startAnd(copy, async () => ({}));
}

function startAndSearch(copy: Copy): Promise<Started & Searches> {
  return startAnd(copy, async ({ tables: { tickets } }) => {
    await untilIdle();
    return await measureSearches(
      copy.count,
      async (contains) => (await tickets.list({ where: { note: { contains } }, orderBy: "id" })).length,
    );
  });
}

export async function startAnd<More>(
  { folder, count }: Copy,
  use: (team: Desk) => Promise<More>,
): Promise<Started & More> {
  let team!: Desk;
  let ids: string[] = [];
  const openMs = await ownMs(
    async () => (team = (await desk.resume({ store: "desk", device: deviceIn(folder) }))!),
  );
  const firstQueryMs = await ownMs(async () => (ids = idsOf(await team.tables.tickets.list(LIST))));
  const more = await use(team);
  await team.close();
  assertList(ids, count);
  return { openMs, firstQueryMs, ...more };
}

export function deviceIn(folder: string): ReturnType<typeof folderDevice> {
  return folderDevice(folder, { listen: [], discovery: false, portMapping: false });
}

export async function importInto(team: Desk, batches: readonly Ticket[][]): Promise<void> {
  for (const batch of batches) await team.tables.tickets.insertMany(batch);
  await team.confirmed();
}

async function insertInTransactions(team: Desk, batches: readonly Ticket[][]): Promise<void> {
  for (const batch of batches)
    await team.transaction(() => batch.forEach((each) => void team.tables.tickets.insert(each)));
  await team.confirmed();
}

/** An erasure covers all writes, while an ordinary checkpoint would leave those of the window. */
export async function writeCheckpoint(
  team: Pick<Desk, "tablesStore" | "confirmed" | "synced">,
): Promise<void> {
  await team.tablesStore.erase();
  await team.confirmed();
  await team.synced();
}
