import type { Offered, Store } from "@lattice/kernel";
import {
  BATCH_BYTES_MAX,
  ID_BYTES,
  LatticeError,
  SET_SUM_BYTES,
  utf8,
  type IntentionId,
} from "@lattice/model";
import { sync } from "@lattice/proto";
import type { MemoryStorage } from "@lattice/storage";
import fc from "fast-check";
import { fuzzRuns, MemoryNetwork, signerNamed } from "@lattice/testkit";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { codeOf } from "../../../test/harness/code-of.ts";
import { setOf, stateOf } from "../../../test/harness/stores/picture.ts";
import { connect } from "../../../test/harness/stores/sessions.ts";
import { put, signerOf, Team, type Crafted } from "../../../test/harness/stores/team.ts";
import { atRest, Wire } from "../../../test/harness/stores/wire.ts";
import { memoryLog } from "../../../test/harness/stores/world.ts";
import {
  acceptSession,
  JOIN_PROTOCOL,
  PresenceExtension,
  PushTree,
  serveJoin,
  SYNC_PROTOCOL,
} from "../src/index.ts";
import { decodeFrame, encodeFrame, toBatchFrame, type Frame } from "../src/frames.ts";
import { CONTROL_COUNT_MAX, FRONTIER_COUNT_MAX, RECONCILE_ROUNDS_MAX } from "../src/limits.ts";
import { Initiator } from "../src/negentropy/index.ts";
import { SortedItems } from "./negentropy/sorted-items.ts";
import { Outbox } from "../src/outbox.ts";
import { FakePeer, helloOf } from "./fake-peer.ts";

const unhandled: unknown[] = [];
const note = (reason: unknown) => void unhandled.push(reason);
let team: Team;
let store: Store;

beforeAll(async () => {
  process.on("unhandledRejection", note);
  team = new Team(3);
});
afterAll(() => {
  process.off("unhandledRejection", note);
  expect(unhandled).toEqual([]);
});
beforeEach(async () => {
  store = await team.member(0);
});

function peer(): FakePeer {
  return new FakePeer(store, team.clock, team.signers[1]!.publicKey);
}

/** Brings the session live, then sends `frames`. */
async function afterLive(...frames: readonly Frame[]): Promise<FakePeer> {
  const fake = peer();
  await fake.live();
  await fake.say(...frames);
  await fake.rest();
  return fake;
}

async function expectFault(fake: FakePeer): Promise<void> {
  await fake.rest();
  expect((await fake.ended).kind).toBe("fault");
}

async function expectAlive(fake: FakePeer): Promise<void> {
  await fake.rest();
  await fake.say({ oneofKind: "digestRequest", digestRequest: {} });
  await fake.rest();
  expect(fake.count("digest")).toBeGreaterThan(0);
  fake.session.close();
  expect((await fake.ended).kind).toBe("closed");
}

const frontier = (tips: sync.Tip[], last = true): Frame => ({
  oneofKind: "frontier",
  frontier: { tips, last },
});
const batch = (...items: readonly Offered[]): Frame => toBatchFrame(items);
const reconcile = (message: Uint8Array, reply = false): Frame => ({
  oneofKind: "reconcile",
  reconcile: { message, reply },
});
const drained: Frame = { oneofKind: "drained", drained: {} };

