/** What the model expects of a revocation, whether it concerns a person or a device. */
import type { LatticeClient } from "@lattice/api";
import { PoisonReason } from "@lattice/kernel/internal";
import {
  advises,
  codeIn,
  compareBytes,
  equalBytes,
  formatStoreId,
  hlcToMs,
  idTimestamp,
  LatticeError,
  reasonOf,
} from "@lattice/model";
import { Role } from "@lattice/systemstore";
import { Violation } from "../../violation.ts";
import { holds, isNamed, labelOf, type Item } from "../data-model.ts";
import type { Person } from "../person.ts";
import { rootOn, storeOn, type Step } from "../step.ts";
import { isDone, isRefusal, type Team } from "../team.ts";
import type { MemberChange } from "../member-change.ts";

interface Removing {
  readonly what: string;
  readonly devices: readonly Person[];
  readonly sinceMs?: number | undefined;
  readonly call: (client: LatticeClient, force: boolean) => Promise<unknown>;
}

/** The members that stay must hold whatever the remover could see. Returns whether the removal was acknowledged. */
export async function remove(step: Step, { what, devices, sinceMs, call }: Removing): Promise<boolean> {
  const { team, person: remover } = step;
  if (remover.client === undefined) return false;
  const known = new Set(team.dataModel.items().filter((item) => remover.hasWrite(item)));
  const staying = team.people.filter(
    (person) => !devices.includes(person) && isMember(team, person, remover),
  );
  const isElsewhere = (item: Item): boolean =>
    [...staying, ...(team.keeper ? [team.keeper] : [])].some((holder) => holds(holder, item));
  const isAtStake = (item: Item): boolean =>
    (known.has(item) || storeOn(remover, item.store) === undefined) &&
    devices.some((device) => holds(device, item) && !team.outsiders.has(device));
  // A revocation reads no files, so it cannot know of damage.
  const isSound = (item: Item): boolean => ![...team.damaged.values()].some((items) => items.has(item));
  const atStake = team.dataModel.items().filter((item) => isAtStake(item) && isSound(item));
  const areOut = devices.every(({ machine }) => rootOn(team, remover)?.system.isFormerMember(machine.key));
  const exclude = cutBy(team, remover, { devices, sinceMs });
  const state = { mayBeRevoked: false, isRevoked: false };
  const warning = await insisting(step, what, async (client, force) => {
    state.mayBeRevoked = true;
    await call(client, force).catch((error: unknown) => {
      state.mayBeRevoked = remover.client !== client || !isRefusal(LatticeError.from(error));
      throw error;
    });
    return (state.isRevoked = true);
  });
  for (const item of state.isRevoked ? atStake : []) {
    if (isElsewhere(item) || isNamed(item, warning ?? "")) continue;
    // The remover has its view from a holder that lacks the write, or that takes the devices for removed already.
    const isMisled =
      [remover, ...staying].some((each) => storeOn(each, item.store) !== undefined) ||
      team.keeper?.disk.has(`${formatStoreId(item.store.id)}/log`) === true ||
      areOut;
    // Nobody has confirmed such a write. If it turns up, it can be kept.
    if (isMisled && devices.includes(item.author) && !remover.hasWrite(item)) continue;
    throw new Violation("revocation", `only the removed ${namesOf(devices)} has ${labelOf(item)}`);
  }
  if (state.mayBeRevoked) exclude();
  return state.isRevoked;
}

/**
 * Call this before a revocation, and the result once it may have been written. That takes out what the remover had not seen of
 * these devices, and all of those whose role they have granted unseen.
 */
