/** What a member with a modified app tries. Its node is honest otherwise. */
import { cipherOf } from "@lattice/kernel/internal";
import { StoreKey, wrap, type RootCipher } from "@lattice/keyring";
import { concatBytes, equalBytes, fromHex, toHex, utf8, type PubKey } from "@lattice/model";
import type { CircleNote } from "@lattice/proto/circle";
import { rowsV1 } from "@lattice/rows";
import type { Person } from "../../life/person.ts";
import { picked, rootOn, storeOn } from "../../life/step.ts";
import { isDone } from "../../life/team.ts";
import type { Step } from "../circle-team.ts";
import { opWith, scopeOf, sealedJson, valueOrigin } from "../model/formats.ts";
import { FIELD, storedTableOf } from "../tables.ts";
import { asInsider, asOutsider } from "./actors.ts";

export const FORGED = "forged";

/** An outsider gives a circle a key that is right in all but its author. */
export async function supplyKey(given: Step): Promise<void> {
  const step = asOutsider(given);
  if (step !== undefined) await keyFrom(step);
}

/** An outsider writes a new row or into an honest one, in plain text or under a key that it has supplied. */
export async function forgeValue(given: Step): Promise<void> {
  const step = asOutsider(given);
  if (step === undefined) return;
  const { team, person, circle, pick } = step;
  const honest = picked(
    [...team.chronicle.values.values()].filter((each) => each.circle === circle),
    pick,
  );
  const id = pick % 3 === 0 && honest !== undefined ? honest.id : `${FORGED}${team.queue.stepCount}`;
  const key = pick % 4 === 0 ? undefined : await keyFrom(step);
  const text = JSON.stringify(FORGED);
  const origin = valueOrigin({ table: storedTableOf(circle), id, field: FIELD }, person.machine.key);
  const json = key === undefined ? text : sealedJson(key.seal(utf8(text), origin, team.random.fork(id)));
  team.chronicle.forged.add(json);
  await writeStored(step, { what: "forgeValue", id, json, isNew: id !== honest?.id });
}

/** Any member writes a value of another device back to its place. */
export async function replayValue(step: Step): Promise<void> {
  const { team, person, circle, pick } = step;
  const values = [...team.chronicle.values.values()].filter(
    (each) => each.circle === circle && each.author !== person,
  );
  const value = picked(values, pick);
  if (value !== undefined)
    await writeStored(step, { what: "replayValue", id: value.id, json: value.json, isNew: false });
}

/** An insider copies the keys of other circles into its own, so that somebody who is in both passes them on. */
export async function copyKey(given: Step): Promise<void> {
  const step = asInsider(given);
  const others = step.team.chronicle.keyNotes().filter(({ circle }) => circle !== step.circle);
  const newest = new Map(others.map(({ circle, note }) => [circle, note!]));
  for (const note of newest.values()) {
    // An insider who signs an outsider's key gives the circle away, and no protocol can prevent that.
    if (!isSuppliedKey(step, note)) await writeNote(step, "copyKey", note);
  }
}

/** Whether an outsider has made this key for the step's circle. */
function isSuppliedKey({ team, circle }: Step, note: CircleNote["note"]): boolean {
  if (note.oneofKind !== "key") return false;
  const scope = scopeOf(team.chronicle.root.genesisHash, circle);
  const supplied = [...team.madeKeys.values()].flat();
  return supplied.some((bytes) => equalBytes(new StoreKey(bytes, scope).id, note.key.id));
}

/** A member who is not an admin adds themselves, or removes somebody. */
export async function forgeNote(step: Step): Promise<void> {
  const { team, whom, pick } = step;
  const isWriter = (each: Person): boolean =>
    rootOn(team, each)?.roster.can(each.machine.key, "admin") === false;
  const person = picked(team.people.filter(isWriter), pick);
  if (person === undefined) return;
  const note: CircleNote["note"] =
    pick % 3 === 0
      ? { oneofKind: "removed", removed: team.personKeyOf(whom) }
      : { oneofKind: "added", added: rootOn(team, person)!.roster.person };
  await writeNote({ ...step, person, circle: team.circles[0]! }, "forgeNote", note);
}

async function keyFrom(step: Step): Promise<StoreKey | undefined> {
  const { team, person, circle } = step;
  const { chronicle, madeKeys } = team;
  const random = team.random.fork(`key ${team.queue.stepCount}`);
  const key = new StoreKey(random.bytes(32), scopeOf(chronicle.root.genesisHash, circle));
  const forger = toHex(person.machine.key);
  madeKeys.set(forger, [...(madeKeys.get(forger) ?? []), key.bytes]);
  const recipients = chronicle.standpointOf(person)!.recipientsOf(circle).sort();
  const wraps = concatBytes(...recipients.map((each) => wrap(key, fromHex(each) as PubKey)));
  // The attacker may use the product's code, which the model does not.
  const circles = await (cipherOf(rootOn(team, person)!) as RootCipher).circles();
  const { basis } = circles.get(circle.address).view;
  const note = {
    oneofKind: "key",
    key: { id: key.id, basis, wraps, older: key.enclose([], random) },
  } as const;
  return (await writeNote(step, "supplyKey", note)) ? key : undefined;
}

async function writeNote(
  { team, person, circle }: Step,
  what: string,
  note: CircleNote["note"],
): Promise<boolean> {
  const root = rootOn(team, person);
  if (root === undefined) return false;
  const random = team.random.fork(`note ${team.queue.stepCount}`);
  const op = opWith(note, circle, { key: team.chronicle.root.firstKey, author: person.machine.key, random });
  return isDone(await team.ask(person, `${what} ${circle.label}`, async () => await root.submitNote(op)));
}

async function writeStored(
  { team, person, circle }: Step,
  { what, id, json, isNew }: { what: string; id: string; json: string; isNew: boolean },
): Promise<void> {
  const store = storeOn(person, team.data);
  if (store === undefined) return;
  const row = {
    table: storedTableOf(circle),
    id,
    cells: [{ field: FIELD, value: json }],
    ...(isNew && { birth: {} }),
  };
  await team.ask(
    person,
    `${what} ${circle.label} ${id}`,
    async () => await store.submit(rowsV1.RowsOp.create({ rows: [row] })),
  );
}