describe("a peer that breaks the protocol", () => {
  const cases: Record<string, (fake: FakePeer) => Promise<void>> = {
    "malformed bytes": (fake) => fake.sayBytes(Uint8Array.of(255, 255, 255)),
    "an empty message": (fake) => fake.sayBytes(sync.Frame.toBinary({ frame: { oneofKind: undefined } })),
    "a batch before the hello": (fake) => fake.say(batch(team.craft({ signer: team.signers[1]! }))),
    "a request before the hello": (fake) => fake.say({ oneofKind: "digestRequest", digestRequest: {} }),
    "a second hello": async (fake) => {
      await fake.hello();
      await fake.hello();
    },
    "a hello for another store": (fake) => fake.hello({ genesisHash: new Uint8Array(32).fill(1) }),
    "another version": (fake) => fake.hello({ version: 2 }),
    "a fingerprint of the wrong size": (fake) => fake.hello({ fingerprint: new Uint8Array(39) }),
    "a second frontier": async (fake) => {
      await fake.live();
      await fake.say(frontier([]));
    },
    "a frontier although the sets are equal": async (fake) => {
      await fake.hello();
      await fake.say(frontier([]));
    },
    "drained before the frontier": async (fake) => {
      await fake.hello({ fingerprint: new Uint8Array(SET_SUM_BYTES) });
      await fake.say(drained);
    },
    "a second drained": async (fake) => {
      await fake.live();
      await fake.say(drained);
    },
    "an invalid tip": async (fake) => {
      await fake.hello({ fingerprint: new Uint8Array(SET_SUM_BYTES) });
      await fake.say(frontier([{ author: new Uint8Array(31), seq: 1, id: new Uint8Array(ID_BYTES) }]));
    },
    "more signatures than bodies": async (fake) => {
      await fake.live();
      await fake.say({ oneofKind: "batch", batch: { bodies: [], signatures: [new Uint8Array(64)] } });
    },
    "a malformed reconciliation message": async (fake) => {
      await fake.live();
      await fake.say(reconcile(Uint8Array.of(0x61, 1)));
    },
    "too many ids to fetch": async (fake) => {
      await fake.live();
      await fake.say({
        oneofKind: "fetch",
        fetch: { ids: Array.from({ length: 4097 }, () => new Uint8Array(ID_BYTES)) },
      });
    },
    "too many addresses": async (fake) => {
      await fake.live();
      const peers = Array.from({ length: 65 }, () => ({ peer: new Uint8Array(32), addresses: [] }));
      await fake.say({ oneofKind: "addresses", addresses: { peers } });
    },
    "an address that is too long": async (fake) => {
      await fake.live();
      const peers = [{ peer: new Uint8Array(32), addresses: ["x".repeat(1025)] }];
      await fake.say({ oneofKind: "addresses", addresses: { peers } });
    },
  };
  for (const [how, act] of Object.entries(cases)) {
    it(`(${how}) loses only its session`, async () => {
      const before = stateOf(store);
      const fake = peer();
      await act(fake);
      await expectFault(fake);
      expect(stateOf(store)).toBe(before);
      expect(await codeOf(put(store, "k", "v"))).toBe("none");
    });
  }

  it("(random bytes in any phase) harms neither the store nor the process", async () => {
    const phase = fc.constantFrom("before", "hello", "live");
    const bytes = fc.oneof(fc.uint8Array({ maxLength: 200 }), anyFrame());
    await fc.assert(
      fc.asyncProperty(phase, fc.array(bytes, { maxLength: 12 }), async (when, said) => {
        const before = setOf(store);
        const fake = peer();
        if (when === "hello") await fake.hello({ fingerprint: new Uint8Array(SET_SUM_BYTES) });
        if (when === "live") await fake.live();
        for (const frame of said) await fake.sayBytes(frame);
        await fake.rest();
        fake.session.close();
        expect(["fault", "closed", "refused"]).toContain((await fake.ended).kind);
        expect(setOf(store)).toBe(before);
      }),
      fuzzRuns(80),
    );
  });

  it("(a very long refusal) is quoted briefly", async () => {
    const fake = peer();
    await fake.say({
      oneofKind: "refused",
      refused: { code: "permission-denied", message: "no ".repeat(10_000), level: 4 },
    });
    const end = await fake.ended;
    expect(end.kind).toBe("refused");
    expect(end.kind === "refused" && end.message.length).toBeLessThan(1000);
  });

  it("(no frames at all) is disconnected after a timeout, and no timer is left", async () => {
    const timers = team.clock.timerCount;
    const fake = peer();
    await fake.rest();
    team.clock.advance(9_000);
    await fake.rest();
    expect(fake.wire.ends[0].isBroken).toBe(false);
    team.clock.advance(2_000);
    expect((await fake.ended).kind).toBe("closed");
    expect(team.clock.timerCount).toBe(timers);
  });
});

