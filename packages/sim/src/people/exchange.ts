/** The deeds that write data and pass intentions on. */
import type { Store } from "@lattice/kernel";
import { kvstoreV1 } from "@lattice/kvstore";
import { utf8 } from "@lattice/model";
import type { Step } from "@lattice/node/internal/people";
import { Role } from "@lattice/systemstore";
import { anyOf, type Cast, type Turn } from "./cast.ts";
import { checkSame } from "./checks.ts";
import type { Write } from "./chronicle.ts";
import { adminsOf, closeDue } from "./joining.ts";
import { servicesOf } from "./services.ts";
import type { Site } from "./site.ts";

export async function write({ cast, random }: Turn): Promise<void> {
  const writers = cast
    .users()
    .filter((key) => cast.siteOf(key).root.system.roleNow(key.publicKey) >= Role.WRITER);
  const user = anyOf(random, writers);
  if (user === undefined) return;
  const site = cast.siteOf(user);
  const name = random.pick(["root", "child"] as const);
  cast.tell(user, `writes to the ${name}`);
  cast.trace.count("honest writes");
  await site.write(site[name], user.signer(), [dataStep(cast)]);
}

export function dataStep({ chronicle }: Cast): Step {
  const writes = [{ key: utf8("key"), supersedes: [], value: utf8(String(chronicle.size)) }];
  return { op: { oneofKind: "app", app: { schema: 1, payload: kvstoreV1.KvOp.toBinary({ writes }) } } };
}

export async function sync(turn: Turn): Promise<void> {
  const [a, b] = turn.random.shuffled(turn.cast.sites) as [Site, Site];
  turn.cast.tell(a, `syncs with ${b.name}`);
  await syncSites(turn.cast, a, b);
  if (turn.random.chance(0.7)) await doDuties(turn, a);
}

/** Passes on some intentions, so that others float. */
export async function trickle({ cast, random }: Turn): Promise<void> {
  const [from, to] = random.shuffled(cast.sites) as [Site, Site];
  for (const name of random.shuffled(["root", "child"] as const)) {
    const some = random.shuffled(lacking(cast, from[name], to[name]).filter(() => random.chance(0.7)));
    if (some.length === 0) continue;
    cast.tell(to, `gets ${some.length} intentions of the ${name} from ${from.name}`);
    cast.trace.count("partial syncs");
    await to[name].ingest(some.map(({ signed }) => signed));
  }
}

export async function syncSites(cast: Cast, a: Site, b: Site): Promise<void> {
  const count = (name: "root" | "child"): number => a[name].log.head.wseq + b[name].log.head.wseq;
  for (const name of ["root", "child"] as const) {
    for (let before = 0; before !== count(name);) {
      before = count(name);
      await send(cast, a[name], b[name]);
      await send(cast, b[name], a[name]);
    }
    for (const site of [a, b]) await site.settle();
  }
  checkSame(a, b);
}

/** What nodes do unasked: inviters close their used invites, and an admin writes the cuts that the child lacks. */
export async function doDuties(turn: Turn, site: Site): Promise<void> {
  const { cast, random } = turn;
  for (const user of cast.users()) if (cast.siteOf(user) === site) await closeDue(turn, user, 0);
  const admin = anyOf(
    random,
    adminsOf(cast).filter((key) => cast.siteOf(key) === site),
  );
  if (admin === undefined) return;
  const { child, childCuts } = await servicesOf(turn, admin);
  const size = cast.chronicle.size;
  await childCuts.follow(child);
  cast.trace.count("cuts that an admin makes up for", cast.chronicle.size - size);
}

async function send(cast: Cast, from: Store, to: Store): Promise<void> {
  const writes = lacking(cast, from, to);
  if (writes.length > 0) await to.ingest(writes.map(({ signed }) => signed));
}

function lacking({ chronicle }: Cast, from: Store, to: Store): Write[] {
  return chronicle.heldBy(from).filter(({ intention }) => !to.log.has(intention.id));
}
