/** A device is stolen. The thief writes with it, and its user or the owner removes it from the time of the theft on. */
import { toHex, utf8 } from "@lattice/model";
import { writeWith } from "./data-commands.ts";
import { addDevice, afterLastWrite, recovered, removeOf, withOffspring } from "./device-commands.ts";
import type { Person } from "./person.ts";
import { cutBy } from "./removals.ts";
import { about, picked, rootOf, type Step } from "./step.ts";
import { isDone } from "./team.ts";
import type { Loot } from "./member-change.ts";

export function steal(step: Step): Promise<void> {
  return afterLastWrite(step, () => stealNow(step));
}

async function stealNow(step: Step): Promise<void> {
  const { team, person: stolen, pick } = step;
  if (stolen.client === undefined || team.outsiders.has(stolen)) return;
  await team.pause(10);
  const sinceMs = stolen.machine.clock?.now();
  if (sinceMs === undefined) return;
  await team.pause(10);
  team.tell(stolen, "is stolen");
  const spare = picked(
    team.people.filter((each) => each !== stolen && each.user === stolen.user && !team.outsiders.has(each)),
    pick,
  );
  const loot = await plunder(step);
  const accomplice = pick % 3 === 0 ? await addDevice(step) : undefined;
  if (accomplice !== undefined) loot.push(...(await plunder({ ...step, person: accomplice })));
  const lockOut = spare !== undefined && pick % 5 < 2 ? await strike(step, spare) : undefined;
  await team.pause(pick % 2 === 0 ? 1_500 : 20);
  const person = spare ?? (await recovered(step)) ?? team.owner;
  await person.start();
  const isRemoved =
    person !== stolen && (await removeOf({ ...step, person, insists: true }, stolen, { sinceMs, loot }));
  if (!isRemoved) return lockOut?.();
  if (pick >= 30) for (const device of withOffspring(stolen, person)) team.discard(device, { heir: person });
}

/** Replaces a value, or writes a new one. */
async function plunder({ team, person, store, pick }: Step): Promise<Loot[]> {
  if (team.storeType !== "") return [];
  const old = picked(
    team.ledger.items().filter((item) => item.store === store && !item.file && person.hasWrite(item)),
    pick,
  );
  const key = old?.key ?? `k${team.queue.stepCount}`;
  const content = utf8(`loot ${team.queue.stepCount}.`);
  const isAlone = team.ledger.items().filter((item) => item.key === key && !item.file).length === 1;
  team.ledger.retire((item) => item.key === key);
  const written = await team.ask(person, `plunder ${store.path} ${key}`, async (client) => {
    const { hash } = await person.keys(store.id).put({ key: utf8(key), value: content });
    return await writeWith(client, store, hash);
  });
  if (!isDone(written)) return [];
  // A cut of the thief's own user could take the old value too.
  const overwritten = isAlone && old?.author.user !== person.user ? old : undefined;
  return [{ write: { store, key, author: person, content, ...written }, overwritten }];
}

/** The thief removes another device of its user. Returns what the model must do if that stays. */
async function strike({ team, person }: Step, device: Person): Promise<() => void> {
  const exclude = cutBy(team, person, { devices: withOffspring(device, person) });
  const request = { ...about(rootOf(team)), device: toHex(device.machine.key), force: true };
  const reply = await team.ask(person, `strike ${device.name}`, (client) =>
    client.store.revokeDevice(request),
  );
  return reply instanceof Error ? () => undefined : exclude;
}
