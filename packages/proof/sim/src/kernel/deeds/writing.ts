/** The deeds that add honest writes: values, and the cuts that revocations need in the child. */
import { writeCut, type Store } from "@lattice/kernel";
import { cutTipIds } from "@lattice/kernel/internal";
import { kvstore, kvstoreV1 } from "@lattice/kvstore";
import { HEAD_COUNT_MAX, readHeads, readRegisters, type Head } from "@lattice/kvstore/internal";
import { utf8, type PubKey } from "@lattice/model";
import type { Step } from "@lattice/node/internal/people";
import { revocationName } from "@lattice/systemstore";
import { anyOf, type Cast, type Turn } from "../cast.ts";
import { checkSecret } from "../checks/secrets.ts";
import { namesOf, type Key } from "../key.ts";
import { withServices } from "../services.ts";
import type { Site } from "../site.ts";
import { tallyValues } from "../tally.ts";
import { adminsOf, closeDue } from "./joining.ts";

export const KEYS = ["a", "b", "c"].map((name) => utf8(`<name ${name}>`));

/** Writes that start together share a signature. */
export async function write(turn: Turn): Promise<void> {
  const { cast, site } = turn;
  if (await seatOneOf(turn, writersAt(cast, site))) await putSome(turn);
}

export async function putSome(turn: Turn): Promise<void> {
  const { random } = turn;
  const one = (): Promise<void> => put(turn, { key: random.pick(KEYS), isRemoval: random.chance(0.3) });
  await Promise.all(Array.from({ length: random.pick([1, 1, 2, 4]) }, one));
}

export async function put(
  { cast, site }: Turn,
  { key, isRemoval }: { key: Uint8Array; isRemoval: boolean },
): Promise<void> {
  const { child, cipher, device } = site;
  const mayWrite = (): boolean => child.isOpen && child.gate.check("write") === undefined;
  // The store would wait for the key too, but the chronicle must hear of the write as soon as the log has it.
  for (let waiting; mayWrite() && (waiting = cipher?.whenReady());) await waiting;
  if (!mayWrite()) return;
  const supersedes = cast.type === kvstore ? headsOf(child, key).map(({ id }) => id) : [];
  const submitting = child.submit({
    writes: [{ key, supersedes, ...(!isRemoval && { value: cast.newValue() }) }],
  });
  const added = site.noteWrites();
  cast.tell(device, `${isRemoval ? "removes" : "puts"} ${String.fromCharCode(...key)}: ${namesOf(added)}`);
  cast.count("writes", added.length);
  if (added.length > 1) cast.count("writes on 64 heads");
  await submitting;
  if (cipher !== undefined) checkSecret(cast, site, added.findLast(({ payload }) => payload)!.payload!);
}

export async function writeRoot({ cast, site, random }: Turn): Promise<void> {
  const user = anyOf(random, writersAt(cast, site));
  if (user === undefined) return;
  cast.tell(user, "writes to the root");
  await site.write(user.signer, [dataStep(plainPayload(utf8("key"), utf8("value")))]);
}

export function plainPayload(key: Uint8Array, value: Uint8Array | undefined): Uint8Array {
  return kvstoreV1.KvOp.toBinary({ writes: [{ key, supersedes: [], ...(value && { value }) }] });
}

export function dataStep(payload: Uint8Array): Step {
  return { op: { oneofKind: "app", app: { schema: 1, payload } } };
}

/** The values that a reader finds, conflicts included, sorted. */
export function valuesIn(child: Store): string[] {
  const values =
    child.type.type === kvstore.type
      ? KEYS.flatMap((key) => headsOf(child, key)).flatMap(({ value }) => (value ? [value] : []))
      : tallyValues(child.replica.projection.app);
  return values.map((value) => String.fromCharCode(...value)).sort();
}

function headsOf(child: Store, key: Uint8Array): readonly Head[] {
  return readHeads(readRegisters(child.replica.projection.app, "keys"), key, HEAD_COUNT_MAX);
}

/** What nodes do unasked: inviters close their used invites, and an admin writes the cuts that the child lacks. */
export async function runMaintenance(turn: Turn): Promise<void> {
  const { cast, site } = turn;
  for (const user of cast.users(site)) await closeDue(turn, user);
  const admins = adminsOf(cast).filter((key) => cast.siteOf(key) === site);
  const hasRevocations = cast.chronicle.all.some(({ op }) => op?.oneofKind === "revoke");
  if (hasRevocations && (await seatOneOf(turn, admins))) await writeCuts(turn);
}

/** Resolves with whether each revocation has its cut. See `ChildCuts.follow` for `isUrgent`. */
export function writeCuts(turn: Turn, { isUrgent = false } = {}): Promise<boolean> {
  const { child, device: user } = turn.site;
  return withServices(turn, { user }, async ({ childCuts }) => {
    await childCuts.follow(child, { isUrgent });
    return !childCuts.lacksCut(child);
  });
}

/** An admin that has not heard of the cuts of another writes its own, which may keep more. */
export async function cutAgain(turn: Turn): Promise<void> {
  const { cast, site } = turn;
  if (!(await seatOneOf(turn, adminsAt(cast, site))) || !(await writeCuts(turn))) return;
  const { root, child } = site;
  for (const { op, intention } of cast.chronicle.heldBy(root)) {
    if (op?.oneofKind !== "revoke" || child.gate.check("system-write")) continue;
    const member = op.revoke.member as PubKey;
    const revocation = revocationName(intention.author, op.revoke.nonce);
    if (child.system.cutOf(revocation) === undefined) continue;
    await writeCut(child, {
      revocation,
      member,
      tips: cutTipIds(child, member, Number(op.revoke.sinceMs) || undefined),
    });
    cast.tell(site.device, `cuts ${cast.key(member).name} again: ${namesOf(site.noteWrites())}`);
    await site.settle();
  }
}

/** Mostly keeps the device that is seated, because a change is slow. */
export async function seatOneOf({ site, random }: Turn, devices: readonly Key[]): Promise<boolean> {
  const choice = random.fork("device");
  const device = devices.includes(site.device) && choice.chance(0.5) ? site.device : anyOf(choice, devices);
  await site.settle();
  return device !== undefined && (await site.seat(device));
}

/** Thieves are among them. */
export function adminsAt(cast: Cast, site: Site): Key[] {
  return cast.members(site).filter(({ publicKey }) => site.root.roster.can(publicKey, "admin"));
}

export function writersAt(cast: Cast, site: Site): Key[] {
  return cast.users(site).filter(({ publicKey }) => site.root.roster.can(publicKey, "write"));
}
