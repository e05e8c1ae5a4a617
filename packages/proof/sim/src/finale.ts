/**
 * The end of a simulation: all faults stop, and the nodes must agree within a number of rounds. A round is
 * the time after which two nodes compare their sets (weaver.md §6).
 */
import { bytesKey, equalBytes, parentsOf, say, type Intention, type PubKey } from "@lattice/model";
import { verifyStore, type Floating, type Store } from "@lattice/kernel";
import { stateOf, blockReason } from "@lattice/kernel/internal";
import { shortForm } from "@lattice/model/internal/short-form";
import { MINUTE_MS } from "@lattice/model/internal/time-units";
import { mayAdminister, mayWrite, Role } from "@lattice/systemstore";
import { wrongReceipt } from "./checks/receipts.ts";
import { Standings } from "./checks/standings.ts";
import { checkUnauthorised, naiveRolesEver } from "./checks/unauthorised.ts";
import {
  checkStandings,
  countAllScenes,
  isClosed,
  reopenAll,
  whichCutIsMissing,
  whatIsLeftBehind,
  whoIsSplit,
} from "./churn/churn-finale.ts";
import { copyGroupsOf, copiesOf, type CopyGroup } from "./copy-groups.ts";
import type { Machine } from "./machine.ts";
import { join } from "./plan/deeds.ts";
import { mend } from "./plan/machine-faults.ts";
import { startMachine, stopMachine } from "./plan/machine-life.ts";
import { meetingPlace } from "./plan/moves.ts";
import { settled } from "./scheduler.ts";
import { Violation } from "./violation.ts";
import type { World, WorldStore } from "./world.ts";

const ROUND_MS = 30_000;
/** Nodes wait up to 60 s between two dials, so each comparison may take three rounds. */
const ROUNDS_MAX = 40;
/** Nodes do not yet accept timestamps further ahead than this (weaver.md §3). */
const AHEAD_MS_MAX = 5 * MINUTE_MS;
const LOOK_EVERY_MS = 5_000;
/** With churn, a join can be refused for good, for example by an archived store. */
const REJOINS_MAX = 3;
/** By then, a member that only the lost part of a log had named would have connected. */
const ABANDONED_MS = 10 * ROUND_MS;

export async function finale(world: World): Promise<number> {
  repair(world);
  const from = world.nowMs;
  const rejoins = new Map<string, number>();
  let mayBeArchived = world.hasChurn;
  let cause = "";
  let patienceMs = ROUNDS_MAX * ROUND_MS;
  for (; world.nowMs - from < patienceMs; await run(world, LOOK_EVERY_MS)) {
    if (world.violation !== undefined) throw world.violation;
    // Starts stopped nodes and reopens closed stores, as their owners would.
    await settle(world, Promise.all(world.honest.map((machine) => restart(world, machine))));
    await settle(world, resumeAbandoned(world, from));
    await rejoin(world, rejoins);
    // Writes by clocks that were ahead are accepted only when their time has come.
    const aheadMs = mostAheadMs(world) - AHEAD_MS_MAX;
    if (aheadMs > 0) patienceMs = Math.max(patienceMs, world.nowMs - from + aheadMs + ROUNDS_MAX * ROUND_MS);
    cause =
      whoIsUnmended(world) ||
      whatDiffers(world) ||
      whichReceiptDiffers(world) ||
      whoIsApart(world) ||
      whoStillWaits(world) ||
      whichCutIsMissing(world) ||
      whoIsSplit(world) ||
      whatIsLeftBehind(world);
    // Nodes with older software must continue from their state after the update.
    if (cause !== "" || (await settle(world, updateAll(world)))) continue;
    if (!mayBeArchived) break;
    mayBeArchived = false;
    countAllScenes(world);
    if (!copyGroupsOf(world).some(isClosed)) break;
    checkStandings(world);
    await settle(world, reopenAll(world));
  }
  if (cause !== "") throw new Violation("liveness", `${ROUNDS_MAX} rounds after the last fault, ${cause}`);
  const rounds = Math.ceil((world.nowMs - from) / ROUND_MS);
  await check(world);
  return rounds;
}

