/** A device starts and shows the list of one team, with and without other teams. */
import { desk, type Desk } from "../desk.ts";
import { deviceIn, importInto, member } from "../member.ts";
import { inTurns } from "../meters.ts";
import { printTime } from "../print.ts";
import type { Stage } from "../stage.ts";
import { makeBatches } from "../tickets.ts";

const ROW_COUNT = 200;

interface Founder {
  readonly folder: string;
  readonly count: number;
  /** To the team that is shown. */
  readonly invite: string;
  readonly otherInvites: readonly string[];
}

export async function teams(stage: Stage): Promise<void> {
  const { roundCount, hasPage } = stage.options;
  const teamCount = Math.max(2, stage.scaled(30));
  const print = (place: string, [alone, among]: readonly [{ ms: number }, { ms: number }]): void =>
    printTime(`${place} opens one of ${teamCount} teams`, among.ms, {
      peer: ["the only one", alone.ms],
      goal: "1.3 ×",
    });
  const one = await found(stage, 1);
  const many = await found(stage, teamCount);
  const inNode = await inTurns(roundCount, [one, many], async ({ folder, count }) => {
    const { openMs, firstQueryMs } = await member.start({ folder, count });
    return { ms: openMs + firstQueryMs };
  });
  print("Node", inNode);
  if (!hasPage) return;
  await using withOne = await stage.tab("lattice");
  await using withMany = await stage.tab("lattice");
  for (const invite of many.otherInvites) await withMany.joinOther(invite);
  await withMany.fill(many);
  await withOne.fill(one);
  print("a page", await inTurns(roundCount + 2, [withOne, withMany], (tab) => tab.reload()));
}

async function found(stage: Stage, teamCount: number): Promise<Founder> {
  const folder = stage.newFolder();
  const token = await stage.token();
  const device = deviceIn(folder);
  const all: Desk[] = [];
  const invites: string[] = [];
  for (let at = 1; at <= teamCount; at++) {
    const team = await desk.create({ name: at === teamCount ? "desk" : `other-${at}`, token, device });
    invites.push(await team.invite());
    await importInto(team, makeBatches(ROW_COUNT));
    all.push(team);
  }
  for (const team of all) await team.close();
  return { folder, count: ROW_COUNT, invite: invites.at(-1)!, otherInvites: invites.slice(0, -1) };
}
