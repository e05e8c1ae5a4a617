/** An app with circles, and its team in memory. */
import { onTestFinished } from "vitest";
import { z } from "zod";
import { defineApp, order, ref, storedAs, table } from "../../src/index.ts";
import { inMemory } from "../../src/memory.ts";

export const clubTables = {
  tables: { events: table({ title: z.string() }) },
  circleTables: {
    notes: table(
      {
        text: z.string(),
        cost: z.number().default(0),
        event: storedAs("about", ref("events").optional()),
        rank: order(),
      },
      { write: "writers" },
    ),
    replies: table({ note: ref("notes", { onDelete: "cascade" }), text: z.string() }, { write: "writers" }),
    messages: table({ text: z.string() }, { write: "author" }),
  },
};
export const club = defineApp({ ...clubTables, account: {} });

/** Ann is the owner. She and Ben are the board, and have a chat. */
export async function clubInMemory() {
  const team = await inMemory(club, "ann", "ben", "cara");
  onTestFinished(team.close);
  const [ann, ben, cara] = team.members;
  await ann.circle("board").add("ann");
  await ann.circle("board").add("ben");
  await team.settled();
  return { ...team, ann, ben, cara };
}

export const texts = (rows: readonly { text: string }[]): string[] => rows.map(({ text }) => text);
