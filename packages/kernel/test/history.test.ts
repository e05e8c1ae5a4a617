import { mapOf, type KvStoreClient } from "@lattice/kvstore";
import {
  decodeIntention,
  equalBytes,
  hlcFromMs,
  ID_BYTES,
  type Intention,
  type IntentionId,
} from "@lattice/model";
import { FakeClock, signerNamed } from "@lattice/testkit";
import { describe, expect, it } from "vitest";
import { idsOf } from "../../../test/harness/stores/picture.ts";
import { START_MS, World } from "../../../test/harness/stores/world.ts";
import type { Feed } from "../src/history/feed.ts";
import { missingAt, missingPositions } from "../src/history/missing.ts";
import { admit, type Store, syncStores, type Offered } from "../src/index.ts";

const HOUR_MS = 3_600_000;

/** Two members with equal copies. Ann's clock can be set, while the others keep the right time. */
async function pair() {
  const world = new World();
  const clock = new FakeClock();
  const ann = await world.store({ clock, othersNow: () => START_MS });
  const ben = await world.store({ signer: signerNamed("ben") });
  await admit(ann, ben.author);
  await syncStores(ann, ben);
  return { ann, ben, clock };
}

async function write(store: Store<KvStoreClient>) {
  await mapOf(store.methods).set("key", "value");
  return store.history.local.ownTip();
}

function idsIn(items: readonly Offered[]): string[] {
  return idsOf(items.map(({ body }) => decodeIntention(body) as Intention));
}

function takeAll(feed: Feed): Offered[] {
  const items: Offered[] = [];
  for (let taken = feed.take(); taken !== undefined; taken = feed.take())
    if (taken !== "drained") items.push(...taken);
  return items;
}

describe("a history", () => {
  it("shows an unsent write only to its own node", async () => {
    const { ann, ben } = await pair();
    const tip = await write(ann);
    const { history } = ann;
    expect(history.fingerprint()).toEqual(ben.history.fingerprint());
    expect([history.tips(), history.tips(ann.author), history.durableTips()]).toEqual(
      Array(3).fill(ben.history.tips()),
    );
    expect([...history.batchesOf([tip.id])]).toEqual([]);
    expect([history.unsent.isEmpty, history.local.summary().count]).toEqual([false, 3]);
    expect(history.local.tips()).toEqual([tip]);
  });

  it("releases unsent writes that turn out to be elsewhere, or that are exported", async () => {
    const { ann } = await pair();
    const { history } = ann;
    const first = await write(ann);
    expect(history.noteHeldElsewhere(history.tips())).toBeUndefined();
    await history.noteHeldElsewhere([first]);
    expect(history.tips()).toEqual([first]);
    const second = await write(ann);
    const content = await history.local.export([first.id]);
    expect(history.tips()).toEqual([second]);
    await content.leaveOutBase(new AbortController().signal);
    const exported: Offered[] = [];
    for await (const items of content.batches()) exported.push(...items);
    expect(idsIn(exported)).toEqual(idsOf([second]));
  });

  it("lists its writes in both directions, and continues at a cursor", async () => {
    const { ann } = await pair();
    await write(ann);
    for (const reverse of [false, true]) {
      const list = (cursor: Uint8Array) => [...ann.history.local.list(cursor, { reverse })];
      const all = list(new Uint8Array(0));
      expect(all.map(({ ordinal }) => ordinal)).toEqual(reverse ? [3, 2, 1] : [1, 2, 3]);
      expect(list(all[1]!.cursor)).toEqual(all.slice(1));
      expect(() => list(Uint8Array.of(1))).toThrow("invalid cursor");
    }
  });

  it("tracks a write through its redating, which ends a walk in the order of ids", async () => {
    const { ann, clock } = await pair();
    clock.jump(HOUR_MS);
    const before = await write(ann);
    const { local, unsent } = ann.history;
    const tracked = local.track([before]);
    const walk = local.inIdOrder()[Symbol.iterator]();
    expect(walk.next().value).toHaveLength(3);
    await unsent.redate({ after: hlcFromMs(START_MS + 1), shift: hlcFromMs(HOUR_MS) });
    expect(ann.history.has(before.id)).toBe(false);
    expect(tracked()).toMatchObject([local.ownTip()]);
    expect(() => walk.next()).toThrow("redated");
  });
});

describe("a feed", () => {
  it("sends the backlog, then new writes, but never those of its peer", async () => {
    const { ann, ben } = await pair();
    const early = await write(ann);
    const fromBen = await write(ben);
    const toBen = ann.history.feed(() => {});
    const toAnn = ben.history.feed(() => {});
    await toBen.catchUp(ben.history.tips());
    await toAnn.catchUp(ann.history.tips());
    await toBen.ingest(takeAll(toAnn)).durable;
    const late = await write(ann);
    expect(ann.history.has(fromBen.id)).toBe(true);
    expect(idsIn(toBen.take() as Offered[])).toEqual(idsOf([early]));
    expect(toBen.take()).toBe("drained");
    expect(idsIn(takeAll(toBen))).toEqual(idsOf([late]));
  });

  it("sends after a pause what its peer still lacks", async () => {
    const { ann, ben } = await pair();
    const feed = ann.history.feed(() => {});
    await feed.greet().follow();
    feed.pause();
    await write(ann);
    await syncStores(ann, ben);
    const lacked = await write(ann);
    expect(feed.take()).toBeUndefined();
    feed.resume(ben.history.tips());
    expect(idsIn(takeAll(feed))).toEqual(idsOf([lacked]));
  });

  it("makes new writes count as sent only from its start to its end", async () => {
    const { ann } = await pair();
    const feed = ann.history.feed(() => {});
    const isSent = async () => (await write(ann)) && ann.history.unsent.isEmpty;
    expect(await isSent()).toBe(false);
    await feed.catchUp();
    expect(await isSent()).toBe(true);
    feed.close();
    feed.close();
    await feed.catchUp();
    expect(await isSent()).toBe(false);
    await ann.history.feed(() => {}).catchUp();
    expect(await isSent()).toBe(true);
  });
});

describe("the writes that a peer lacks", () => {
  it("are found exactly, whether or not they are the end of the log", async () => {
    const { ann, ben } = await pair();
    for (const store of [ann, ben, ben, ann, ben]) {
      await write(store);
      await syncStores(ann, ben);
    }
    const { log } = ann;
    const records = [...log.records({ from: 2 })];
    for (let ofAnn = 1; ofAnn <= 6; ofAnn++)
      for (let ofBen = 1; ofBen <= 5; ofBen++)
        for (const until of [log.head.wseq, log.head.wseq - 2]) {
          const missing = [
            { author: ann.author, fromSeq: ofAnn },
            { author: ben.author, fromSeq: ofBen },
          ];
          const expected = records
            .filter(
              ({ intention: { author, seq } }) => seq >= (equalBytes(author, ann.author) ? ofAnn : ofBen),
            )
            .map(({ wseq }) => wseq);
          expect([...missingPositions(log, missing, until)]).toEqual(
            expected.filter((wseq) => wseq <= until),
          );
        }
  });

  it("are found in linear time if a fork has many branches", () => {
    let reads = 0;
    const author = signerNamed("ann").publicKey;
    const branches = Array.from({ length: 4000 }, (_, at) => ({
      author,
      seq: 1,
      get id() {
        reads += 1;
        return new Uint8Array(ID_BYTES).with(0, at >> 8).with(1, at) as IntentionId;
      },
    }));
    expect(missingAt(branches.toReversed(), { tips: () => branches, holds: () => true })).toEqual([]);
    expect(reads).toBeLessThan(5 * branches.length);
  });
});
