/** A part of rule 2: after a calm time, the phrase and the keeper bring back all that a device has shown. */
import { MACHINES_MAX } from "../../life/commands/devices.ts";
import { calm } from "../../life/commands/mishaps.ts";
import type { Person } from "../../life/person.ts";
import { about, allOf, rootOf, rootOn } from "../../life/step.ts";
import { isDone } from "../../life/team.ts";
import { Violation } from "../../violation.ts";
import type { CircleTeam, Step } from "../circle-team.ts";
import { shownRows, storedRows } from "../tables.ts";

/** Rows in their stored form, with whether the device shows each. */
type Sight = ReadonlyMap<string, boolean>;

export async function recoverAlone({ team, person }: Step): Promise<void> {
  const { phrase } = person.user;
  if (phrase === undefined || team.people.length >= MACHINES_MAX) return;
  await calm(team);
  const link = await team.ask(person, "link", (client) => client.store.link(about(rootOf(team))));
  const before = await team.ask(person, "look", () => sightOf(team, person));
  if (!isDone(link) || !isDone(before)) return;
  const { id } = rootOn(team, person)!.ownChain.tip();
  const known = team.chronicle.standpointOf(person)!;

  team.tell(undefined, "stop");
  await Promise.all(team.people.map((each) => each.stop()));
  const device = await team.newDevice(person.user);
  await team.ask(device, "recoverAlone", (client) => allOf(client.node.join({ token: link.link, phrase })));
  await team.pause(5_000);
  const root = rootOn(team, device);
  const after = await team.ask(device, "look", () => sightOf(team, device));
  // A removed device may have an old view, and may have written what no keeper takes.
  const isCurrent = root?.log.has(id) === true && team.chronicle.standpointOf(device)!.hasSamePeople(known);
  if (isCurrent && isDone(after)) assertRecovered(team, { before, after });
  if (root === undefined) team.discard(device);
  await Promise.all(team.people.map((each) => each.start()));
}

function assertRecovered(team: CircleTeam, { before, after }: { before: Sight; after: Sight }): void {
  for (const [row, isShown] of after) {
    if (before.get(row) !== true) continue;
    if (!isShown) throw new Violation("recovery", `the phrase and the keeper do not bring back ${row}`);
    team.trace.count("rows recovered with only the keeper");
  }
}

async function sightOf(team: CircleTeam, person: Person): Promise<Sight> {
  const sight = new Map<string, boolean>();
  for (const circle of team.circles) {
    const shown = new Set((await shownRows({ team, person, circle })).map(({ id }) => id));
    for (const { id, fields } of await storedRows({ team, person, circle }))
      sight.set(`${id} ${fields}`, shown.has(id));
  }
  return sight;
}