describe("a peer that sends unwanted intentions", () => {
  const invalid: Record<string, (at: number) => Crafted | Offered> = {
    "forged signatures": (at) =>
      team.craft({ signer: team.signers[1]!, key: `${at}`, signature: new Uint8Array(64).fill(9) }),
    "intentions of another store": (at) => ({ ...otherStores(at) }),
    "malformed bytes": () => ({ body: new Uint8Array(300), signature: new Uint8Array(64) }),
    "no signatures": (at) => team.craft({ signer: team.signers[1]!, key: `${at}`, signature: "none" }),
  };
  for (const [what, make] of Object.entries(invalid)) {
    it(`(${what}) is disconnected after too many of them`, async () => {
      const before = setOf(store);
      const fake = await afterLive();
      for (let at = 0; at < 40; at++) await fake.say(batch(make(at)));
      await fake.rest();
      expect(fake.wire.ends[0].isBroken).toBe(false);
      for (let at = 40; at < 80; at++) await fake.say(batch(make(at)));
      await expectFault(fake);
      const rejected = [...store.rejectedByReason.values()].reduce((sum, count) => sum + count, 0);
      expect(rejected).toBe(65);
      expect(setOf(store)).toBe(before);
    });
  }

  function otherStores(at: number): Offered {
    const own = team.craft({ signer: team.signers[1]!, key: `${at}` });
    const body = new Uint8Array(own.body);
    body[3]! ^= 1;
    return { body, signature: own.signature };
  }

  it("(an invalid one among valid ones) loses only the invalid one", async () => {
    const good = team.craft({ signer: team.signers[1]!, key: "good" });
    const fake = await afterLive(batch({ body: new Uint8Array(300), signature: new Uint8Array(64) }, good));
    expect(store.log.has(good.id)).toBe(true);
    await expectAlive(fake);
  });

  it("(the same valid one repeatedly) keeps its session", async () => {
    const good = team.craft({ signer: team.signers[1]! });
    const fake = await afterLive(...Array.from({ length: 300 }, () => batch(good)));
    expect(fake.session.received).toBe(1);
    expect(fake.count("batch")).toBe(0);
    await expectAlive(fake);
  });

  it("(a batch over the size limit) has the same effect as with smaller batches", async () => {
    const value = new Uint8Array(BATCH_BYTES_MAX - 400);
    const large = [1, 2, 3].map((at) => team.craft({ signer: team.signers[1]!, key: `${at}`, value }));
    const other = await team.member(2);
    const link = connect(store, other, team.clock);
    const fake = await afterLive(batch(...large));
    await atRest(link.wire);
    // The three intentions form a fork, so the one batch is passed on as three.
    expect(setOf(other)).toBe(setOf(store));
    await link.end();
    await expectAlive(fake);
  });

  it("(one of a non-member) causes no request for its parent", async () => {
    const stranger = signerNamed("stranger");
    const parent = team.craft({ signer: stranger });
    const fake = await afterLive(batch(team.craft({ signer: stranger, prev: parent })));
    expect(fake.count("fetch")).toBe(0);
    expect(store.replica.floating.count).toBe(1);
    await expectAlive(fake);
  });
});

