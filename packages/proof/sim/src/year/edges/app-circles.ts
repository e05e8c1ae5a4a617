/** The circles of an app. Its user learns how to open one only from `access.text`. */
import { table, type Circle, type Team } from "@lattice/app";
import { z } from "zod";
import type { CircleEdge, CircleRef, WayIn } from "./circle-edge.ts";

export const CIRCLE_TABLES = { messages: table({ text: z.string() }, { write: "writers" }) };

type TeamWithCircles = Pick<
  Team<{ tables: Record<never, never>; circleTables: typeof CIRCLE_TABLES }>,
  "circle" | "circleWith" | "unlockCircles"
>;

const WORDS_BY_WAY: readonly (readonly [WayIn, RegExp])[] = [
  ["own phrase", /: enter your recovery phrase \(or an earlier one\)/],
  ["wait", /: wait until .+ is online/],
  ["their phrase", /must enter their recovery phrase \(or an earlier one\)/],
  ["add again", /an admin must add .+ again/],
];

export function appCircles(open: (id: string) => Promise<TeamWithCircles>): CircleEdge {
  const circleOf = async (id: string, ref: CircleRef): Promise<Circle<typeof CIRCLE_TABLES>> => {
    const team = await open(id);
    return "name" in ref ? team.circle(ref.name) : team.circleWith(ref.keys);
  };
  return {
    async setPerson(id, { name, member, isIn, force }) {
      const { add, remove } = await circleOf(id, { name });
      return await (isIn ? add(member) : remove(member, { force }));
    },
    insert: async (id, ref, text) =>
      await (await circleOf(id, ref)).tables.messages.insert({ id: text, text }),
    clear: async (id, ref) => await (await circleOf(id, ref)).clear(),
    unlock: async (id, phrase) => await (await open(id)).unlockCircles({ phrase }),
    async show(id, ref) {
      const { tables, people, access } = await circleOf(id, ref);
      const rows = await tables.messages.list();
      const { state, text: advice } = await access.ready();
      return {
        texts: rows.map(({ text }) => text),
        people: (await people.ready()).filter(({ isPresent }) => isPresent).map(({ name }) => name),
        state,
        wayIn: WORDS_BY_WAY.find(([, words]) => words.test(advice))?.[0],
      };
    },
  };
}