function repair(world: World): void {
  world.tell("all", "is repaired");
  world.isRepaired = true;
  world.network.healAll();
  for (const [index, machine] of world.machines.entries()) {
    machine.disk.setFault("none");
    machine.disk.flushMs = [0.1, 2];
    machine.clockError.correct();
    if (meetingPlace(world.plan) === "lan") world.network.move(machine.name, { router: "symmetric", lan: 0 });
    // Copied machines run until now. In the end there is one machine per key.
    if (index >= world.plan.machineCount || world.isLiar(machine)) retire(world, machine);
  }
}

async function updateAll(world: World): Promise<boolean> {
  const outdated = world.honest.filter(({ isUpdated }) => !isUpdated);
  for (const machine of outdated) {
    await stopMachine(world, machine);
    machine.isUpdated = true;
    await startMachine(world, machine);
  }
  return outdated.length > 0;
}

function retire(world: World, machine: Machine): void {
  if (machine.isOn) machine.crash({ machine: true });
  world.noteDeath(machine);
  machine.isGone = true;
  world.excuse(machine);
}

/** Starts the node, also to reopen stores that a disk error has closed. */
async function restart(world: World, machine: Machine): Promise<void> {
  const isWhole = machine.node?.entries().every(({ store }) => store !== undefined) ?? false;
  // A store must not stay closed because of a full disk, so that is not a reason to restart.
  const mayBeBroken = machine.hadDiskFault || machine.isDamaged;
  if (machine.node !== undefined && !isWhole && mayBeBroken) await stopMachine(world, machine);
  if (!machine.isOn) await startMachine(world, machine);
  await mend(world, machine);
}

/** After a rebuild with losses, a node waits for a member. Its owner ends the wait if none is left that it knows. */
async function resumeAbandoned(world: World, sinceMs: number): Promise<void> {
  for (const machine of world.honest) {
    for (const store of machine.stores()) {
      const { node } = machine;
      if (node === undefined || store.gate.find("missing-own-writes")?.cause !== "rebuild") continue;
      const members = node.membersOf(store);
      const isKnown = (other: Machine): boolean =>
        other !== machine && members.highestRole(other.key) !== Role.UNSPECIFIED;
      const hasWaited = world.nowMs - sinceMs > ABANDONED_MS;
      if (!hasWaited || world.honest.some(isKnown)) continue;
      world.authors.mayFork(machine.key);
      await node.returns.resume(store);
    }
  }
}

/** A node that was still starting has missed the last `mend`. */
function whoIsUnmended(world: World): string {
  const unmended = world.honest.find((machine) =>
    machine.stores().some(({ genesisHash }) => world.watchOf(machine, genesisHash)?.isDamaged),
  );
  return unmended === undefined ? "" : `${unmended.name} has not rebuilt a damaged log`;
}

async function settle<T>(world: World, work: Promise<T>): Promise<T> {
  let isDone = false;
  const done = () => (isDone = true);
  work.then(done, done);
  await settled();
  while (!isDone && world.violation === undefined && (await world.step()));
  if (world.violation !== undefined) throw world.violation;
  return work;
}

async function run(world: World, ms: number): Promise<void> {
  const until = world.nowMs + ms;
  let isOver = false;
  world.queue.after(ms, "look", () => (isOver = true));
  while (!isOver && world.violation === undefined && world.nowMs <= until && (await world.step()));
}

/**
 * Lets members with wiped disks join again. It also invites members again that a restored backup does not
 * know: that node does not accept them as peers, so nobody can tell it about them.
 */
async function rejoin(world: World, tries: Map<string, number>): Promise<void> {
  const mayTry = (...names: readonly unknown[]): boolean => {
    const count = tries.get(names.join()) ?? 0;
    tries.set(names.join(), count + 1);
    return !world.hasChurn || count < REJOINS_MAX;
  };
  for (const [number, known] of world.stores) {
    if (known.parent !== undefined) continue;
    for (const machine of absentMembers(world, known))
      if (mayTry(number, machine.name)) await joinAgain(world, machine, { number });
    for (const { machine, host } of forgotten(world, known))
      if (mayTry(number, machine.name, host.name)) await joinAgain(world, machine, { number, host });
  }
}

