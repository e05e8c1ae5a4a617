/** A team that has grown by single writes of three people. All are within the window, so a newcomer replays them. */
import { desk } from "../desk.ts";
import { deviceIn, member } from "../member.ts";
import { counted, printSize, printTime } from "../print.ts";
import type { Stage } from "../stage.ts";
import { jsonBytes, makeTickets, type Ticket } from "../tickets.ts";

const PERSON_COUNT = 3;
/** After its insert, a row gets these changes. */
const CHANGES: readonly ((ticket: Ticket) => Partial<Omit<Ticket, "id">>)[] = [
  ({ assignee }) => ({ assignee }),
  ({ priority }) => ({ priority }),
  ({ isPaid }) => ({ isPaid }),
];

export async function grown(stage: Stage): Promise<void> {
  const count = stage.scaled(2_500);
  const team = { count, invite: await grow(stage, count) };
  const writes = `${counted(count * (1 + CHANGES.length))} single writes`;
  const json = { peer: ["the JSON", jsonBytes(count)] } as const;
  const joined = await member.join({ ...team, folder: stage.newFolder() });
  printTime(`Node joins ${writes}, ${counted(count)} rows`, joined.ms);
  printTime("  until idle", joined.untilIdleMs);
  printSize("  peak memory", joined.memoryBytes);
  printSize("  download", joined.downloadBytes, json);
  if (!stage.options.hasPage) return;
  await using tab = await stage.tab("lattice");
  const page = await tab.fill(team);
  printTime(`a page joins ${writes}`, page.ms, { peer: ["Node", joined.ms], goal: "1.4 ×" });
  printTime("  until idle", page.untilIdleMs, { peer: ["Node", joined.untilIdleMs] });
  printSize("  its storage", page.storageBytes, json);
}

/** All are online and take turns, because a run of writes by one author would need only one check of a signature. */
async function grow(stage: Stage, count: number): Promise<string> {
  const founder = await desk.create({
    name: "desk",
    token: await stage.token(),
    device: deviceIn(stage.newFolder()),
  });
  const invite = await founder.invite({ uses: 20 });
  const people = [founder];
  while (people.length < PERSON_COUNT)
    people.push(await desk.join(invite, { device: deviceIn(stage.newFolder()) }));
  const tables = people.map((team) => team.tables.tickets);
  const tickets = [...makeTickets(count)];
  for (let from = 0; from < count; from += PERSON_COUNT) {
    const turn = tickets.slice(from, from + PERSON_COUNT);
    await Promise.all(
      turn.map((each, at) =>
        tables[at]!.insert({ ...each, assignee: "", priority: -1, isPaid: !each.isPaid }),
      ),
    );
    for (const change of CHANGES)
      await Promise.all(turn.map((each, at) => tables[at]!.update(each.id, change(each))));
  }
  for (const team of people) await team.confirmed();
  for (const team of people) await team.close();
  return invite;
}