export function cutBy(
  team: Team,
  remover: Person,
  { devices, sinceMs = Infinity }: Pick<Removing, "devices" | "sinceMs">,
): () => void {
  const untilMs = Math.min(sinceMs, remover.machine.clock?.now() ?? 0);
  const isInTime = ({ id }: Pick<Item, "id">, ms = sinceMs): boolean => hlcToMs(idTimestamp(id)) < ms;
  // A cut ends before a write whose key the remover lacks.
  const isLocked = (item: Item): boolean => remover.poisonReasonOf(item) === PoisonReason.locked;
  const isAfterLocked = (item: Item): boolean =>
    team.dataModel
      .items()
      .some(
        (each) =>
          each.author === item.author &&
          each.store === item.store &&
          compareBytes(each.id, item.id) <= 0 &&
          isLocked(each),
      );
  const hasSeen = (item: Item): boolean =>
    remover.hasWrite(item) &&
    // The remover may still switch to such a checkpoint, when it fetches from the devices.
    ![remover, ...devices].some((holder) => isCoveredBy(devices, { holder, item })) &&
    !(devices.includes(item.author) && isAfterLocked(item));
  const kept = new Set(team.dataModel.items().filter((item) => hasSeen(item) && isInTime(item)));
  const isCut = (by: Person, { id }: Pick<Item, "id">): boolean =>
    devices.includes(by) && !(rootOn(team, remover)?.log.has(id) === true && isInTime({ id }));
  const possiblyCut = new Set<Person>();
  for (const grant of team.grants)
    if (isCut(grant.by, grant) || possiblyCut.has(grant.by))
      for (const device of grant.devices.flatMap(({ user }) => user.devices)) possiblyCut.add(device);
  return () => {
    for (const device of [...devices, ...possiblyCut]) {
      team.suspects.add(device);
      if (team.people.includes(device)) team.outsiders.add(device);
    }
    const isUnkept = (item: Item): boolean => devices.includes(item.author) && !kept.has(item);
    team.dataModel.retire(
      (item) => possiblyCut.has(item.author) || (isUnkept(item) && !isInTime(item, untilMs)),
    );
    team.dataModel.miss(isUnkept);
    for (const [item, { by }] of team.erasures)
      if (devices.includes(by) || possiblyCut.has(by)) team.erasures.delete(item);
    team.removals = team.removals.filter((each) => !isCut(each.by, each) && !possiblyCut.has(each.by));
  };
}

/** A thief may have invented what its own checkpoint covers, so its removal cannot name those writes. They count as missed. */
function isCoveredBy(devices: readonly Person[], { holder, item }: { holder: Person; item: Item }): boolean {
  const store = storeOn(holder, item.store);
  const name = store?.isOpen === true ? store.history.snapshot?.ref.name : undefined;
  if (name === undefined || store!.history.local.get(item.id) !== undefined) return false;
  const author = holder.machine.node!.pruning.checkpoint(store!, name)?.author;
  return devices.some(({ machine }) => author !== undefined && equalBytes(machine.key, author));
}

/** The change that a device has just written. None if its node is down. */
export function changeBy(team: Team, by: Person, devices: readonly Person[]): MemberChange[] {
  const log = rootOn(team, by)?.log;
  return log === undefined ? [] : [{ by, id: log.at(log.head.wseq).intention.id, devices }];
}

/** Runs a command, and again with `force` if the person insists. Returns the warning that was overridden. */
export async function insisting(
  { team, person, insists }: Step,
  what: string,
  call: (client: LatticeClient, force: boolean) => Promise<unknown>,
): Promise<string | undefined> {
  const refusal = await team.ask(person, what, (client) => call(client, false));
  if (!(refusal instanceof LatticeError) || !advises(refusal, "force")) return undefined;
  if (!insists && !strandsCircle(refusal)) return undefined;
  const forced = await team.ask(person, `force ${what}`, (client) => call(client, true));
  return isDone(forced) || forced === undefined ? refusal.message : undefined;
}

/** People always force their way past this refusal, so that the world of circles meets lost rows. */
export function strandsCircle(reply: unknown): boolean {
  return reply instanceof LatticeError && codeIn(reasonOf(reply))?.code === "circle-stranded";
}

/** A readmitted person is a member as soon as the remover says so, also before she knows it. */
function isMember(team: Team, person: Person, remover: Person): boolean {
  if (!team.outsiders.has(person)) return true;
  return (rootOn(team, remover)?.system.roleNow(person.machine.key) ?? Role.UNSPECIFIED) !== Role.UNSPECIFIED;
}

function namesOf(devices: readonly Person[]): string {
  return devices.map(({ name }) => name).join(" or ");
}