async function joinAgain(
  world: World,
  machine: Machine,
  { number, host }: { number: number; host?: Machine },
): Promise<void> {
  const joining = join(world, machine, { number, role: Role.WRITER, host });
  await settle(
    world,
    // The checks that follow find a member that lacks the store.
    joining.catch(() => undefined),
  );
}

/** Members that an admin's copy of the store does not know. */
function forgotten(world: World, known: WorldStore): { machine: Machine; host: Machine }[] {
  const copies = copiesOf(world.honest, known);
  const hosts = copies.filter(({ machine, store }) => mayAdminister(store.system.roleNow(machine.key)));
  return hosts.flatMap(({ machine: host, store: { system } }) => {
    const strangers = copies.filter(({ machine }) => system.highestRole(machine.key) === Role.UNSPECIFIED);
    return strangers.map(({ machine }) => ({ machine, host }));
  });
}

function absentMembers(world: World, { genesisHash }: WorldStore): Machine[] {
  const isMember = (machine: Machine) =>
    world.honest.some((other) => {
      const store = other.storeOf(genesisHash);
      return (store?.system.roleNow(machine.key) ?? Role.UNSPECIFIED) !== Role.UNSPECIFIED;
    });
  return world.honest.filter((machine) => machine.storeOf(genesisHash) === undefined && isMember(machine));
}

function whatDiffers(world: World): string {
  for (const machine of world.honest) {
    const closed = machine.node?.entries().find(({ store }) => store === undefined);
    if (machine.node === undefined || closed !== undefined) {
      return `${machine.name} does not run properly: ${say(closed?.problem ?? "the node is down")}`;
    }
  }
  for (const group of copyGroupsOf(world)) {
    const { number, known, root, machines, copies } = group;
    const stranger = copies.find(({ machine }) => {
      const system = machine.storeOf(root.genesisHash)?.system;
      return (system?.roleNow(machine.key) ?? Role.UNSPECIFIED) === Role.UNSPECIFIED;
    });
    // A former member is alone in its group.
    if (stranger !== undefined && !(world.hasChurn && machines.length === 1)) {
      const { machine, store } = stranger;
      return `${machine.name} holds ${store.log.head.wseq} intentions of store ${number} but does not know that it is a member`;
    }
    const absent = known.parent === undefined ? [] : absentChildren(world, group);
    if (absent.length > 0) return `${absent[0]!.name} does not have store ${number}`;
    const [first, ...others] = copies;
    if (first === undefined) continue;
    const rebuilding = copies.find(({ store }) => store.gate.find("rebuilding") !== undefined);
    if (rebuilding !== undefined) return `${rebuilding.machine.name} is still rebuilding store ${number}`;
    // A child store follows a change of the members only when its root has that change on disk.
    const saving = copies.find(({ machine }) => {
      const inRoot = known.parent === undefined ? undefined : machine.storeOf(root.genesisHash);
      return inRoot !== undefined && inRoot.durableWseq < inRoot.log.head.wseq;
    });
    if (saving !== undefined) return `${saving.machine.name} is still saving the root of store ${number}`;
    const shown = copies.find(({ store }) => !isWaiting(store));
    for (const { machine, store } of others) {
      const a = first.store.log.head;
      const b = store.log.head;
      if (!a.setSum.equals(b.setSum)) {
        return `${first.machine.name} holds ${a.wseq} intentions of store ${number}, and ${machine.name} holds ${b.wseq}${heldBack(first.store)}${heldBack(store)}`;
      }
      // Nodes that wait for newer software have no digest to compare.
      if (
        shown !== undefined &&
        !isWaiting(store) &&
        !equalBytes(stateOf(shown.store).digest(), stateOf(store).digest())
      ) {
        throw new Violation(
          "convergence",
          `${shown.machine.name} and ${machine.name} hold the same intentions of store ${number} but have different states`,
        );
      }
    }
    const floating = copies.find(({ store }) => wronglyFloating(world, store, root) !== undefined);
    if (floating !== undefined) {
      return `${floating.machine.name} lets ${wronglyFloating(world, floating.store, root)} float in store ${number} without a reason`;
    }
  }
  return "";
}

