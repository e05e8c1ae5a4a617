/** Single inserts in Node, beside live queries of the same table. Each insert matches two or three of them. */
import { apart } from "../apart.ts";
import { desk, type Desk } from "../desk.ts";
import { deviceIn, importInto } from "../member.ts";
import { inTurns, ownMs } from "../meters.ts";
import { printTime } from "../print.ts";
import type { Stage } from "../stage.ts";
import { ASSIGNEE_COUNT, LIST_COUNT, makeBatches, makeTickets } from "../tickets.ts";

const QUERY_COUNT = 100;
const ORDERS = ["due", "-amount", "priority"] as const;
const ROUND_COUNT = 7;

const writer = await apart(import.meta, { measure });

export async function live(stage: Stage): Promise<void> {
  const [aloneMs, besideMs] = await writer.measure({
    folder: stage.newFolder(),
    count: stage.scaled(2_000),
    token: await stage.token(),
  });
  printTime(`an insert beside ${QUERY_COUNT} live queries`, besideMs, {
    peer: ["one beside none", aloneMs],
    goal: "1.5 ×",
  });
}

async function measure({
  folder,
  count,
  token,
}: {
  folder: string;
  count: number;
  token: string;
}): Promise<[aloneMs: number, besideMs: number]> {
  const create = (name: string): Promise<Desk> =>
    desk.create({ name, token, device: deviceIn(`${folder}-${name}`) });
  const teams = [await create("alone"), await create("beside")] as const;
  for (const team of teams) await importInto(team, makeBatches(count));
  for (let at = 0; at < QUERY_COUNT; at++) {
    const where = { assignee: `person-${at % ASSIGNEE_COUNT}` };
    const orderBy = ORDERS[Math.floor(at / ASSIGNEE_COUNT)]!;
    const query = teams[1].tables.tickets.query({ where, orderBy, limit: LIST_COUNT });
    query.subscribe(() => undefined);
    await query.ready();
  }
  const tickets = Array.from(makeTickets(Math.ceil(count / 40)), ({ id: _, ...fields }) => fields);
  const [alone, beside] = await inTurns(ROUND_COUNT, teams, async (team) => ({
    ms: await ownMs(async () => {
      for (const ticket of tickets) await team.tables.tickets.insert(ticket);
      await team.confirmed();
    }),
  }));
  for (const team of teams) await team.close();
  return [alone.ms / tickets.length, beside.ms / tickets.length];
}
