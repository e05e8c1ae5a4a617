/** Rule 4: no forged or replayed value shows, and no planted text is on a disk, at the keeper or in an outsider's reply. */
import { equalBytes, toHex } from "@lattice/model";
import { mayAdminister } from "@lattice/systemstore";
import { stateBytes } from "../../checks/state-bytes.ts";
import type { Person } from "../../life/person.ts";
import { rootOn } from "../../life/step.ts";
import { Violation } from "../../violation.ts";
import type { CircleTeam } from "../circle-team.ts";
import { PLANTED } from "../model/chronicle.ts";
import { openTableOf, shownRows, storedRows, versionsOf, type Reading, type Version } from "../tables.ts";

export async function assertRepliesHold(reading: Reading): Promise<true> {
  const { team, person, circle } = reading;
  const isOutside = (): boolean =>
    team.chronicle.standpointOf(person)?.isInside(toHex(person.machine.key), circle) === false;
  const wasOutside = isOutside();
  const table = openTableOf(circle);
  const tables = person.rows(team.data.id);
  const rows = await shownRows(reading);
  const trash = await tables.trash({ table });
  // A dump refuses a table without rows.
  const isEmpty = (await storedRows(reading)).length === 0;
  const others = [await tables.activity({ tables: [table] }), isEmpty || (await tables.dump({ table }))];
  if (wasOutside && isOutside()) {
    if (JSON.stringify([rows, trash, others]).includes(PLANTED))
      throw new Violation("reply", `${person.name} is outside ${circle.label}, but its node shows a value`);
    team.trace.count("replies to outsiders");
  }
  for (const row of [...rows, ...trash.rows.flatMap((each) => each.row ?? [])])
    for (const version of versionsOf(row)) assertGenuine(reading, version);
  return true;
}

/** It stops the nodes. */
export async function assertNothingPlain(team: CircleTeam): Promise<void> {
  const keeper = team.keeper!;
  const machines = team.people.map(({ machine }) => machine);
  assertUnplanted("what the keeper has received", keeper.wiretap.received);
  for (const machine of machines)
    assertUnplanted(`the state of ${machine.name}`, machine.stores().map(stateBytes));
  await Promise.all([keeper, ...team.people].map((each) => each.stop()));
  for (const { name, disk } of [keeper, ...machines])
    for (const [file, { rows }] of disk.image())
      assertUnplanted(
        `${file} of ${name}`,
        rows.map(([, , value]) => value),
      );
}

function assertUnplanted(place: string, bytes: readonly Uint8Array[]): void {
  if (Buffer.concat(bytes).includes(PLANTED)) throw new Violation("plain", `a planted text is in ${place}`);
}

function assertGenuine(reading: Reading, { json, author }: Version): void {
  const { team, person, circle } = reading;
  const writer = team.holderOf(author) as Person;
  if (team.writers.get(json)?.has(writer) === true) return;
  // Somebody who was ever in a circle can still write there, but only their own words.
  if (!json.includes(PLANTED) && wasEverIn(reading, writer))
    return team.trace.count("forgeries of former insiders that show");
  throw new Violation(
    "forgery",
    `${person.name} shows ${json} in ${circle.label}, which ${writer.name} has not sealed there`,
  );
}

function wasEverIn({ team, person: reader, circle }: Reading, { machine }: Person): boolean {
  const { system } = rootOn(team, reader)!;
  const { ops, standpoints } = team.chronicle;
  const persons = new Set(standpoints.values().map((each) => each.personOf(toHex(machine.key))));
  const added = [...ops.values()].flatMap(({ note, author, ...op }) =>
    op.circle === circle && note?.oneofKind === "added" && mayAdminister(system.highestRole(author))
      ? [note.added]
      : [],
  );
  const ever = "name" in circle.address ? added : circle.address.people;
  return ever.some((each) => persons.has(toHex(each)) || equalBytes(each, machine.key));
}
