import type { Store } from "@lattice/kernel";
import { bytesKey, sha256, u64be, type IntentionId } from "@lattice/model";
import { describe, expect, it } from "vitest";
import { connect, usual, type Talk } from "../../../test/harness/stores/sessions.ts";
import { put, signerOf, Team } from "../../../test/harness/stores/team.ts";
import { atRest } from "../../../test/harness/stores/wire.ts";
import { ReceiptExchange, type Frame, type Receipt } from "../src/index.ts";
import { RECEIPT_BRANCHES_MAX, RECEIPT_DELAY_MS } from "../src/limits.ts";
import { equalTips, signReceipt, type Statement } from "../src/receipts/receipt.ts";
import { FakePeer } from "./fake-peer.ts";
import type { SessionOptions } from "../src/session.ts";

interface Member {
  readonly store: Store;
  readonly receipts: ReceiptExchange;
  readonly extend: SessionOptions["extend"];
}

async function memberOf(
  team: Team,
  index: number,
  options: { saved?: Receipt[]; disk?: () => Promise<void> } = {},
): Promise<Member> {
  const store = await team.member(index, options);
  const receipts = new ReceiptExchange({
    store,
    signer: signerOf(index),
    clock: team.clock,
    saved: options.saved ?? [],
    members: () => team.signers.toSpliced(index, 1).map(({ publicKey }) => publicKey),
    onReceipt: () => undefined,
  });
  return { store, receipts, extend: (session) => [...usual(session), receipts.extend(session)] };
}

function link(team: Team, a: Member, b: Member): Talk {
  return connect(a.store, b.store, team.clock, [a, b]);
}

/** Lets the delay of receipts pass a few times. */
async function settle(
  team: Team,
  talks: readonly Pick<Talk, "wire">[],
  stepMs = RECEIPT_DELAY_MS,
): Promise<void> {
  for (let round = 0; round < 8; round++) {
    for (const { wire } of talks) await atRest(wire);
    team.clock.advance(stepMs);
  }
}

function receiptAt({ receipts }: Member, index: number): Receipt | undefined {
  return receipts.book.others.get(bytesKey(signerOf(index).publicKey));
}

function signed(index: number, store: Store, fields: Partial<Statement> = {}): Receipt {
  const statement = { copy: store.instance, serial: 1, timeMs: 1, tips: store.log.tips(), ...fields };
  return signReceipt(signerOf(index), store.genesisHash, statement);
}

function frameOf(...receipts: Receipt[]): Frame {
  return { oneofKind: "receipts", receipts: { receipts, wanted: [], hurryHops: 0 } };
}

async function withFakePeer(
  hello: { receipts?: boolean } = { receipts: true },
): Promise<{ team: Team; ann: Member; peer: FakePeer }> {
  const team = new Team(3);
  const ann = await memberOf(team, 0);
  const peer = new FakePeer(ann.store, team.clock, signerOf(1).publicKey, ann);
  await peer.hello(hello);
  await settle(team, [peer]);
  return { team, ann, peer };
}

