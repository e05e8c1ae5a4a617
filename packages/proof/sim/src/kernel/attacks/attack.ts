/** How attackers get keys, and how they sign with them. They work together, reach any site, and can date an op back. */
import type { Store } from "@lattice/kernel";
import { StoreKey } from "@lattice/keyring";
import { equalBytes, idTimestamp, type IntentionId } from "@lattice/model";
import { chainEndOf, signChain, type Step } from "@lattice/node/internal/people";
import type { sync } from "@lattice/proto";
import { Role } from "@lattice/systemstore";
import { anyOf, type Cast, type Turn } from "../cast.ts";
import { dataStep, KEYS, plainPayload } from "../deeds/writing.ts";
import { isDevice, type Key } from "../key.ts";

export interface Attack extends Turn {
  readonly key: Key;
  /** The highest that the key was ever granted. */
  readonly role: Role;
}

interface Forgery {
  /** For the report. */
  readonly what: string;
  /** For the timeline. */
  readonly to: string;
  readonly steps: readonly Step[];
  readonly store?: Store;
}

/** A payload for the child, and its plain text unless it is forged. */
export interface Payload {
  readonly payload: Uint8Array;
  readonly plain?: Uint8Array | undefined;
}

/** Makes a deed that acts with a key of the attackers. If they have none, they take one. */
export function attack(act: (attack: Attack) => unknown): (turn: Turn) => Promise<void> {
  return async (turn) => {
    const { cast, random } = turn;
    if (cast.hostile().length === 0) random.pick([steal, steal, defect])(turn);
    const site = random.pick(cast.sites);
    const { system } = site.root;
    const known = cast.hostile().filter(({ publicKey }) => system.admissionOf(publicKey) !== undefined);
    const present = known.filter(({ publicKey }) => system.roleNow(publicKey) !== Role.UNSPECIFIED);
    const key = anyOf(random, random.chance(0.6) ? present : known, known);
    if (key !== undefined) await act({ ...turn, site, key, role: system.highestRole(key.publicKey) });
  };
}

/** The thief also finds the tokens that the device has made or used. The first key is never lost. */
export function steal({ cast, random }: Turn): void {
  const device = anyOf(
    random,
    cast.keys.slice(1).filter((key) => isDevice(key) && !key.isHostile),
  );
  if (device === undefined) return;
  cast.tell(device, "is stolen");
  cast.count("devices stolen");
  seize(cast, [device]);
}

export function defect({ cast, random }: Turn): void {
  const device = anyOf(
    random,
    cast.keys.filter((key) => isDevice(key) && key.person !== cast.keys[0]!.id),
  );
  if (device === undefined) return;
  cast.tell(device, "defects with its whole person");
  cast.count("people who defect");
  seize(
    cast,
    cast.keys.filter(({ person }) => person === device.person),
  );
}

/** Attackers see a token that nobody has used yet. */
export function leak({ cast, random }: Turn): Key | undefined {
  const isUnused = ({ id, secret }: Key): boolean => !!secret && !cast.keys.some(({ by }) => by === id);
  const invite = anyOf(random, cast.keys.filter(isUnused));
  if (invite === undefined) return undefined;
  cast.tell(invite, "leaks");
  cast.count("unused invites leaked");
  return Object.assign(invite, { isHostile: true });
}

function seize(cast: Cast, keys: readonly Key[]): void {
  const isKnown = ({ id, by, secret }: Key): boolean =>
    secret !== undefined && keys.some((key) => key.id === by || key.by === id);
  for (const key of [...keys, ...cast.keys.filter(isKnown)]) key.isHostile = true;
}

/** By default it has the latest key, also after a removal, because the rules for writing must not rely on secrecy. */
export function payloadOf(
  { cast, site, key: author, random }: Omit<Attack, "role">,
  { plain = plainPayload(KEYS[0]!, cast.newValue()), key = cast.keyrings.made.at(-1)?.held[0] } = {},
): Payload {
  if (!cast.plan.isEncrypted) return { payload: plain, plain };
  const origin = { storeId: site.child.id, author: author.publicKey };
  return { payload: (key ?? newStoreKey({ site, random })).seal(plain, origin, random), plain: key && plain };
}

export function newStoreKey({ site, random }: Pick<Turn, "site" | "random">): StoreKey {
  return new StoreKey(random.bytes(32), site.root.genesisHash);
}

export async function writeToChild(attack: Attack, { payload, plain }: Payload): Promise<void> {
  const { cast, site, key } = attack;
  const store = site.child;
  const steps = [dataStep(payload)];
  const end = endOf(attack, { what: "writes", to: "the child", steps, store });
  const [signed] = signChain(key.signer, steps, { storeId: store.id, end });
  await store.ingest([cast.chronicle.add(signed!, { author: key, plain }).signed]);
}

export async function forge(attack: Attack, forgery: Forgery): Promise<void> {
  const { site, key } = attack;
  const end = endOf(attack, forgery);
  await site.view(key.signer).ingest(signChain(key.signer, forgery.steps, { storeId: site.root.id, end }));
}

/** Continues the key's chain now, or forks it at an earlier time. */
export function endOf(
  { cast, random, site, key }: Attack,
  { store = site.root, steps, what, to }: Forgery,
): sync.ChainEnd {
  const { chronicle } = cast;
  const now = { ...chainEndOf(store, key.publicKey, cast.clock.now()), grants: [] };
  const isBackdated = random.chance(0.5);
  cast.count(`attack: ${what}`);
  if (!site.root.system.hasPeople()) cast.count("attacks below level 3");
  if (site.root.system.isFormerMember(key.publicKey)) cast.count("attacks without a role");
  if (!isBackdated) {
    cast.tell(key, `at ${site.name}, ${what}: ${to}`);
    return now;
  }
  const own = chronicle.heldBy(store).filter(({ author }) => author === key.id);
  const prev = random.pick([store.history.genesis, ...own]).intention;
  const grants = chronicle
    .heldBy(site.root)
    .filter(({ op }) => op?.oneofKind === "admit" && equalBytes(op.admit.member, key.publicKey));
  const earlier: IntentionId[] = [prev.id, ...steps.flatMap(({ cites }) => cites ?? [])];
  if (random.chance(0.9) && grants.length > 0) earlier.push(random.pick(grants).intention.id);
  const timestamp = earlier.map(idTimestamp).reduce((a, b) => (a > b ? a : b)) + 1n;
  cast.count(equalBytes(prev.id, now.prev) ? "attacks dated back" : "attacks dated back on a fork");
  const backMs = (now.timestamp - timestamp) >> 16n;
  cast.tell(key, `at ${site.name}, ${what}: ${to}; ${backMs} ms back, after its write ${prev.seq}`);
  return { prev: prev.id, prevSeq: prev.seq, grants: [], timestamp };
}