function whichReceiptDiffers(world: World): string {
  for (const { number, copies } of copyGroupsOf(world)) {
    const wrong = wrongReceipt(copies);
    if (wrong !== "") return `${wrong} in store ${number}`;
  }
  return "";
}

/** Each member must reach each other one, even if their writes arrive by way of a third. */
function whoIsApart(world: World): string {
  for (const { number, copies } of copyGroupsOf(world)) {
    for (const { machine, store } of copies) {
      const reached = new Set([machine.key, ...machine.node!.livePeers(store)].map(bytesKey));
      const apart = copies.find((other) => !reached.has(bytesKey(other.machine.key)));
      if (apart !== undefined)
        return `${machine.name} does not reach ${apart.machine.name} in store ${number}`;
    }
  }
  return "";
}

/** After a wiped disk, a member may wait only for one that is gone, or because it was removed meanwhile. */
function whoStillWaits(world: World): string {
  for (const { number, copies } of copyGroupsOf(world)) {
    for (const { machine, store } of copies) {
      const reason = say(blockReason(store.gate.find("returning")));
      const isRefused = world.hasChurn && machine.node!.departures.stateOf(store)?.kind === "removed";
      if (reason !== "" && !isRefused && machine.node!.membersOf(store).memberCount() === copies.length)
        return `${machine.name} says in store ${number}: ${reason}`;
    }
  }
  return "";
}

function isWaiting({ replica }: Store): boolean {
  return replica.projection.paused !== "";
}

function heldBack({ replica }: Store): string {
  const reasons = [...replica.floating.all()].map(({ intention }) => replica.holdReason(intention));
  return reasons.length === 0 ? "" : `; ${reasons.length} float (the first: ${reasons[0]})`;
}

function absentChildren(world: World, { known, root, machines }: CopyGroup): Machine[] {
  if (!isNamed(world, known, machines)) return [];
  return machines.filter((machine) => {
    const above = machine.storeOf(root.genesisHash);
    return above !== undefined && machine.storeOf(known.genesisHash) === undefined;
  });
}

/**
 * Whether a store is still known to its parent store, and so on up to the root. The record of its creation
 * may have been lost with its creator's disk.
 */
function isNamed(world: World, { parent, genesisHash }: WorldStore, machines: readonly Machine[]): boolean {
  if (parent === undefined) return true;
  const above = world.stores.get(parent)!;
  const names = ({ store }: { store: Store }) =>
    store.system.children().some((child) => equalBytes(child.genesisHash, genesisHash));
  return copiesOf(machines, above).some(names) && isNamed(world, above, machines);
}

/**
 * Returns an intention that floats although its parents are present, its author may write and its time has
 * come.
 */
function wronglyFloating(world: World, store: Store, root: WorldStore): string | undefined {
  const holder = world.honest.find((machine) => machine.storeOf(store.genesisHash) === store);
  const system = holder?.storeOf(root.genesisHash)?.system ?? store.system;
  for (const { intention, authentication } of store.replica.floating.all()) {
    const isTimely = isTimelyAt(world.wallMs, intention);
    const isMember = mayWrite(system.highestRole(intention.author));
    const isWhole = parentsOf(intention).every((parent) => store.log.has(parent));
    if (isTimely && isMember && isWhole && isProven(store, { intention, authentication }, world.wallMs)) {
      return shortForm(intention.hash);
    }
  }
  return undefined;
}

function isTimelyAt(nowMs: number, { timestamp }: Intention): boolean {
  return Number(timestamp >> 16n) <= nowMs + AHEAD_MS_MAX - ROUND_MS;
}

