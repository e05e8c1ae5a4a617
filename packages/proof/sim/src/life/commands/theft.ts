/** A device or an invite is stolen. The thief writes with it, and is removed from the time of the theft on. */
import { toHex, utf8 } from "@lattice/model";
import { cellText, deleteCell, ELEMENT, writeCell } from "../cells.ts";
import { newCell } from "./data.ts";
import { addDevice, afterLastWrite, MACHINES_MAX, recovered, removeOf, withOffspring } from "./devices.ts";
import type { Loot } from "../member-change.ts";
import type { Person } from "../person.ts";
import { forgetDeletedRows } from "./pruning.ts";
import { cutBy } from "./removals.ts";
import { removePerson } from "./roles.ts";
import { about, allOf, picked, rootOf, rootOn, storeOn, type Step } from "../step.ts";
import { isDone, type Team } from "../team.ts";

/** One in this many thieves deletes a value. */
const DELETE_EVERY = 4;

export function steal(step: Step): Promise<void> {
  const { team, store } = step;
  const isWorthIt = (each: Person): boolean =>
    !team.outsiders.has(each) && storeOn(each, store) !== undefined;
  const theft = {
    ...step,
    person: [step.person, ...team.people.toReversed()].find(isWorthIt) ?? step.person,
  };
  return afterLastWrite(theft, () => stealNow(theft));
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
  if (team.hasWindows && pick % 4 < 2) await coverUp(step);
  if (team.keeper !== undefined && pick % 5 > 2) await dismissKeeper(step);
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

/** A thief has seen an invite, and uses it before the invitee or at the same moment. */
export async function leakInvite(step: Step): Promise<void> {
  const { team, pick } = step;
  const { owner } = team;
  const sinceMs = owner.machine.clock?.now();
  if (sinceMs === undefined || team.people.length + 2 > MACHINES_MAX) return;
  const invite = await team.ask(owner, "invite", (client) =>
    client.store.invite({ ...about(rootOf(team)), role: pick % 3 === 0 ? "admin" : "writer" }),
  );
  if (!isDone(invite)) return;
  const thief = await team.newcomer("thief");
  const invitee = await team.newcomer("invitee");
  const join = (person: Person, what: string): Promise<unknown> =>
    team.ask(person, what, (client) => allOf(client.node.join({ token: invite.token })));
  await team.pause(500);
  if (pick % 2 === 0) await join(thief, "joinAsThief");
  await Promise.all([join(invitee, "joinAsInvitee"), pick % 2 !== 0 && join(thief, "joinAsThief")]);
  await team.pause(1_500);
  const loot = rootOn(team, thief) === undefined ? undefined : await plunder({ ...step, person: thief });
  await team.pause(1_500);
  if (loot !== undefined) await removePerson({ ...step, insists: true }, thief, { sinceMs, loot });
  for (const person of [thief, invitee]) if (rootOn(team, person) === undefined) team.discard(person);
}

/** Replaces or deletes a value, or writes a new one. */
async function plunder(step: Step): Promise<Loot[]> {
  const { team, person, store, pick } = step;
  const old = picked(
    team.dataModel
      .items()
      .filter(
        (item) =>
          item.store === store && !item.file && !item.key.startsWith(ELEMENT) && person.hasWrite(item),
      ),
    pick,
  );
  const { key, row } = old ?? newCell(step);
  const cell = { store, key, row };
  const content = utf8(`loot ${team.queue.stepCount}.`);
  const isAlone = team.dataModel.items().filter((item) => item.key === key && !item.file).length === 1;
  const isDeletion = old !== undefined && pick % DELETE_EVERY === 3;
  team.dataModel.retire((item) => item.key === key || (isDeletion && row !== undefined && item.row === row));
  if (isDeletion && row !== undefined) forgetLootIn(team, row);
  const written = await team.ask(
    person,
    `plunder ${cellText(cell)}${isDeletion ? ", deleting it" : ""}`,
    () => (isDeletion ? deleteCell(person, cell) : writeCell(person, cell, { content })),
  );
  if (!isDone(written)) return [];
  // A cut of the thief's own user could take the old value too.
  const overwritten = isAlone && old?.author.user !== person.user ? old : undefined;
  return [{ write: { ...cell, author: person, content, ...written }, overwritten }];
}

/** The deletion of a row also hides what the removal of an earlier thief has brought back there. */
function forgetLootIn(team: Team, row: string): void {
  const forget = (loot: Loot): Loot => (loot.write.row === row ? { ...loot, overwritten: undefined } : loot);
  team.removals = team.removals.map((removal) => ({ ...removal, loot: removal.loot?.map(forget) }));
}

/** The thief makes its write final. */
async function coverUp({ team, person, store }: Step): Promise<void> {
  if (store.hasWindow !== true) return;
  if (team.hasRows) forgetDeletedRows(team, { store, by: person });
  await team.ask(person, `coverUp ${store.path}`, (client) =>
    client.store.erase({ ...about(store), force: true }),
  );
}

async function dismissKeeper({ team, person }: Step): Promise<void> {
  const keeper = toHex(team.keeper!.signer.publicKey);
  await team.ask(person, "dismissKeeper", (client) =>
    client.store.removeKeeper({ ...about(rootOf(team)), keeper, force: true }),
  );
}

/** The thief removes another device of its user. Returns what the model must do if that stays. */
async function strike({ team, person }: Step, device: Person): Promise<() => void> {
  const exclude = cutBy(team, person, { devices: [device] });
  const request = { ...about(rootOf(team)), device: toHex(device.machine.key), force: true };
  const reply = await team.ask(person, `strike ${device.name}`, (client) =>
    client.store.revokeDevice(request),
  );
  return reply instanceof Error ? () => undefined : exclude;
}
