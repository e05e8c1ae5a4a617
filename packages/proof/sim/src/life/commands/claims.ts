/**
 * Rule 2: what a node says about copies is true.
 *
 * "Another member has it" must hold at all times, except while a lost disk is not known yet. Which members have it, and
 * how many, must be right once all nodes have been connected for a while.
 */
import { equalBytes } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import { Violation } from "../../violation.ts";
import { holds, isWithin, labelOf, serves, type Item } from "../data-model.ts";
import type { Person } from "../person.ts";
import { about, picked, rootOn, type Step } from "../step.ts";
import { isDone } from "../team.ts";
import { checkVerdicts } from "./read-back.ts";

const WAIT_MS = 4_000n;

export async function wait(step: Step): Promise<void> {
  const { team, person, store, pick } = step;
  const whom = ["2", "2", "2", "3", "all"][pick % 5]!;
  const items = heldBy(step);
  const reply = await team.ask(person, `wait ${store.path} ${whom}`, (client) =>
    client.store.wait({ ...about(store), members: [whom], timeoutMs: WAIT_MS }),
  );
  if (!isDone(reply) || (whom === "all" && reply.holders.length === 1)) return;
  assertSecondCopy(step, items, `wait ${whom}`);
  if (!team.isCalm) return;
  const named = team.people.filter((each) => reply.holders.some((key) => equalBytes(key, each.machine.key)));
  for (const item of items.filter(({ author, file }) => author === person || file !== undefined)) {
    const holders = team.dataModel.holders(item);
    if (holders.length < Number(whom) || named.some((each) => !holders.includes(each)))
      throw new Violation("claim", `wait ${whom} is met, but ${holders.length} have ${labelOf(item)}`);
  }
}

/** Any device of the user will do, except the one that waits. */
export async function waitForPerson(step: Step): Promise<void> {
  const { team, person, store, pick } = step;
  const { user } = picked(team.people, pick)!;
  const items = heldBy(step).filter(({ author, file }) => author === person || file !== undefined);
  const isAlone =
    user === person.user && rootOn(team, person)?.system.devicesOf(person.machine.key).length === 1;
  const reply = await team.ask(person, `waitForPerson ${store.path} ${user.name}`, (client) =>
    client.store.wait({ ...about(store), members: [user.name], timeoutMs: WAIT_MS }),
  );
  if (!isDone(reply) || isAlone || team.outsiders.has(person)) return;
  assertSecondCopy(step, items, `wait ${user.name}`);
  const lacked = items.find((item) => !user.devices.some((each) => each !== person && holds(each, item)));
  if (team.isCalm && lacked !== undefined)
    throw new Violation("claim", `wait ${user.name} is met, but no such device has ${labelOf(lacked)}`);
}

export async function status(step: Step): Promise<void> {
  const { team, person, store, pick } = step;
  const items = heldBy(step);
  const reply = await team.ask(person, `status ${store.path}`, async (client) =>
    pick % 2 === 0
      ? (await client.store.status(about(store))).receipts!
      : await client.store.receipts({ ...about(store), refresh: true }),
  );
  if (!isDone(reply)) return;
  team.tell(
    person,
    [reply.summary, ...reply.members.map(({ name, summary }) => `${name} ${summary}`)].join(" | "),
  );
  // Here the sentence itself is under test: a person who reads no warning in it may wipe the disk.
  if (!reply.summary.includes("only on this node")) assertSecondCopy(step, items, `"${reply.summary}"`);
  if (reply.summary.includes("all your writes") && reply.members.some(({ lackedCount }) => lackedCount))
    throw new Violation("contradiction", `"${reply.summary}", but a member lacks some`);
  if (team.isCalm) for (const member of reply.members) await checkMember(step, member, items);
  checkVerdicts(step, reply.members);
  await checkFileList(step);
}

async function checkMember(
  { team, person, store }: Step,
  { peer, summary, lackedCount, lackedStores, absent, hasOwnWrites, live }: daemon.MemberReceipt,
  items: readonly Item[],
): Promise<void> {
  const member = team.holderOf(peer);
  if (member === undefined || team.outsiders.has(member as Person)) return;
  if (team.outsiders.has(person) || person.isLeaving) return;
  const hasEverything = lackedCount === 0n && lackedStores.length === 0 && !absent;
  const isClaimed = ({ author, file }: Item): boolean =>
    file === undefined && hasOwnWrites && (hasEverything || author === person);
  const lacked = items.find((item) => isClaimed(item) && !holds(member, item));
  if (lacked !== undefined)
    throw new Violation("claim", `${member.name} "${summary}", but lacks ${labelOf(lacked)}`);
  const { peers } = await person.client!.store.listPeers(about(team.dataModel.stores[0]!));
  if (!live && peers.some((each) => each.live && equalBytes(each.peer, peer)))
    throw new Violation("contradiction", `${member.name} is online, but in ${store.path} it "${summary}"`);
}

async function checkFileList(step: Step): Promise<void> {
  const { team, person, store } = step;
  const items = heldBy(step);
  const { files } = await person.client!.store.listFiles(about(store));
  for (const item of items) {
    const listed = files.find(({ file }) => item.file && equalBytes(file!.hash, item.file.hash));
    if (listed === undefined || listed.holders.length === 0) continue;
    assertSecondCopy(step, [item], "the list of files");
    const wrong = team.people.find(
      (each) => listed.holders.some((name) => isNameOf(each, name)) && !holds(each, item),
    );
    if (team.isCalm && wrong !== undefined && !team.outsiders.has(person) && !person.isLeaving)
      throw new Violation("claim", `${person.name} says that ${wrong.name} has ${labelOf(item)}`);
  }
}

/** The doctor checks the files of each store on its own. */
export async function verify({ team, person, store, pick }: Step): Promise<void> {
  const isDoctor = pick % 3 === 0;
  const reply = await team.ask<{ problems: string[] }>(
    person,
    `${isDoctor ? "doctor" : "verify"} ${store.path}`,
    (client) => (isDoctor ? client.store.checkFiles(about(store)) : client.store.verify(about(store))),
  );
  if (!isDone(reply) || reply.problems.length > 0) return;
  const missed = [...(team.damaged.get(person) ?? [])].find(
    (item) =>
      (isDoctor ? item.store === store : isWithin(item.store, store)) &&
      team.dataModel.items().includes(item) &&
      !holds(person, item),
  );
  if (missed !== undefined)
    throw new Violation("verify", `${person.name} finds no problem, but has lost ${labelOf(missed)}`);
}

/** Destroying this node must lose none of the items. */
function assertSecondCopy({ team, person }: Step, items: readonly Item[], claim: string): void {
  // A node outside the team hears no news.
  if (team.hasHiddenLoss || team.outsiders.has(person) || person.isLeaving) return;
  const alone = items.find((item) => team.dataModel.holders(item).every((holder) => holder === person));
  if (alone !== undefined)
    throw new Violation("claim", `${person.name} says ${claim}, but has the only copy of ${labelOf(alone)}`);
}

function heldBy({ team, person, store }: Step): Item[] {
  return team.dataModel.items(store).filter((item) => serves(person, item));
}

function isNameOf(device: Person, name: string): boolean {
  const { user } = device;
  return name === `${user.name} (${device.name})` || (name === user.name && user.devices[0] === device);
}
