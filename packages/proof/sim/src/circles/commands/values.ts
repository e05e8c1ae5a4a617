/** The commands with which honest apps write and read the rows of circles. */
import { toHex } from "@lattice/model";
import { rowsV1 } from "@lattice/rows";
import { disconnect, loseDisk } from "../../life/commands/mishaps.ts";
import type { Person } from "../../life/person.ts";
import { about, picked, storeOn } from "../../life/step.ts";
import { isDone } from "../../life/team.ts";
import { Violation } from "../../violation.ts";
import { assertRepliesHold } from "../checks/replies.ts";
import type { Step } from "../circle-team.ts";
import { PLANTED } from "../model/chronicle.ts";
import { FIELD, openTableOf, shownRows, type Reading } from "../tables.ts";
import { asAdmin, asInsider, lifeStep } from "./actors.ts";

const { INSERT, UPDATE, DELETE } = rowsV1.Change_Kind;

/** Returns whether the write was acknowledged. */
export function insert(step: Reading): Promise<boolean> {
  const id = `r${step.team.writers.size}`;
  return send(step, "write", [changeOf(step, INSERT, id)]);
}

export async function changeRow(given: Step, what: "edit" | "delete"): Promise<void> {
  const step = asInsider(given);
  const rows = await step.team.ask(step.person, `look ${step.circle.label}`, () => shownRows(step));
  const row = isDone(rows) ? picked(rows, step.pick) : undefined;
  if (row !== undefined) await send(step, what, [changeOf(step, what === "edit" ? UPDATE : DELETE, row.id)]);
}

export async function undo(step: Step): Promise<void> {
  const [person, last] = picked([...step.team.undos], step.pick) ?? [];
  if (person !== undefined && last !== undefined)
    await send({ ...step, person, circle: last.circle }, "undo", last.changes);
}

export async function read(step: Reading): Promise<void> {
  await step.team.ask(step.person, `read ${step.circle.label}`, () => assertRepliesHold(step));
}

export async function clear(step: Step): Promise<void> {
  const { team, person, circle } = asAdmin(step);
  await team.ask(person, `clear ${circle.label}`, () =>
    person.rows(team.data.id).clearCircle({ circle: circle.address }),
  );
}

/** The admin may be outside the circles whose rows it puts into the snapshot. */
export async function eraseRows(step: Step): Promise<void> {
  const { team, person } = asAdmin(step);
  await team.ask(person, "erase", (client) =>
    client.store.erase({ ...about(team.data), force: step.pick % 2 === 0 }),
  );
}

/** A value reaches another device before the root does, which honest sessions avoid. At times its writer then loses the disk. */
export async function overtakeKey(given: Step): Promise<void> {
  const step = asInsider(given);
  const { team, person, pick } = step;
  disconnect(lifeStep(step));
  if (!(await insert(step))) return;
  const hasData = (each: Person): boolean => storeOn(each, team.data)?.isOpen === true;
  const other = picked(
    team.people.filter((each) => each !== person && hasData(each)),
    pick,
  );
  if (other === undefined || !hasData(person)) return;
  const records = storeOn(person, team.data)!.log.records({ from: 1 });
  const writes = Array.from(records, ({ intention, signature }) => ({ body: intention.body, signature }));
  await team.ask(other, "overtake", () => storeOn(other, team.data)!.ingest(writes));
  await read({ ...step, person: other });
  team.network.healAll();
  if (pick % 4 === 0) await loseDisk(lifeStep(step));
}

function changeOf({ team, circle }: Reading, kind: rowsV1.Change_Kind, id: string): rowsV1.Change {
  const fields = JSON.stringify({ [FIELD]: `${PLANTED}${team.writers.size}`, rank: 1 });
  return rowsV1.Change.create({ kind, table: openTableOf(circle), id, ...(kind !== DELETE && { fields }) });
}

async function send(
  { team, person, circle }: Reading,
  what: string,
  changes: rowsV1.Change[],
): Promise<boolean> {
  const { chronicle, writers, undos } = team;
  const isInside = (): boolean | undefined =>
    chronicle.standpointOf(person)?.isInside(toHex(person.machine.key), circle);
  const texts = changes.flatMap(
    ({ fields }) => (JSON.parse(fields || "{}") as Record<string, string>)[FIELD] ?? [],
  );
  for (const json of texts.map((text) => JSON.stringify(text)))
    writers.set(json, new Set(writers.get(json)).add(person));
  undos.delete(person);
  chronicle.beginWrite(person);

  const wasInside = isInside();
  const label = [what, circle.label, changes[0]?.id, ...texts].join(" ");
  const reply = await team.ask(person, label, () => person.rows(team.data.id).write({ changes }));
  if (!isDone(reply)) return false;
  if (what === "write" && wasInside === false && isInside() === false)
    throw new Violation("outsider", `${person.name} has written in ${circle.label} from outside`);
  if (reply.undo.length > 0) undos.set(person, { circle, changes: reply.undo });
  team.trace.count("writes acknowledged");
  return true;
}
