/** What the keys of many direct chats add to a join and to a removal. Both nodes run in this process. */
import assert from "node:assert/strict";
import { join } from "node:path";
import type { Store } from "@lattice/kernel";
import { cipherOf } from "@lattice/kernel/internal";
import { recipientOf, type RootCipher } from "@lattice/keyring";
import { RootCircles } from "@lattice/keyring/circles";
import { signerFromSeed, systemRandom as random, toHex, utf8 } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import type { Runtime } from "@lattice/runtime";
import { LargeTeam } from "../mesh/large-team.ts";
import { median, report } from "../report.ts";
import { withScratch } from "../scratch.ts";
import { benchMessages } from "./circle-messages.ts";
import { openMember } from "./open-member.ts";
import { processorMs } from "./processor-ms.ts";

const PERSON_COUNT = 100;
const DEVICES_EACH = 2;
const CHAT_COUNT = 1_000;
const ROUND_COUNT = 7;
const store = "team";

interface Times {
  readonly joinMs: number;
  readonly removalMs: number;
}

export async function benchCircles(): Promise<void> {
  await benchMembers();
  await withScratch(benchMessages);
}

function benchMembers(): Promise<void> {
  return withScratch(async (directory) => {
    await using plain = await openMember(join(directory, "plain"));
    await using chatty = await openMember(join(directory, "chatty"));
    await createTeam(plain, 0);
    await createTeam(chatty, CHAT_COUNT);

    // The teams take turns, so that a busy machine slows both alike.
    const without: Times[] = [];
    const withChats: Times[] = [];
    for (let round = 0; round < ROUND_COUNT; round++) {
      without.push(await measure(plain, join(directory, `plain-${round}`)));
      withChats.push(await measure(chatty, join(directory, `chatty-${round}`)));
    }

    console.log(`${PERSON_COUNT} people, without and with ${CHAT_COUNT.toLocaleString("en")} direct chats`);
    for (const [what, field] of [
      ["a join", "joinMs"],
      ["a removal", "removalMs"],
    ] as const) {
      const [a, b] = [without, withChats].map((all) => median(all.map((times) => times[field]))) as [
        number,
        number,
      ];
      report(
        `  processor time of ${what}`,
        `${a.toFixed(0)}, ${b.toFixed(0)} ms: ${(b / a).toFixed(1)} ×`,
        "≤ 2 ×",
      );
    }
  });
}

async function createTeam({ node }: Runtime, chatCount: number): Promise<void> {
  const root = (await node.createStore({ name: store, type: "", parent: undefined, isEncrypted: true }))
    .store!;
  const team = await LargeTeam.fill(root, {
    deviceCount: PERSON_COUNT * DEVICES_EACH,
    devicesEach: DEVICES_EACH,
  });
  await root.state!.call("put", { key: utf8("key"), value: utf8("value") });
  await startChats(root, team, chatCount);
  assert.equal([...root.system.opIds()].length - [...root.system.ops()].length, chatCount);
}

/** Each person writes first to those after them in a ring. The owner is in that ring, and has its share of the chats. */
async function startChats(root: Store, team: LargeTeam, chatCount: number): Promise<void> {
  const { keyring } = cipherOf(root) as RootCipher;
  const seeds = team.firstSeeds;
  const ring = [...seeds.map((seed) => signerFromSeed(seed).publicKey), root.author];
  const people = ring.map((key) => root.system.personOf(key));
  for (const [at, seed] of seeds.entries()) {
    const signer = signerFromSeed(seed);
    const write = async (op: weaver.SystemOp): Promise<void> => team.addNote(signer, op);
    const circles = new RootCircles(keyring, { self: recipientOf(seed), random, write });
    for (let step = 1; step <= chatCount / seeds.length; step++)
      await circles.get({ people: [people[at]!, people[(at + step) % people.length]!] }).writeKey();
  }
  await team.flush();
}

/** Each step ends when the owner has written to the store with the new key, and has listed its circles. */
async function measure(owner: Runtime, directory: string): Promise<Times> {
  const finish = async (): Promise<void> => {
    await owner.node.open(store).state!.call("put", { key: utf8("key"), value: random.bytes(8) });
    await owner.client.store.listCircles({ store });
  };
  await using newcomer = await openMember(directory);
  const joinMs = await processorMs(async () => {
    const { token } = await owner.client.store.invite({ store });
    for await (const _step of newcomer.client.node.join({ token }));
    await newcomer.client.store.listCircles({ store });
    await finish();
  });
  const member = toHex(newcomer.node.self);
  await newcomer.close();
  const removalMs = await processorMs(async () => {
    await owner.client.store.revoke({ store, member, force: true });
    await finish();
  });
  return { joinMs, removalMs };
}