describe("a peer that sends requests but does not read", () => {
  const floods: Record<string, Frame> = {
    digests: { oneofKind: "digestRequest", digestRequest: {} },
    reconciliations: reconcile(new Initiator(new SortedItems([]), { frameBytesMax: 4096 }).start()),
  };
  for (const [what, frame] of Object.entries(floods)) {
    it(`(${what}) is disconnected`, async () => {
      const fake = await afterLive();
      fake.stopReading();
      for (let at = 0; at < CONTROL_COUNT_MAX + 200; at++) await fake.say(frame);
      await expectFault(fake);
    });
  }

  it("(fingerprints) gets one answer to all of them", async () => {
    const fake = await afterLive();
    fake.stopReading();
    const question: Frame = {
      oneofKind: "fingerprint",
      fingerprint: { fingerprint: new Uint8Array(SET_SUM_BYTES), reply: true },
    };
    for (let at = 0; at < 3000; at++) await fake.say(question);
    const before = fake.count("fingerprint");
    fake.readOn();
    await fake.rest();
    expect(fake.count("fingerprint") - before).toBeLessThan(100);
    await expectAlive(fake);
  });

  it("(unknown ids) gets no answer", async () => {
    const outbox = new Outbox(store.history);
    for (let at = 0; at < 100; at++) outbox.serve([]);
    expect(outbox.isIdle).toBe(true);
    const fake = await afterLive();
    const ids = Array.from({ length: 4096 }, (_, at) => new Uint8Array(ID_BYTES).fill(at));
    for (let at = 0; at < 100; at++) await fake.say({ oneofKind: "fetch", fetch: { ids } });
    await fake.rest();
    expect(fake.count("batch")).toBe(0);
    await expectAlive(fake);
  });

  it("(many known ids) is served step by step", async () => {
    // Branches of one fork, so that each has its own signature.
    const value = new Uint8Array(1024);
    const crafted = Array.from({ length: 3000 }, (_, at) =>
      team.craft({ signer: team.signers[1]!, key: `${at}`, value }),
    );
    await store.ingest(crafted);
    const outbox = new Outbox(store.history);
    const reads = countReads(store);
    outbox.serve(crafted.map(({ id }) => id));
    expect(await outbox.next()).toHaveProperty("oneofKind", "batch");
    // A batch of about a thousand, and one step of lookahead.
    expect(reads.count).toBeLessThan(2500);
    reads.stop();
    while (outbox.sentCount < 3000) expect(await outbox.next()).toHaveProperty("oneofKind", "batch");
  });
});