/** Whether the intention is signed, or a floating descendant that can be witnessed vouches for it. */
function isProven(
  store: Store,
  { intention, authentication }: Omit<Floating, "receivedMs">,
  nowMs: number,
): boolean {
  if (authentication.kind === "signature") return true;
  const all = [...store.replica.floating.all()].map(
    (each) => [bytesKey(each.intention.id), each.intention] as const,
  );
  const floating = new Map(all);
  let above = floating.get(bytesKey(authentication.id));
  while (above !== undefined && isTimelyAt(nowMs, above)) {
    const isNext = bytesKey(above.storePrev) === bytesKey(intention.id);
    const below = isNext ? intention : floating.get(bytesKey(above.storePrev));
    // A liar's voucher may have an impossible sequence number.
    if (below === undefined || above.seq !== below.seq + 1) return false;
    if (isNext) return true;
    above = below;
  }
  return false;
}

function mostAheadMs(world: World): number {
  const nowMs = world.wallMs;
  let most = 0;
  for (const machine of world.honest) {
    for (const store of machine.stores()) {
      const newest = Number(
        store.ownChain.tip().id.reduce((sum, byte, at) => (at < 6 ? sum * 256 + byte : sum), 0),
      );
      most = Math.max(most, newest - nowMs);
    }
  }
  return most;
}

async function check(world: World): Promise<void> {
  checkUnauthorised(world);
  if (world.hasChurn) checkStandings(world);
  checkAcknowledged(world);
  for (const group of copyGroupsOf(world)) {
    const { number, copies } = group;
    // The check is slow and all copies have the same digest, so only the first and the last are verified.
    for (const { machine, store } of copies.filter((_, at) => at === 0 || at === copies.length - 1)) {
      const { problems } = await settle(world, verifyStore(store));
      if (problems.length > 0)
        throw new Violation("verify", `${machine.name}, store ${number}: ${problems.join("; ")}`);
    }
    if (!isClosed(group)) await checkContents(world, group);
  }
  await checkMirrors(world);
}

/** The copies of a group have the same set, so a write that one of them holds has reached all that it can. */
function checkAcknowledged(world: World): void {
  for (const [number, known] of world.stores) {
    const copies = copiesOf(world.honest, known);
    const held = new Set(copies.flatMap(({ machine, store }) => world.logWatch(machine, store).ids));
    const lost = [...(world.acknowledged.get(bytesKey(known.genesisHash)) ?? [])].find(
      ([id]) => !held.has(id),
    );
    if (lost !== undefined && copies.length > 0)
      throw new Violation("lost", `no node has a write to store ${number} that ${lost[1].name} acknowledged`);
  }
}

async function checkContents(world: World, { known, root, copies: [first] }: CopyGroup): Promise<void> {
  if (first === undefined || known.workload.check === undefined) return;
  const { authors } = world;
  const { machine, store } = first;
  const top = machine.storeOf(root.genesisHash) ?? store;
  if (world.hasChurn) {
    const standings = new Standings(machine, top);
    const isNeverCut = (author: PubKey): boolean =>
      !authors.lies(author) &&
      !authors.wasCut(author) &&
      !standings.mayHaveLostGrant(author, (key) => authors.wasDemoted(key));
    return settle(world, known.workload.check(store, standings.counting(store), isNeverCut));
  }
  const isHonest = (author: PubKey) => !authors.lies(author);
  const roles = naiveRolesEver(world, top);
  // Honest authors write only with permission. Writes of liars count even if they are dated before their
  // admission, because their clocks may be wrong.
  const allowed = [...store.log.records({ from: 1 })]
    .map(({ intention }) => intention)
    .filter(({ author }) => isHonest(author) || mayWrite(roles.get(bytesKey(author)) ?? 0));
  await settle(world, known.workload.check(store, allowed, isHonest));
}

async function checkMirrors(world: World): Promise<void> {
  // A join that is still under way can open a store after its client has looked for it.
  let openCount: number;
  do {
    openCount = openStoreCount(world);
    world.queue.after(0, "follow", () => world.mirrors.forEach((mirror) => mirror.follow()));
    await run(world, LOOK_EVERY_MS);
  } while (openStoreCount(world) > openCount);
  for (const mirror of world.mirrors) {
    if (mirror.machine.isGone) continue;
    const difference = await settle(world, mirror.difference());
    if (difference !== "") throw new Violation("stream", `a client of ${mirror.machine.name} ${difference}`);
  }
}

function openStoreCount(world: World): number {
  return world.machines.flatMap((machine) => machine.stores()).length;
}