describe("receipts", () => {
  it("cost one frame for many writes, and none while nothing changes", async () => {
    const { team, ann, peer } = await withFakePeer();
    const before = peer.count("receipts");
    for (let n = 0; n < 20; n++) await put(ann.store, "k", String(n));
    await settle(team, [peer], 60_000);
    expect(peer.count("receipts")).toBe(before + 1);
  });

  it("are not sent to a peer that does not announce them", async () => {
    const { team, ann, peer } = await withFakePeer({});
    ann.receipts.hurry();
    await put(ann.store, "k", "v");
    await settle(team, [peer]);
    expect([peer.count("batch"), peer.count("receipts")]).toEqual([1, 0]);
  });

  it("leave out writes that wait for the disk", async () => {
    let flushed = Promise.resolve();
    const { store, receipts } = await memberOf(new Team(2), 1, { disk: () => flushed });
    store.replica.withheld.countSession(1);
    await store.history.unsent.release();
    for (const key of ["first", "second"]) {
      const before = store.log.tips();
      const disk = Promise.withResolvers<void>();
      flushed = disk.promise;
      const writing = [put(store, key, "1"), put(store, key, "2")];
      receipts.book.renew();
      expect(store.log.head.wseq).toBe(store.durableWseq + 2);
      expect(equalTips(receipts.book.own!.tips, before)).toBe(true);
      disk.resolve();
      await Promise.all(writing);
    }
  });

  it("travel through other members, without delay if somebody waits", async () => {
    const team = new Team(3);
    const [ann, bob, cat] = await Promise.all([memberOf(team, 0), memberOf(team, 1), memberOf(team, 2)]);
    const talks = [link(team, ann, bob), link(team, bob, cat)];
    const isConfirmed = (): boolean => equalTips(receiptAt(ann, 2)!.tips, ann.store.log.tips());
    await settle(team, talks);
    expect(isConfirmed()).toBe(true);
    await put(ann.store, "k", "v");
    await settle(team, talks, 0);
    expect(isConfirmed()).toBe(false);
    ann.receipts.hurry();
    await settle(team, talks, 0);
    expect(isConfirmed()).toBe(true);
  });

  it("of a lost log are replaced everywhere, even if they have a higher number", async () => {
    const team = new Team(3);
    const lost = await team.member(2);
    await put(lost, "k", "v");
    const saved = [signed(2, lost, { serial: 2 ** 50 })];
    const [ann, bob, restored] = await Promise.all([
      memberOf(team, 0, { saved }),
      memberOf(team, 1),
      memberOf(team, 2),
    ]);
    await settle(team, [link(team, ann, bob), link(team, bob, restored)]);
    for (const member of [ann, bob])
      expect(equalTips(receiptAt(member, 2)!.tips, restored.store.log.tips())).toBe(true);
  });

  it("of strangers, and replayed ones, are ignored", async () => {
    const { ann, peer } = await withFakePeer();
    await peer.say(frameOf(signed(9, ann.store), signed(2, ann.store, { serial: 5 }), signed(2, ann.store)));
    await peer.rest();
    expect([...ann.receipts.book.others.values()].map(({ serial }) => serial)).toEqual([5]);
  });

  it("with an invalid signature are not passed on", async () => {
    const { team, ann, peer } = await withFakePeer();
    await peer.say(frameOf({ ...signed(1, ann.store), signature: new Uint8Array(64) }));
    const cat = await memberOf(team, 2);
    const talk = link(team, ann, cat);
    await settle(team, [peer, talk]);
    expect([receiptAt(ann, 1), receiptAt(cat, 1), talk.sides[1].session.isClosed]).toEqual([
      undefined,
      undefined,
      false,
    ]);
  });

  it.each<[string, (store: Store) => Receipt]>([
    ["are forged", (store) => ({ ...signed(2, store), signature: signed(1, store).signature })],
    ["are for another store", (store) => signReceipt(signerOf(2), sha256(u64be(1)), signed(2, store))],
    ["are garbage", (store) => ({ ...signed(1, store), body: Uint8Array.of(255) })],
    ["have a huge number", (store) => signed(1, store, { serial: 2 ** 60 })],
    [
      "name too many tips",
      (store) => {
        const tips = Array.from({ length: RECEIPT_BRANCHES_MAX + 1 }, (_, seq) => ({
          author: store.author,
          seq,
          id: new Uint8Array(40).fill(seq) as IntentionId,
        }));
        return signed(1, store, { tips });
      },
    ],
  ])("end the session if they %s", async (_, make) => {
    const { ann, peer } = await withFakePeer();
    await peer.say(frameOf(make(ann.store)));
    expect((await peer.ended).kind).toBe("fault");
    expect(ann.receipts.book.others.size).toBe(0);
  });
});