describe("a frontier", () => {
  it("with too many tips ends the session", async () => {
    const fake = peer();
    await fake.hello({ fingerprint: new Uint8Array(SET_SUM_BYTES) });
    const authors = Array.from({ length: 5 }, (_, at) => signerOf(at).publicKey);
    const tips = Array.from({ length: 8192 }, (_, at) => ({
      author: authors[at % 5]!,
      seq: at,
      id: idOf(at),
    }));
    for (let part = 0; part * 8192 <= FRONTIER_COUNT_MAX; part++) await fake.say(frontier(tips, false));
    await expectFault(fake);
  });

  it("with one tip a hundred thousand times does no harm", async () => {
    const fake = peer();
    await fake.hello({ fingerprint: new Uint8Array(SET_SUM_BYTES) });
    const [tip] = store.log.tips();
    const tips = Array.from({ length: 8192 }, () => tip!);
    for (let part = 1; part <= FRONTIER_COUNT_MAX / 8192; part++) await fake.say(frontier(tips, part === 16));
    await expectAlive(fake);
  });

  it("with very many branches of a fork does not prevent two nodes from syncing", async () => {
    const many = await team.member(0);
    const other = await team.member(1);
    const tips = many.log.tips();
    const first = tips[0]!;
    const branches = Array.from({ length: FRONTIER_COUNT_MAX + 1 }, (_, at) => ({
      ...first,
      seq: 1,
      id: idOf(at),
    }));
    many.log.tips = () => [...branches, ...tips];
    await put(many, "k", "v");
    await put(other, "k", "w");
    const link = connect(many, other, team.clock);
    await atRest(link.wire);
    expect(setOf(many)).toBe(setOf(other));
    expect(link.wire.ends[0].isBroken).toBe(false);
    await link.end();
  });

  it("that falsely claims more of this node's chain stops its writes until the peer has drained", async () => {
    const fake = peer();
    await fake.hello({ fingerprint: new Uint8Array(SET_SUM_BYTES) });
    await fake.say(frontier([{ author: store.replica.self, seq: 1_000_000, id: idOf(1) }]));
    await fake.rest();
    expect(await codeOf(put(store, "k", "v"))).toBe("unavailable");
    await fake.say(drained);
    await fake.rest();
    expect(await codeOf(put(store, "k", "v"))).toBe("none");
    await expectAlive(fake);
  });

  it("that falsely claims more of this node's chain stops its writes until the peer disconnects", async () => {
    const fake = peer();
    await fake.hello({ fingerprint: new Uint8Array(SET_SUM_BYTES) });
    await fake.say(frontier([{ author: store.replica.self, seq: 1_000_000, id: idOf(1) }]));
    await fake.rest();
    expect(await codeOf(put(store, "k", "v"))).toBe("unavailable");
    fake.wire.break();
    await fake.ended;
    expect(await codeOf(put(store, "k", "v"))).toBe("none");
  });

  it.each<[string, (log: MemoryStorage) => unknown]>([
    ["closed", () => store.close()],
    ["damaged", (log) => log.fail(new LatticeError("corrupt", "a page is damaged"))],
  ])(
    "that claims more of this node's chain throws in no timer and at no end if the log is %s",
    async (_, spoil) => {
      const log = memoryLog(team);
      store = await team.member(0, { log });
      const fake = peer();
      await fake.hello({ fingerprint: new Uint8Array(SET_SUM_BYTES) });
      await fake.say(frontier([{ author: store.replica.self, seq: 1_000_000, id: idOf(1) }]));
      await fake.rest();
      await spoil(log);
      team.clock.advance(30_000);
      fake.session.close();
      expect((await fake.ended).kind).toBe("closed");
    },
  );

  it("that falsely claims more of this node's chain stops its writes for a limited time", async () => {
    const fake = peer();
    await fake.hello({ fingerprint: new Uint8Array(SET_SUM_BYTES) });
    await fake.say(frontier([{ author: store.replica.self, seq: 1_000_000, id: idOf(1) }]));
    await fake.rest();
    expect(await codeOf(put(store, "k", "v"))).toBe("unavailable");
    team.clock.advance(30_000);
    expect(await codeOf(put(store, "k", "v"))).toBe("none");
  });

  it("that repeats a false claim in every session is ignored in the end", async () => {
    const lie = frontier([{ author: store.replica.self, seq: 1_000_000, id: idOf(1) }]);
    const codes: string[] = [];
    for (let session = 0; session < 20; session++) {
      const fake = peer();
      await fake.hello({ fingerprint: new Uint8Array(SET_SUM_BYTES) });
      await fake.say(lie);
      await fake.rest();
      team.clock.advance(29_000);
      codes.push(await codeOf(put(store, "k", "v")));
      fake.wire.break();
      await fake.ended;
    }
    expect(codes.slice(0, 5)).toEqual(Array.from({ length: 5 }, () => "unavailable"));
    expect(codes.slice(-5)).toEqual(Array.from({ length: 5 }, () => "none"));
  });

  it("that makes a false claim is ignored in the end, even if the peer sends other intentions", async () => {
    const fake = peer();
    await fake.hello({ fingerprint: new Uint8Array(SET_SUM_BYTES) });
    await fake.say(frontier([{ author: store.replica.self, seq: 1_000_000, id: idOf(1) }]));
    await fake.rest();
    const codes: string[] = [];
    for (let at = 0; at < 20; at++) {
      team.clock.advance(25_000);
      await fake.say(batch(team.craft({ signer: team.signers[1]!, key: `${at}` })));
      await fake.rest();
      codes.push(await codeOf(put(store, "k", "v")));
    }
    expect(codes[0]).toBe("unavailable");
    expect(codes.at(-1)).toBe("none");
    await expectAlive(fake);
  });

  it("with both branches of this node's own fork makes it wait for the longer one", async () => {
    const fake = peer();
    await fake.hello({ fingerprint: new Uint8Array(SET_SUM_BYTES) });
    const own = store.replica.self;
    await fake.say(
      frontier([
        { author: own, seq: 1000, id: idOf(1) },
        { author: own, seq: store.replica.ownChain.tip().seq, id: idOf(2) },
      ]),
    );
    await fake.rest();
    expect(await codeOf(put(store, "k", "v"))).toBe("unavailable");
    await fake.say(drained);
    await expectAlive(fake);
  });
});

