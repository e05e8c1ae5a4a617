/** The commands with which a user adds, loses, removes and replaces devices. */
import { advises, toHex } from "@lattice/model";
import { HOUR_MS } from "@lattice/model/internal/time-units";
import type { daemon } from "@lattice/proto";
import { put } from "./data.ts";
import type { Person } from "../person.ts";
import { changeBy, remove } from "./removals.ts";
import { about, allOf, picked, rootOf, rootOn, type Step } from "../step.ts";
import { isDone } from "../team.ts";
import type { Theft } from "../member-change.ts";

export const MACHINES_MAX = 7;
/** How wrong the clock of a new device is while it joins. */
const CLOCK_ERRORS_MS = [0, 0, 0, 0, 0, -HOUR_MS, HOUR_MS / 8];
/** One in this many new devices loses power while it joins, and tries again. */
const DEATH_EVERY = 4;

/** Returns the new device if it has the store. */
export async function addDevice(step: Step): Promise<Person | undefined> {
  const { team, person } = step;
  if (team.people.length >= MACHINES_MAX) return undefined;
  const invite = await team.ask(person, "addDevice", (client) => client.store.addDevice(about(rootOf(team))));
  if (!isDone(invite)) return undefined;
  const device = await team.newDevice(person.user);
  device.addedBy = person;
  if (team.outsiders.has(person)) team.outsiders.add(device);
  return await enrol({ ...step, person: device }, "joinAsDevice", { token: invite.token });
}

/** A device is mislaid, and its user returns on a new one. Mostly the old one is never found, and is removed. */
export async function recover(step: Step): Promise<void> {
  const { team, person, pick } = step;
  if (person.user.phrase === undefined) return;
  team.tell(person, "is mislaid");
  person.losePower();
  const device = await recovered(step);
  if (device === undefined || pick % 3 === 0) return;
  team.discard(person, { heir: device });
  await removeOf({ ...step, person: device, insists: true }, person);
}

/** Returns a new device of the step's user, if another member lets it in. */
export async function recovered(step: Step): Promise<Person | undefined> {
  const { team, person, pick } = step;
  const { phrase } = person.user;
  const helper = picked(
    team.people.filter((each) => each !== person && rootOn(team, each) !== undefined),
    pick,
  );
  if (phrase === undefined || helper === undefined || team.people.length >= MACHINES_MAX) return undefined;
  const reply = await team.ask(helper, "link", (client) => client.store.link(about(rootOf(team))));
  if (!isDone(reply)) return undefined;
  const device = await team.newDevice(person.user);
  // The helper may not have heard that the person was removed.
  if (team.outsiders.has(person)) team.outsiders.add(device);
  return await enrol({ ...step, person: device }, "recover", { token: reply.link, phrase });
}

async function enrol(
  { team, person: device, pick }: Step,
  what: string,
  request: Partial<daemon.JoinStoreRequest>,
): Promise<Person | undefined> {
  const { clockError } = device.machine;
  const join = (): Promise<unknown> => team.ask(device, what, (client) => allOf(client.node.join(request)));
  clockError.jump(picked(CLOCK_ERRORS_MS, pick)!);
  const spare =
    pick % DEATH_EVERY === 1 ? team.queue.after(pick * 2, "power", () => device.losePower()) : undefined;
  const reply = await join();
  spare?.();
  clockError.correct();
  await device.start();
  if (!isDone(reply)) await join();
  if (rootOn(team, device) !== undefined) return device;
  team.discard(device);
  return undefined;
}

/** A user removes another of its devices, or the owner removes anybody's. Half of them are then wiped. */
export async function removeDevice(step: Step): Promise<void> {
  const { team, pick } = step;
  const own = team.people.filter((each) => each !== step.person && each.user === step.person.user);
  const person = own.length > 0 ? step.person : team.owner;
  const device = picked(
    own.length > 0 ? own : team.people.filter((each) => each !== person && each.user.devices.length > 1),
    pick,
  );
  if (device === undefined) return;
  const isRemoved = await afterLastWrite({ ...step, person: device }, () =>
    removeOf({ ...step, person }, device),
  );
  if (isRemoved && pick >= 30) team.discard(device, { heir: person });
}

/** A device writes a last value before it is removed. At times the other users are away, and hear of both at once. */
export async function afterLastWrite<T>(step: Step, removing: () => Promise<T>): Promise<T> {
  const { team, person, pick } = step;
  const away = team.people.filter(
    ({ user, client }) => pick % 7 < 3 && user !== person.user && client !== undefined,
  );
  if (away.length > 0) team.tell(person, "sees the others stop");
  await Promise.all(away.map((each) => each.stop()));
  await put(step, { isFile: false });
  await team.pause(300);
  const result = await removing();
  await Promise.all(away.map((each) => each.start()));
  return result;
}

/** Returns whether the removal was acknowledged. */
export async function removeOf(step: Step, device: Person, { sinceMs, loot }: Theft = {}): Promise<boolean> {
  const { team, person } = step;
  if (team.outsiders.has(person)) return false;
  const devices = sinceMs === undefined ? [device] : withOffspring(device, person);
  const request = {
    ...about(rootOf(team)),
    device: toHex(device.machine.key),
    sinceMs: BigInt(sinceMs ?? 0),
    evictAdmitted: true,
  };
  const isRemoved = await remove(step, {
    what: `${sinceMs === undefined ? "removeDevice" : "removeStolen"} ${device.name}`,
    devices,
    sinceMs,
    call: (client, force) =>
      withPhrase(step, (phrase) => client.store.revokeDevice({ ...request, force, ...phrase })),
  });
  if (team.outsiders.has(team.owner) && person.user === team.owner.user) team.owner = person;
  if (isRemoved)
    team.removals.push(...changeBy(team, person, devices).map((change) => ({ ...change, loot })));
  return isRemoved;
}

/** Tries without the phrase first, as the command does. */
export async function withPhrase<T>(
  { team, person }: Pick<Step, "team" | "person">,
  call: (phrase: { phrase?: string }) => Promise<T>,
): Promise<T> {
  const { phrase } = person.user;
  try {
    return await call({});
  } catch (error) {
    if (phrase === undefined || !advises(error, "give-phrase")) throw error;
    team.tell(person, "gives the phrase");
    const reply = await call({ phrase });
    team.trace.count("done withPhrase");
    return reply;
  }
}

/** A device and those that it has added in turn, except the remover with its own. */
export function withOffspring(device: Person, remover: Person): Person[] {
  const added = device.user.devices.filter((each) => each.addedBy === device && each !== remover);
  return [device, ...added.flatMap((each) => withOffspring(each, remover))];
}
