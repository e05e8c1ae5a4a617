/** What happens to machines, disks and the network, and the time that passes. */
import { toHex } from "@lattice/model";
import { DAY_MS } from "@lattice/model/internal/time-units";
import { restore } from "./backups.ts";
import { noteCutNewcomers } from "../invites/cut-newcomers.ts";
import type { Holder } from "../holder.ts";
import { mendKeeper } from "./keeper.ts";
import { chunkNamesIn, holds, serves, type Item } from "../data-model.ts";
import { noteReadmissions } from "./deletions.ts";
import { about, allOf, picked, rootOf, rootOn, type Step } from "../step.ts";
import { isDone, type Team } from "../team.ts";

/** Longer than the longest pause between two dials. */
const CALM_MS = 75_000;
const CLOCK_ERRORS_MS = [0, -120_000, -3_000, 3_000, 120_000];

export function disconnect({ team, person }: Step): void {
  team.tell(person, "goes offline");
  for (const { name } of team.holders) {
    team.network.cut(person.name, name);
    team.network.cut(name, person.name);
  }
}

/** The clock is set wrong, by less than the members tolerate, or right again. */
export function setClock({ team, person, pick }: Step): void {
  const errorMs = picked(CLOCK_ERRORS_MS, pick)!;
  team.tell(person, `has a clock that is wrong by ${errorMs} ms`);
  person.machine.clockError.correct();
  person.machine.clockError.jump(errorMs);
}

/** The person returns with a backup, or with a link from another member. */
export async function loseDisk({ team, person, pick }: Step): Promise<void> {
  team.tell(person, "loses the disk");
  team.trace.count("lost disks");
  person.loseDisk();
  team.damaged.delete(person);
  team.excuseLoss();
  await person.start();
  const backup = pick % 2 === 0 ? picked(team.backups, pick) : undefined;
  if (backup !== undefined) return void (await restore(team, person, backup));
  for (const other of team.people.filter((each) => each !== person)) {
    const reply = await team.ask(other, "link", (client) => client.store.link(about(rootOf(team))));
    if (!isDone(reply)) continue;
    if (isDone(await team.ask(person, "join", (client) => allOf(client.node.join({ token: reply.link })))))
      return;
  }
}

/** The node is moved to another machine without the content of one store. */
export async function loseFolder(step: Step): Promise<void> {
  const { team, person, store } = step;
  await person.start();
  await team.pause(1_000);
  await person.stop();
  team.tell(person, `loses the files of ${store.path}`);
  const files = filesOf(step, person).filter((item) => item.store === store);
  person.blobs.of(store.id).clear();
  noteDamage(team, person, files);
  await person.start();
}

/** Damages a file on the first of these disks that has one. */
export function rot(step: Step, holders: readonly Holder[]): void {
  const { team, pick } = step;
  const holder = holders.find((each) => filesOf(step, each).length > 0);
  if (holder === undefined) return;
  const item = picked(filesOf(step, holder), pick)!;
  team.tell(holder, `has a damaged chunk of ${item.key}`);
  team.trace.count(holder === team.keeper ? "damaged keepers" : "damaged files");
  const blobs = holder.blobs.of(item.store.id);
  const name = chunkNamesIn(blobs.get(toHex(item.file!.hash))!).at(-1)!;
  blobs.set(
    name,
    blobs.get(name)!.map((byte) => byte ^ 1),
  );
  noteDamage(team, holder, [item]);
}

/** Those in the step's store, or else those in any other. */
function filesOf({ team, store }: Step, holder: Holder): Item[] {
  const all = team.dataModel.items().filter((item) => item.file && serves(holder, item));
  return all.some((item) => item.store === store) ? all.filter((item) => item.store === store) : all;
}

function noteDamage(team: Team, holder: Holder, items: readonly Item[]): void {
  team.damaged.set(holder, new Set([...(team.damaged.get(holder) ?? []), ...items]));
  team.excuseLoss();
}

/** Forgets damage that was repaired, or that went away with its copy. */
export function forgetRepaired({ damaged }: Team): void {
  for (const [person, items] of damaged)
    for (const item of items) if (holds(person, item) || !person.hasWrite(item)) items.delete(item);
}

export async function passDays({ team, pick }: Step): Promise<void> {
  const dayCount = pick % 2 === 0 ? 8 : 31;
  team.tell(undefined, `${dayCount} days pass`);
  const running = team.people.filter(({ client }) => client !== undefined);
  await Promise.all(running.map((person) => person.stop()));
  await team.keeper?.stop();
  team.dataModel.forgetMissed();
  team.skipTime(dayCount * DAY_MS);
  team.keeper?.start();
  await Promise.all(running.map((person) => person.start()));
  await team.pause(16_000);
}

/** Everybody is online for a while. */
export async function calm(team: Team): Promise<void> {
  await Promise.all(team.attacks.splice(0));
  team.tell(undefined, "are online for a while");
  team.network.healAll();
  await Promise.all(team.people.map((person) => person.start()));
  if (team.keeper !== undefined) await mendKeeper(team);
  await team.pause(CALM_MS);
  noteCutNewcomers(team);
  await noteReadmissions(team);
  forgetRepaired(team);
  // Nobody hears of damage that its node has not noticed, or of what happens outside the team.
  const isSilent = [...team.damaged.values()].some(({ size }) => size > 0);
  const isSplit =
    team.outsiders.size > 0 ||
    team.invites.some(({ forged }) => forged.length > 0) ||
    team.people.some(({ isLeaving }) => isLeaving);
  const isMissed = team.discarded.some(({ machine }) =>
    team.people.some((person) => rootOn(team, person)?.system.isMember(machine.key)),
  );
  team.hasHiddenLoss &&= isSilent || isSplit || isMissed;
  team.isCalm = !team.hasHiddenLoss && !isSplit;
}