describe("a peer that lies about its set", () => {
  const lie = new Uint8Array(SET_SUM_BYTES).fill(3);

  it("causes one reconciliation per comparison", async () => {
    const fake = peer();
    fake.answer = (frame) => {
      if (frame.oneofKind === "fingerprint" && frame.fingerprint.reply) {
        return { oneofKind: "fingerprint", fingerprint: { fingerprint: lie, reply: false } };
      }
      // Claims that nothing is missing.
      if (frame.oneofKind === "reconcile" && !frame.reconcile.reply)
        return reconcile(Uint8Array.of(0x61), true);
      if (frame.oneofKind === "reconciled") return { oneofKind: "reconciled", reconciled: {} };
      return undefined;
    };
    await fake.live();
    for (let interval = 0; interval < 5; interval++) {
      const before = fake.heard.length;
      team.clock.advance(30_000);
      await fake.rest();
      expect(fake.heard.length - before).toBeLessThan(10);
    }
    const asked = fake.session.syncNow();
    await fake.rest();
    expect((await asked).same).toBe(false);
    await expectAlive(fake);
  });

  it("and answers a reconciliation endlessly gets no more questions after some rounds", async () => {
    const everything = new Initiator(hugeItems, { frameBytesMax: 4096 }).start();
    const fake = peer();
    fake.answer = (frame) => {
      if (frame.oneofKind === "fingerprint" && frame.fingerprint.reply) {
        return { oneofKind: "fingerprint", fingerprint: { fingerprint: lie, reply: false } };
      }
      if (frame.oneofKind === "reconcile" && !frame.reconcile.reply) {
        // Claims that everything differs, whatever the question.
        return reconcile(everything, true);
      }
      if (frame.oneofKind === "reconciled") return { oneofKind: "reconciled", reconciled: {} };
      return undefined;
    };
    await fake.live();
    expect(fake.count("reconcile")).toBeGreaterThanOrEqual(RECONCILE_ROUNDS_MAX);
    expect(fake.heard.length).toBeLessThan(20 * RECONCILE_ROUNDS_MAX);
    const before = fake.heard.length;
    await fake.rest();
    expect(fake.heard.length).toBe(before);
    await expectAlive(fake);
  });

  it("and asks endlessly is disconnected", async () => {
    const fake = await afterLive();
    const question = new Initiator(hugeItems, { frameBytesMax: 4096 }).start();
    for (let round = 0; round <= RECONCILE_ROUNDS_MAX; round++) await fake.say(reconcile(question));
    await expectFault(fake);
  });

  it("and starts reconciliations without finishing them gets one answer each", async () => {
    const fake = await afterLive();
    const question = new Initiator(new SortedItems([]), { frameBytesMax: 4096 }).start();
    const before = fake.heard.length;
    for (let round = 0; round < 20; round++) await fake.say(reconcile(question));
    await fake.rest();
    expect(fake.heard.length - before).toBeLessThan(30);
    await expectAlive(fake);
  });

  const hugeItems = new SortedItems(Array.from({ length: 2000 }, (_, at) => idOf(at)));
});

