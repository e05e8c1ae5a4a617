/** What honest devices do with keys, and what the keeper does with their writes. */
import { bytesKey, utf8 } from "@lattice/model";
import { KeyKind, mayWrite } from "@lattice/systemstore";
import { anyOf, type Key } from "../people/cast.ts";
import type { Write } from "../people/chronicle.ts";
import type { Prng } from "../prng.ts";
import { Violation } from "../violation.ts";
import { checkNewcomer, checkSecret } from "./checks.ts";
import { recipientFor, type Circle } from "./circle.ts";
import type { Holder } from "./holder.ts";

/** In one round, each device writes what is due. The second brings the keys of later devices to earlier ones, without a write. */
const ROUNDS_MAX = 2;

export interface KeyTurn {
  readonly circle: Circle;
  readonly random: Prng;
}

export async function put({ circle, random }: KeyTurn): Promise<void> {
  const { cast } = circle;
  const writers = circle
    .usersWithVault()
    .filter(({ key, site }) => mayWrite(site.root.system.roleNow(key.publicKey)));
  const holder = anyOf(random, writers);
  if (holder === undefined) return;
  const vault = await holder.vault();
  const value = utf8(`<secret ${circle.kept.size}>`);
  cast.tell(holder.key, `writes at ${holder.site.name}`);
  cast.trace.count("honest writes");
  const from = vault.log.head.wseq + 1;
  await vault.methods.put({ key: utf8(`<name ${random.below(2)}>`), value });
  const writes = [...vault.log.records({ from })].map(({ intention: { body }, signature }) =>
    circle.keep({ body, signature }),
  );
  const write = writes.find(({ author, isData }) => author === holder.key.id && isData)!;
  circle.honestWrites.push({ write, value });
  checkSecret(circle, holder, write);
}

/** The keeper withholds some writes, repeats others, and sends them in any order, whatever the root of the device has. */
export async function deliver({ circle, random }: KeyTurn): Promise<void> {
  const holder = anyOf(random, circle.usersWithVault());
  if (holder === undefined) return;
  const some = random.shuffled([...circle.landlord.held].filter(() => random.chance(0.8)));
  circle.cast.tell(holder.key, `gets ${some.length} writes from the keeper`);
  await take(holder, some);
}

export async function take(holder: Holder, writes: readonly Write[]): Promise<void> {
  await (await holder.vault()).ingest(writes.map(({ signed }) => signed));
}

/** The random delay of a device has passed. */
export async function passOn({ circle, random }: KeyTurn): Promise<void> {
  await anyOf(random, circle.users())?.cipher.passKeysOn();
}

/** Rule 4: at each site, devices write the keys that are due, and then stop. */
export async function settle({ circle }: KeyTurn): Promise<void> {
  const users = circle.users();
  for (let round = 1, count = 1; count > 0; round++) {
    if (round > ROUNDS_MAX) throw new Violation("settling", "devices go on writing keys");
    count = 0;
    for (const { cipher } of users) count += await cipher.passKeysOn();
  }
}

export function fillQuota({ circle }: KeyTurn): void {
  circle.cast.tell(undefined, "have a full quota");
  circle.landlord.changeQuota({ isFull: true });
}

/** The members then send what the keeper has refused. */
export function raiseQuota({ circle: { cast, landlord, kept } }: KeyTurn): void {
  cast.tell(undefined, "get a larger token");
  landlord.changeQuota({ isFull: false });
  for (const write of kept.all()) if (!landlord.held.has(write)) landlord.offer(write);
}

export async function restart({ circle, random }: KeyTurn): Promise<void> {
  const holder = anyOf(random, circle.usersWithVault());
  circle.cast.tell(holder?.key, "restarts");
  await holder?.restart();
}

/** A newcomer opens the keys of its invite or its phrase. It passes them on at once, as does a device that has changed the members. */
export async function followChange(
  circle: Circle,
  change: { keys: readonly Key[]; writes: readonly Write[] },
): Promise<void> {
  const { cast } = circle;
  for (const write of change.writes)
    if (!cast.key(write.intention.author).isHostile) circle.landlord.offerToRoot(write);
  const authors = new Set(change.writes.map(({ author }) => author));
  for (const key of cast.users()) {
    const isNew = change.keys.includes(key);
    if (!isNew && !authors.has(bytesKey(key.publicKey))) continue;
    const holder = circle.holderOf(key);
    const by = isNew ? cast.key(key.by) : undefined;
    if (by !== undefined && by.kind !== KeyKind.UNSPECIFIED) {
      holder.cipher.keyring.openWith(recipientFor(by));
      checkNewcomer(circle, holder, by);
    }
    await holder.cipher.passKeysOn();
  }
}
