/** Two members whose session is a tunnel through a relay, which has its own sessions with both. */
import type { Store } from "@lattice/kernel";
import { bytesKey, type PubKey } from "@lattice/model";
import { expect, it } from "vitest";
import { setOf } from "../../../test/harness/stores/picture.ts";
import { connect, usual, type Talk } from "../../../test/harness/stores/sessions.ts";
import { logOf, put, signerOf, Team } from "../../../test/harness/stores/team.ts";
import { atRest } from "../../../test/harness/stores/wire.ts";
import { peerDigest, PushTree, ReceiptExchange, type SessionExtension } from "../src/index.ts";
import { BUSY_WAIT_TICKS, REPAIR_TICKS, REPAIRS_MAX, TREE_TICK_MS } from "../src/limits.ts";
import { seqIn } from "../src/receipts/receipt.ts";
import type { SessionOptions } from "../src/session.ts";

class Member {
  readonly store: Store;
  readonly receipts: ReceiptExchange;
  readonly #tree: PushTree;

  constructor(store: Store, { clock, signers }: Team, index: number) {
    this.store = store;
    this.#tree = new PushTree({ store, clock });
    const members = () => signers.toSpliced(index, 1).map(({ publicKey }) => publicKey);
    const onReceipt = () => undefined;
    this.receipts = new ReceiptExchange({
      store,
      signer: signerOf(index),
      clock,
      saved: [],
      members,
      onReceipt,
    });
  }