describe("a non-member", () => {
  it("gets the same refusal whether or not the store exists", async () => {
    const answers: string[] = [];
    for (const genesisHash of [store.genesisHash, new Uint8Array(32)]) {
      const wire = new Wire(store.replica.self, signerNamed("stranger").publicKey);
      const accepted = acceptSession(wire.ends[0], { clock: team.clock, admit: () => false });
      await wire.ends[1].send(encodeFrame(helloOf(store, { genesisHash })));
      await accepted;
      const heard: Frame[] = [];
      for await (const bytes of wire.ends[1].frames) heard.push(decodeFrame(bytes));
      expect(heard.map(({ oneofKind }) => oneofKind)).toEqual(["refused"]);
      answers.push(JSON.stringify(heard));
    }
    expect(answers[0]).toBe(answers[1]);
  });

  it.each([SYNC_PROTOCOL, JOIN_PROTOCOL])(
    "cannot make a node keep what it sends after a refusal on %s",
    async (protocol) => {
      const network = new MemoryNetwork();
      const { clock } = team;
      const [node, stranger] = [store.replica.self, signerNamed("stranger").publicKey].map((key) =>
        network.transport(key),
      );
      const grant = () => Promise.reject(new LatticeError("invite-invalid", "no such invite"));
      const served = Promise.withResolvers<AsyncIterable<Uint8Array>>();
      node!.handle(protocol, (channel) => {
        const serving =
          protocol === SYNC_PROTOCOL
            ? acceptSession(channel, { clock, admit: () => false })
            : serveJoin(channel, { clock, grant });
        void serving.then(() => served.resolve(channel.frames));
      });
      const channel = await stranger!.open(node!.self, protocol, { addresses: node!.addresses() });
      const request = sync.JoinRequest.toBinary(sync.JoinRequest.create({ version: 1 }));
      await channel.send(protocol === SYNC_PROTOCOL ? encodeFrame(helloOf(store)) : request);
      await channel.send(new Uint8Array(1_000));
      const answers: Uint8Array[] = [];
      for await (const answer of channel.frames) answers.push(answer);
      expect(answers).toHaveLength(1);
      expect(await served.promise).toMatchObject({ reader: "left", unreadBytes: 0 });
    },
  );

  it("gets no answer if it does not start with a hello", async () => {
    const timers = team.clock.timerCount;
    for (const first of [
      encodeFrame({ oneofKind: "digestRequest", digestRequest: {} }),
      utf8("GET / HTTP/1.1"),
      undefined,
    ]) {
      const wire = new Wire(store.replica.self, signerNamed("stranger").publicKey);
      const accepted = acceptSession(wire.ends[0], { clock: team.clock, admit: () => true });
      if (first !== undefined) await wire.ends[1].send(first);
      else team.clock.advance(11_000);
      await accepted;
      expect(wire.ends[0].isBroken).toBe(true);
      expect(wire.kinds.filter(([, from]) => from === 0)).toEqual([]);
    }
    expect(team.clock.timerCount).toBe(timers);
  });
});

describe("a full disk", () => {
  it("ends the session without blaming the peer, and the next session continues from there", async () => {
    let isFull = false;
    const full = await team.member(1, {
      disk: () => (isFull ? Promise.reject(fullError()) : Promise.resolve()),
    });
    await put(store, "k", "1");
    isFull = true;
    const first = connect(store, full, team.clock);
    const message = "this node cannot save what it receives: the disk is full";
    await expect(first.sides[1].session.syncNow()).rejects.toMatchObject({ code: "disk-full", message });
    await atRest(first.wire);
    const ends = await first.end();
    expect(ends.map(({ kind }) => kind)).toEqual(["closed", "closed"]);
    expect(ends[1]).toEqual({ kind: "closed", message, isDiskFull: true });
    expect(full.gate.find("disk-full")).toBeDefined();
    isFull = false;
    const second = connect(store, full, team.clock);
    await atRest(second.wire);
    await put(store, "k", "2");
    await put(full, "k", "3");
    await atRest(second.wire);
    expect(stateOf(full)).toBe(stateOf(store));
    expect((await second.end()).map(({ kind }) => kind)).toEqual(["closed", "closed"]);
  });
});

