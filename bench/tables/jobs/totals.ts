/** Single inserts of comments in Node, each until the live count of its card shows it. */
import { defineApp, ref, table, type Live, type Total } from "@lattice/app";
import * as v from "valibot";
import { apart } from "../apart.ts";
import { deviceIn } from "../member.ts";
import { inTurns, ownMs, untilIdle } from "../meters.ts";
import { counted, printTime } from "../print.ts";
import type { Stage } from "../stage.ts";

interface Setup {
  readonly folder: string;
  readonly count: number;
  readonly token: string;
}

const COMMENTS_PER_CARD = 3;
const CARDS_PER_WRITE = 125;
const INSERT_COUNT = 50;
const ROUND_COUNT = 7;

const board = defineApp({
  tables: {
    cards: table({ title: v.string() }),
    comments: table({ card: ref("cards", { onDelete: "cascade" }), text: v.string() }),
  },
});

const writer = await apart(import.meta, { measure });

export async function totals(stage: Stage): Promise<void> {
  const count = stage.scaled(3_000);
  const { firstMs, aloneMs, countedMs } = await writer.measure({
    folder: stage.newFolder(),
    count,
    token: await stage.token(),
  });
  printTime(`the first count of ${counted(count * COMMENTS_PER_CARD)} comments`, firstMs);
  printTime(`a comment, and a live count for each of ${counted(count)} cards`, countedMs, {
    peer: ["the insert alone", aloneMs],
    goal: "2 ×",
  });
}

async function measure(setup: Setup): Promise<Record<"firstMs" | "aloneMs" | "countedMs", number>> {
  const teams = [await filled("alone", setup), await filled("counted", setup)] as const;
  await untilIdle();
  const counts = () => teams[1].tables.comments.totals({ by: "card" });
  const firstMs = await ownMs(() => counts().ready());
  counts().subscribe(() => undefined);
  const [alone, beside] = await inTurns(ROUND_COUNT, teams, async (team) => ({
    ms: await ownMs(async () => {
      for (let at = 0; at < INSERT_COUNT; at++) {
        const card = `card-${at % setup.count}`;
        const shown = team === teams[1] ? grown(counts(), card) : undefined;
        await team.tables.comments.insert({ card, text: "One more" });
        await shown;
      }
      await team.confirmed();
    }),
  }));
  for (const team of teams) await team.close();
  return { firstMs, aloneMs: alone.ms / INSERT_COUNT, countedMs: beside.ms / INSERT_COUNT };
}

async function filled(name: string, { folder, count, token }: Setup) {
  const team = await board.create({ name, token, device: deviceIn(`${folder}-${name}`) });
  for (let from = 0; from < count; from += CARDS_PER_WRITE)
    await team.transaction(() => {
      for (let at = from; at < Math.min(count, from + CARDS_PER_WRITE); at++) {
        const { id } = team.tables.cards.insert({ id: `card-${at}`, title: `Card ${at}` });
        for (let each = 0; each < COMMENTS_PER_CARD; each++)
          void team.tables.comments.insert({ card: id, text: `Comment ${each}` });
      }
    });
  await team.confirmed();
  return team;
}

function grown(counts: Live<ReadonlyMap<string, Total>>, card: string): Promise<void> {
  const wanted = counts.getSnapshot().value.get(card)!.count + 1;
  const { promise, resolve } = Promise.withResolvers<void>();
  return promise.finally(counts.subscribe(({ value }) => value.get(card)?.count === wanted && resolve()));
}