  options(relay: PubKey | undefined, ...more: SessionExtension[]): Partial<SessionOptions> {
    return {
      extend: (port) => [...usual(port), this.#tree.extend(port, relay), this.receipts.extend(port), ...more],
    };
  }
}

/** With `benIgnoresRoute`, Ben does not look at the route. `others` have tunnels to both and to each other. */
async function setUp({ keeps = true, benIgnoresRoute = false, otherCount = 0 } = {}) {
  const team = new Team(3 + otherCount);
  const { clock } = team;
  const member = async (index: number) => new Member(await team.member(index), team, index);
  const ann = await member(0);
  const ben = await member(1);
  const relay = await member(2);
  const others: Member[] = [];
  for (let at = 0; at < otherCount; at++) others.push(await member(3 + at));
  const faults = { isFull: false, withholds: false };
  const quota: SessionExtension = {
    receive: {},
    get holdsBack() {
      return faults.isFull;
    },
  };
  const link = (end: Member, keeper = relay): Talk =>
    connect(end.store, keeper.store, clock, [
      end.options(undefined, quota),
      { ...keeper.options(undefined), mayRead: () => !faults.withholds },
    ]);
  const links = keeps ? [ann, ben, ...others].map((end) => link(end)) : [];
  const through = relay.store.author;
  const tunnel = connect(ann.store, ben.store, clock, [
    ann.options(through),
    ben.options(benIgnoresRoute ? undefined : through),
  ]);
  const wires = [tunnel, ...links].map(({ wire }) => wire);
  for (const [at, other] of others.entries())
    for (const end of [ann, ben, ...others.slice(0, at)])
      wires.push(connect(end.store, other.store, clock, [end.options(through), other.options(through)]).wire);
  /** Starts the relay again, with another copy. */
  const restore = async (backup: Store): Promise<void> => {
    const keeper = new Member(backup, team, 2);
    for (const { end } of links.splice(0)) await end();
    links.push(link(ann, keeper), link(ben, keeper));
    wires.push(...links.map(({ wire }) => wire));
  };
  const pass = async (tickCount: number): Promise<void> => {
    await atRest(...wires);
    for (let at = 0; at < tickCount; at++) {
      clock.advance(TREE_TICK_MS);
      await atRest(...wires);
    }
  };
  let count = 0;
  /** Returns the batches that arrive before any time passes. */
  const write = async ({ store }: Member) => {
    for (const wire of wires) wire.kinds.length = 0;
    await put(store, `k${count++}`, "v");
    await pass(0);
    const stored = links.reduce((sum, { wire }) => sum + wire.count("batch"), 0);
    return { tunnelled: tunnel.wire.count("batch"), stored };
  };
  const agree = (): boolean => setOf(ann.store) === setOf(ben.store);
  await pass(4);
  return { team, clock, ann, ben, others, relay, restore, links, tunnel, faults, pass, write, agree };
}

it("a write goes to the relay and from there, at once, and never through the tunnel", async () => {
  const { ann, ben, tunnel, pass, write, agree } = await setUp();
  for (const author of [ann, ben, ann]) {
    expect([await write(author), agree()]).toEqual([{ tunnelled: 0, stored: 2 }, true]);
    await pass(5);
    expect((["batch", "graft", "have"] as const).map((kind) => tunnel.wire.count(kind))).toEqual([0, 0, 1]);
  }
  expect(await peerDigest(tunnel.sides[0].session)).toMatchObject({
    sameSet: true,
    stateDigest: ann.store.state!.digest(),
  });
});

it.each([
  ["a relay that lacks the store", { keeps: false }],
  ["a peer that ignores the route", { benIgnoresRoute: true }],
])("%s leaves the tunnel in use", async (_, options) => {
  const { ann, ben, faults, write, agree } = await setUp(options);
  faults.withholds = true;
  for (const author of [ann, ben]) expect([(await write(author)).tunnelled, agree()]).toEqual([1, true]);
});

it("the tunnel steps in for a relay that withholds writes, and rests again later", async () => {
  const { ann, faults, pass, write, agree } = await setUp();
  faults.withholds = true;
  await write(ann);
  expect(agree()).toBe(false);
  await pass(3);
  expect(agree()).toBe(true);
  expect([(await write(ann)).tunnelled, agree()]).toEqual([1, true]);
  faults.withholds = false;
  await pass(REPAIR_TICKS);
  for (let at = 0; at < REPAIR_TICKS; at++) await write(ann).then(() => pass(1));
  expect([(await write(ann)).tunnelled, agree()]).toEqual([0, true]);
});

it("the tunnel steps in for a relay that passes on old writes slowly", async () => {
  const { ann, ben, faults, pass, write, agree } = await setUp();
  faults.withholds = true;
  const heldCount = logOf(ann.store).length;
  for (let at = 0; at < 20; at++) await write(ann);
  for (const late of logOf(ann.store).slice(heldCount, heldCount + BUSY_WAIT_TICKS + 2)) {
    await ben.store.ingest([late]);
    await pass(1);
  }
  expect(agree()).toBe(true);
});

it("one withheld write brings all tunnels through that relay back", async () => {
  const { ann, ben, others, faults, pass, write } = await setUp({ otherCount: REPAIRS_MAX + 1 });
  const members = [ann, ben, ...others];
  faults.withholds = true;
  await write(ann);
  await pass(5);
  for (const author of [...members, ...members]) {
    await write(author);
    expect(new Set(members.map(({ store }) => setOf(store))).size).toBe(1);
    await pass(1);
  }
});

it("a relay that is restored from an older backup catches up, and replaces the tunnel again", async () => {
  const { team, ann, ben, relay, restore, faults, pass, write, agree } = await setUp();
  await write(ann);
  const backup = await team.copy(relay.store, 2);
  for (const author of [ann, ben]) await write(author);
  await pass(2);
  // The relay confirms this write, and loses it before Ben has it.
  faults.withholds = true;
  await write(ann);
  await pass(1);
  expect(agree()).toBe(false);
  await restore(backup);
  faults.withholds = false;
  await pass(3);
  expect([setOf(backup), agree()]).toEqual([setOf(ann.store), true]);
  for (const author of [ann, ben])
    expect([await write(author), agree()]).toEqual([{ tunnelled: 0, stored: 2 }, true]);
});

it("the tunnel is in use for as long as the relay is full", async () => {
  const { ann, ben, faults, pass, write, agree } = await setUp();
  faults.isFull = true;
  await write(ann);
  await pass(2);
  expect(agree()).toBe(true);
  for (let at = 0; at < 2 * REPAIR_TICKS; at++) {
    expect([await write(at % 2 === 0 ? ann : ben), agree()]).toEqual([{ tunnelled: 1, stored: 0 }, true]);
    await pass(1);
  }
  faults.isFull = false;
  await write(ann);
  await pass(3);
  expect([(await write(ann)).tunnelled, agree()]).toEqual([0, true]);
});

it("both directions return to the tunnel when one end loses its session with the relay", async () => {
  const { ann, ben, links, pass, write, agree } = await setUp();
  await links[0]!.end();
  await pass(2);
  for (const author of [ann, ben]) expect([(await write(author)).tunnelled, agree()]).toEqual([1, true]);
});

it.each(["before", "after"])("a wait that begins %s a write does not depend on the relay", async (when) => {
  const { clock, ann, ben, tunnel, faults, pass, write } = await setUp();
  faults.isFull = true;
  if (when === "before") ann.receipts.hurry();
  await write(ann);
  for (let round = 0; round < 3; round++) {
    if (when === "after") ann.receipts.hurry();
    await pass(0);
    clock.advance(0);
  }
  await pass(0);
  const { own, others } = ann.receipts.book;
  expect(seqIn(others.get(bytesKey(ben.store.author))!, own!.member)).toBe(seqIn(own!, own!.member));
  expect(tunnel.wire.count("batch")).toBe(1);
});

it("a wait uses the tunnel although the relay has confirmed the write", async () => {
  const { ann, relay, faults, pass, write, agree } = await setUp();
  faults.withholds = true;
  await write(ann);
  for (const { receipts } of [ann, relay]) receipts.announce();
  await pass(0);
  ann.receipts.hurry();
  await pass(0);
  expect(agree()).toBe(true);
});

it("a wait sends nothing twice through a tunnel that is in use", async () => {
  const { ann, tunnel, pass, write } = await setUp({ benIgnoresRoute: true });
  await write(ann);
  ann.receipts.hurry();
  await pass(0);
  expect(tunnel.wire.count("batch", 0)).toBe(1);
});

it("a sync on request does not wait for the relay", async () => {
  const { ann, tunnel, faults, write } = await setUp();
  faults.withholds = true;
  await write(ann);
  expect(await tunnel.sides[0].session.syncNow()).toMatchObject({ same: true });
});

it("a look at the holdings costs no frame while receipts are on their way", async () => {
  const { ann, tunnel, pass, write } = await setUp();
  await write(ann);
  ann.receipts.book.renew();
  ann.receipts.poll();
  await pass(0);
  expect(tunnel.wire.count("receipts")).toBe(0);
});

it("presence still takes the tunnel", async () => {
  const { ann, ben, faults, pass } = await setUp();
  faults.withholds = true;
  ann.store.presence.set("cursor", Uint8Array.of(1));
  await pass(0);
  expect(ben.store.presence.all()).toHaveLength(1);
});