/** Frames of every kind, well-formed or almost. */
function anyFrame(): fc.Arbitrary<Uint8Array> {
  const bytes = (length: number) => fc.uint8Array({ minLength: length, maxLength: length });
  const id = bytes(ID_BYTES);
  const tip = fc.record({ author: bytes(32), seq: fc.nat(), id });
  const frame: fc.Arbitrary<Frame> = fc.oneof(
    fc.constant(helloOf(emptyHello)),
    fc
      .record({ tips: fc.array(tip, { maxLength: 3 }), last: fc.boolean() })
      .map((value): Frame => ({ oneofKind: "frontier", frontier: value })),
    fc.record({ body: fc.uint8Array(), signature: bytes(64) }).map((item) => batch(item)),
    fc
      .record({ fingerprint: bytes(SET_SUM_BYTES), reply: fc.boolean() })
      .map((value): Frame => ({ oneofKind: "fingerprint", fingerprint: value })),
    fc
      .record({ message: fc.uint8Array(), reply: fc.boolean() })
      .map((value): Frame => ({ oneofKind: "reconcile", reconcile: value })),
    fc.array(id, { maxLength: 3 }).map((ids): Frame => ({ oneofKind: "fetch", fetch: { ids } })),
    fc
      .record({ fingerprint: bytes(SET_SUM_BYTES), stateDigest: bytes(32), partial: fc.boolean() })
      .map((value): Frame => ({ oneofKind: "digest", digest: value })),
    fc.constantFrom<Frame>(
      drained,
      { oneofKind: "reconciled", reconciled: {} },
      { oneofKind: "digestRequest", digestRequest: {} },
      { oneofKind: "addresses", addresses: { peers: [] } },
    ),
  );
  return frame.map(encodeFrame);
}

const emptyHello = {
  genesisHash: new Uint8Array(32),
  log: {
    head: { setSum: { encode: () => new Uint8Array(SET_SUM_BYTES) } },
    frontierDigest: () => new Uint8Array(32),
  },
} as unknown as Store;

function idOf(at: number): IntentionId {
  const id = new Uint8Array(ID_BYTES) as IntentionId;
  new DataView(id.buffer).setUint32(2, at + 1);
  new DataView(id.buffer).setUint32(36, at + 1);
  return id;
}

function fullError(): Error {
  return new LatticeError("disk-full", "the disk is full");
}

/** Counts the records that a store reads from its log. */
function countReads({ log }: Store): { count: number; stop: () => void } {
  const reads = { count: 0, stop: () => void Reflect.deleteProperty(log, "at") };
  const at = log.at.bind(log);
  log.at = (wseq) => {
    reads.count += 1;
    return at(wseq);
  };
  return reads;
}

describe("a peer that sends a malformed frame of an extension", () => {
  const short = new Uint8Array(1);
  it.each<Frame>([
    { oneofKind: "prune", prune: { view: short } },
    { oneofKind: "graft", graft: { tips: [{ author: short, id: short, seq: 1 }] } },
    { oneofKind: "have", have: { ids: [short] } },
    { oneofKind: "presence", presence: { notes: [{ body: short, signature: short, lifeMs: 1 }] } },
  ])("($oneofKind) loses its session, unless the extension is not active", async (frame) => {
    for (const isShown of [true, false]) {
      const tree = new PushTree({ store, clock: team.clock });
      const fake = new FakePeer(store, team.clock, team.signers[1]!.publicKey, {
        extend: (session) => [new PresenceExtension(session), tree.extend(session)],
      });
      await fake.hello({ tree: isShown, presence: isShown });
      await fake.say(frame);
      await fake.rest();
      const fault = { kind: "fault", message: `the peer sent a malformed ${frame.oneofKind}` };
      expect(fake.session.end).toEqual(isShown ? fault : undefined);
      fake.session.close();
      await fake.ended;
    }
  });
});
