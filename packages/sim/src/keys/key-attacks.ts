/** What members and former members do with keys, together with the keeper. */
import { basisOf, isAboutMembers, recipientsOf, StoreKey, toSystemOp } from "@lattice/keyring";
import { kvstoreV1 } from "@lattice/kvstore";
import {
  concatBytes,
  decodeIntention,
  hlcFromMs,
  sha256,
  storeIdOf,
  utf8,
  type Intention,
  type PubKey,
} from "@lattice/model";
import { signChain } from "@lattice/node/internal/people";
import { defect, steal } from "../people/attacks.ts";
import { anyOf, type Key } from "../people/cast.ts";
import type { Write } from "../people/chronicle.ts";
import type { Site } from "../people/site.ts";
import { payloadOf } from "./checks.ts";
import { KEEPER } from "./circle.ts";
import type { KeyTurn } from "./deeds.ts";

interface Attack extends KeyTurn {
  readonly site: Site;
  readonly author: Key;
  readonly recipients: readonly PubKey[];
  readonly key: StoreKey;
}

type Wraps = readonly Uint8Array[];

/** It is good if its author is a member. A removed one hopes that honest devices will write with it all the same. */
export const exactKey = attack("makes a key by the rules", async (at) => {
  await offer(at, wrapsFor(at, at.recipients), { isWrong: false });
});

export const wrongKey = attack("makes a key with wrong wraps", async (at) => {
  const { random, recipients } = at;
  const place = random.below(recipients.length);
  const wraps = wrapsFor(at, recipients);
  const [forKeeper] = wrapsFor(at, [KEEPER.identity]) as [Uint8Array];
  const choices = [[...wraps, forKeeper], wraps.toSpliced(place, 1), wraps.with(place, forKeeper)];
  await offer(at, random.pick(choices), { isWrong: true });
});

/** Only one member gets the key, perhaps a reader, and the others must still end with the same state. */
export const privateKey = attack("gives a key to one member, and writes with it", async (at) => {
  const others = at.recipients.filter((each) => !at.circle.cast.key(each).isHostile);
  if (others.length > 0)
    await offer(at, wrapsFor(at, [at.random.pick(others)]), { isWrong: at.recipients.length > 1 });
  write(at, seal(at, at.key));
});

export const twoKeys = attack(
  "gives members different keys under one id, and writes with both",
  async (at) => {
    const { circle, random, key } = at;
    const other = Object.assign(new StoreKey(random.bytes(key.bytes.length), circle.root), { id: key.id });
    await offer(
      at,
      at.recipients.map((each, place) => circle.wrap(place % 2 ? other : key, each)),
      { isWrong: at.recipients.length > 1 },
    );
    write(at, seal(at, key));
    circle.forgeries.push(write(at, seal(at, other)));
  },
);

export const forgedWrite = attack("forges a write", (at) => {
  const { circle, random } = at;
  const others = circle.honestWrites.filter(({ write: { author } }) => author !== at.author.id);
  const copied = others.map((each) => payloadOf(each.write));
  const changed = copied.map((payload) => payload.with(-1, payload.at(-1)! ^ 1));
  const inventedKey = seal(at, at.key);
  circle.forgeries.push(
    write(at, random.pick([plainPayload(), inventedKey, ...copied.slice(-2), ...changed.slice(-1)])),
  );
  return Promise.resolve();
});

export const flood = attack("floods the keeper", ({ circle, author }) =>
  Promise.resolve(circle.landlord.flood(author.publicKey)),
);

export function badToken({ circle, random }: KeyTurn): void {
  circle.landlord.showBadToken(random);
}

function attack(what: string, act: (attack: Attack) => Promise<void>): (turn: KeyTurn) => Promise<void> {
  return async ({ circle, random }) => {
    const { cast } = circle;
    if (!cast.keys.some(({ isHostile }) => isHostile)) random.pick([steal, defect])({ cast, random });
    const site = random.pick(cast.sites);
    const { system } = site.root;
    const listed = [...system.members(), ...system.formerMembers()].map(({ key }) => cast.key(key));
    const author = anyOf(
      random,
      listed.filter(({ isHostile }) => isHostile),
    );
    if (author === undefined) return;
    cast.tell(author, `at ${site.name}, ${what}`);
    cast.trace.count(`attack: ${what}`);
    const key = new StoreKey(random.bytes(32), circle.root);
    await act({ circle, random, site, author, key, recipients: recipientsOf(system) });
  };
}

function wrapsFor({ circle, key }: Attack, identities: readonly PubKey[]): Wraps {
  return identities.map((each) => circle.wrap(key, each));
}

async function offer(
  { circle, site, author, key, random }: Attack,
  wraps: Wraps,
  { isWrong }: { isWrong: boolean },
): Promise<void> {
  const basis = basisOf(
    [...site.root.system.ops()].flatMap(({ id, op }) => (isAboutMembers(op) ? [id] : [])),
  );
  const system = toSystemOp({
    id: key.id,
    basis,
    wraps: concatBytes(...wraps),
    older: key.enclose([], random),
  });
  circle.hostileKeys.push({ key, isWrong });
  await site.write(site.root, author.signer(), [{ op: { oneofKind: "system", system } }]);
}

function plainPayload(): Uint8Array {
  return kvstoreV1.KvOp.toBinary({
    writes: [{ key: utf8("planted"), supersedes: [], value: utf8("x".repeat(80)) }],
  });
}

function seal({ circle, author, random }: Attack, key: StoreKey): Uint8Array {
  return key.seal(
    plainPayload(),
    { storeId: storeIdOf(sha256(circle.genesis.body)), author: author.publicKey },
    random,
  );
}

/** Each one starts a new branch, which the keeper takes. */
function write({ circle, author }: Attack, payload: Uint8Array): Write {
  const { id, hash } = decodeIntention(circle.genesis.body) as Intention;
  const end = { prev: id, prevSeq: 0, grants: [], timestamp: hlcFromMs(circle.cast.clock.now()) };
  const steps = [{ op: { oneofKind: "app", app: { schema: 1, payload } } }] as const;
  return circle.keep(signChain(author.signer(), steps, { storeId: storeIdOf(hash), end })[0]!);
}
