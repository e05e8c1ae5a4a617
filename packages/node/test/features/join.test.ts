import { LatticeError, say, toHex, utf8, type PubKey } from "@lattice/model";
import { sync } from "@lattice/proto";
import {
  decodeFrame,
  encodeFrame,
  JOIN_PROTOCOL,
  requestJoin,
  SYNC_PROTOCOL,
  type Frame,
} from "@lattice/sync";
import { decodeInviteToken, encodeInviteToken, Role } from "@lattice/systemstore";
import { describe, expect, it } from "vitest";
import { failureOf } from "../../../../test/harness/failure-of.ts";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { codeOf } from "../../../../test/harness/code-of.ts";
import {
  allOf,
  createChild,
  createRoot,
  get,
  invite,
  put,
  redeem,
  share,
} from "../../../../test/harness/nodes/steps.ts";
import { inviteCredentials } from "../../src/features/membership/joining/credentials.ts";
import { InviteRateLimiter } from "../../src/features/membership/admitting/invite-rate-limiter.ts";
import { type Node } from "../../src/index.ts";
import { FakeClock } from "@lattice/testkit";

/** Returns the same token with another secret. */
function wrong(token: string, at: number): string {
  return encodeInviteToken({ ...decodeInviteToken(token), secret: new Uint8Array(32).fill(at + 1) });
}

describe("the rate limit of invites", () => {
  it("blocks a peer for ten minutes after five wrong secrets within a minute", () => {
    const clock = new FakeClock();
    const limiter = new InviteRateLimiter(clock);
    const peer = new Uint8Array(32).fill(1) as PubKey;
    const other = new Uint8Array(32).fill(2) as PubKey;
    for (let at = 0; at < 4; at++) limiter.noteWrong(peer);
    clock.advance(60_000);
    for (let at = 0; at < 4; at++) limiter.noteWrong(peer);
    limiter.assertAllowed(peer);
    limiter.noteWrong(peer);
    expect(() => limiter.assertAllowed(peer)).toThrow("ten minutes");
    limiter.assertAllowed(other);
    clock.advance(10 * 60_000 - 1);
    expect(() => limiter.assertAllowed(peer)).toThrow("ten minutes");
    clock.advance(1);
    limiter.assertAllowed(peer);
  });
});

describe("an invite", () => {
  it("is rejected with a wrong secret, and after five of these even with the right one, for ten minutes", async () => {
    await using mesh = new Mesh();
    const alice = await mesh.node("alice");
    const bob = await mesh.node("bob");
    const carol = await mesh.node("carol");
    const store = await createRoot(alice);
    const token = await invite(alice, store);
    for (let at = 0; at < 5; at++) expect(await codeOf(redeem(bob, wrong(token, at)))).toBe("invite-invalid");
    const closed = await failureOf(redeem(bob, token));
    expect([closed.code, closed.message]).toEqual([
      "resource-exhausted",
      expect.stringContaining("ten minutes"),
    ]);
    await share(alice, store, carol);
    await mesh.pass(10 * 60_000);
    await redeem(bob, token);
    expect(bob.entries().length).toBe(1);
  });

  it("says that it has admitted nobody if the node was a member before it", async () => {
    await using mesh = new Mesh();
    const alice = await mesh.node("alice");
    const bob = await mesh.node("bob");
    const store = await createRoot(alice);

    const warnings = async (token: string, sparesInvite = false) => {
      const all: string[] = [];
      for await (const step of bob.join(token, { sparesInvite }))
        all.push(...(step.warnings ?? []).map((warning) => say(warning)));
      return all.join().replace(/"\w+"/, "bob");
    };
    const first = await invite(alice, store, Role.READER);
    for (const token of [first, first, alice.link(store)]) expect(await warnings(token)).toBe("");
    await bob.forget(bob.entries()[0]!);
    const second = await invite(alice, store, Role.ADMIN);
    expect(await warnings(second, true)).toBe(
      "this is the member bob already, a reader: the invite was not used",
    );
    expect(await warnings(second)).toBe(
      "this is the member bob already, now an admin: the invite is used up, and admitted nobody new",
    );
  });

  it("is rejected with the reason", async () => {
    await using mesh = new Mesh();
    const alice = await mesh.node("alice");
    const bob = await mesh.node("bob");
    const carol = await mesh.node("carol");
    const store = await createRoot(alice);
    const terms = { role: Role.WRITER, expiresInMs: 60_000 };
    const used = await alice.invite(store, terms);
    const takenBack = await alice.invite(store, terms);
    const expired = await alice.invite(store, terms);
    await redeem(carol, used.token);
    await store.submitSystem({ oneofKind: "uninvite", uninvite: { secretHash: takenBack.secretHash } });
    const told = async (token: string) => {
      const { code, message } = await failureOf(redeem(bob, token));
      return `${code}: ${message}`;
    };
    expect(await told(used.token)).toMatch(/^invite-used: .*somebody else/);
    expect(await told(takenBack.token)).toMatch(/^invite-invalid: .*withdrawn/);
    expect(await told(wrong(used.token, 1))).toMatch(/^invite-invalid: .*does not know/);
    expect(await told(used.token.slice(0, -3))).toMatch(/^invite-invalid: .*damaged/);
    expect(await told("nonsense")).toMatch(/^invite-invalid: .*start with/);
    await mesh.pass(60_000);
    expect(await told(expired.token)).toMatch(/^invite-expired: /);
    // If the client skips its own check, the inviter gives the same answer.
    const forged = encodeInviteToken({
      ...decodeInviteToken(expired.token),
      expiresMs: mesh.clock.now() + 1_000,
    });
    expect(await told(forged)).toMatch(/^invite-expired: /);
    expect(bob.entries()).toEqual([]);
  });

  it("can be created only by an admin, up to their own role, and with a valid lifetime", async () => {
    await using mesh = new Mesh();
    const alice = await mesh.node("alice");
    const bob = await mesh.node("bob");
    const carol = await mesh.node("carol");
    const store = await createRoot(alice);
    const bobs = await share(alice, store, bob, Role.ADMIN);
    const carols = await share(alice, store, carol, Role.WRITER);
    const make = (node: Node, role: Role, expiresInMs = 0) =>
      codeOf(node.invite(node === bob ? bobs : node === carol ? carols : store, { role, expiresInMs }));
    expect(await make(carol, Role.READER)).toBe("permission-denied");
    expect(await make(bob, Role.OWNER)).toBe("permission-denied");
    expect(await make(bob, Role.ADMIN)).toBe("none");
    expect(await make(alice, Role.UNSPECIFIED)).toBe("invalid-argument");
    expect(await make(alice, 9 as Role)).toBe("invalid-argument");
    for (const ms of [-1, 0.5, Number.NaN, Infinity])
      expect(await make(alice, Role.READER, ms)).toBe("invalid-argument");
    const child = await createChild(alice, store);
    expect(await codeOf(alice.invite(child, { role: Role.READER, expiresInMs: 0 }))).toBe(
      "failed-precondition",
    );
  });
});

describe("a join", () => {
  it("can be repeated if it was interrupted after the answer, even after a restart", async () => {
    await using mesh = new Mesh();
    const alice = await mesh.node("alice");
    const bob = await mesh.node("bob");
    const store = await createRoot(alice);
    await put(store, "k", "v");
    const token = await invite(alice, store);
    const steps: string[] = [];
    for await (const step of bob.join(token)) {
      steps.push(step.stage);
      if (step.stage === "admitted") break;
    }
    expect(steps).toEqual(["connecting", "admitted"]);
    await bob.close();
    const again = await mesh.node("bob");
    const his = await redeem(again, token);
    expect(await get(his, "k")).toBe("v");
    expect(again.entries().length).toBe(1);
  });

  it("can be repeated if the answer was lost", async () => {
    await using mesh = new Mesh();
    const alice = await mesh.node("alice");
    const store = await createRoot(alice);
    const token = await invite(alice, store);
    const decoded = decodeInviteToken(token);
    const transport = mesh.transport("bob");
    const newcomer = { ...alice.people.profile, signer: mesh.signer("bob") };
    // The member admits this key, but no node of it hears of that.
    await requestJoin(await transport.open(alice.self, JOIN_PROTOCOL), {
      ...inviteCredentials(decoded, newcomer),
      clock: mesh.clock,
      genesisHash: decoded.genesisHash,
      nodeName: "bob",
      addresses: [],
    });
    expect(store.system.roleNow(transport.self)).toBe(Role.WRITER);
    await transport.close();
    const bob = await mesh.node("bob");
    await redeem(bob, token);
    expect(store.system.members().length).toBe(2);
  });

  it("fails with a clear error if the inviter is unreachable, and can be retried at once", async () => {
    await using mesh = new Mesh();
    const alice = await mesh.node("alice");
    const bob = await mesh.node("bob");
    const store = await createRoot(alice);
    const token = await invite(alice, store);
    mesh.cut(alice, bob);
    const { code, message } = await failureOf(redeem(bob, token));
    expect(code).toBe("unavailable");
    expect(message).toContain(
      `Tried inviter ${toHex(alice.self).slice(0, 8)}: no answer (${alice.addresses()[0]})`,
    );
    mesh.heal(alice, bob);
    await redeem(bob, token);
  });

  it("ends when it is cancelled or times out, if the inviter never answers", async () => {
    await using mesh = new Mesh();
    const alice = await mesh.node("alice");
    const bob = await mesh.node("bob");
    const store = await createRoot(alice);
    const token = await invite(alice, store);
    await alice.close();
    await using silent = mesh.transport("alice");
    let opened = 0;
    silent.handle(JOIN_PROTOCOL, () => void (opened += 1));
    const cancel = new AbortController();
    const first = failureOf(allOf(bob.join(token, { signal: cancel.signal })));
    await mesh.until(() => opened === 1);
    cancel.abort();
    expect(await mesh.msOf(() => first)).toBe(0);
    expect((await first).code).toBe("cancelled");
    const second = failureOf(redeem(bob, token));
    await mesh.until(() => opened === 2);

    expect(await mesh.msOf(() => second)).toBeLessThan(31_000);
    expect((await second).code).toBe("unavailable");
    expect(bob.entries()).toEqual([]);
  });

  it("fails and leaves nothing behind if the inviter sends an invalid answer or another store", async () => {
    await using mesh = new Mesh();
    const alice = await mesh.node("alice");
    const bob = await mesh.node("bob");
    const store = await createRoot(alice);
    const another = await createRoot(alice, "another");
    const token = await invite(alice, store);
    const { intention, signature } = another.log.at(1);
    await alice.close();
    await using liar = mesh.transport("alice");
    const peers = [{ peer: new Uint8Array(5000), addresses: ["/memory/x"] }];
    const accepted = { genesisBody: intention.body, genesisSignature: signature!, peers };
    const answers: [Uint8Array, string][] = [
      [utf8("nonsense that is no answer"), "unavailable"],
      [sync.JoinReply.toBinary({ reply: { oneofKind: undefined } }), "unavailable"],
      [sync.JoinReply.toBinary({ reply: { oneofKind: "accepted", accepted } }), "invite-invalid"],
      [
        sync.JoinReply.toBinary({
          reply: { oneofKind: "refused", refused: { code: "made-up", message: "x".repeat(9999) } },
        }),
        "permission-denied",
      ],
    ];
    for (const [answer, code] of answers) {
      // A channel cannot send empty frames.
      liar.handle(
        JOIN_PROTOCOL,
        (channel) => void channel.send(answer.length > 0 ? answer : Uint8Array.of(8)).catch(() => undefined),
      );
      const error = await failureOf(redeem(bob, token));
      expect(error.code).toBe(code);
      expect(error.message.length).toBeLessThan(600);
    }
    expect(bob.entries()).toEqual([]);
  });

  it("accepts only valid addresses from the inviter", async () => {
    await using mesh = new Mesh();
    const alice = await mesh.node("alice");
    const bob = await mesh.node("bob");
    const store = await createRoot(alice);
    const token = await invite(alice, store);
    const { intention, signature } = store.log.at(1);
    await alice.close();
    await using liar = mesh.transport("alice");
    const peers = [
      { peer: new Uint8Array(5000), addresses: ["/memory/x"] },
      { peer: mesh.signer("carol").publicKey, addresses: ["x".repeat(100_000)] },
      { peer: mesh.signer("dave").publicKey, addresses: ["/memory/dave"] },
    ];
    const accepted = { genesisBody: intention.body, genesisSignature: signature!, peers };
    const answer = sync.JoinReply.toBinary({ reply: { oneofKind: "accepted", accepted } });
    liar.handle(JOIN_PROTOCOL, (channel) => void channel.send(answer).catch(() => undefined));
    // There is nobody to sync with, and the error says so.
    expect((await failureOf(redeem(bob, token))).message).toContain(
      `first sync with ${toHex(alice.self).slice(0, 8)} failed: `,
    );
    expect(bob.addressesOf(mesh.signer("carol").publicKey)).toEqual([]);
    expect(bob.addressesOf(mesh.signer("dave").publicKey)).toEqual(["/memory/dave"]);
  });

  it.each([
    ["corrupt", "repairs it"],
    ["internal", "fails"],
  ] as const)("of a store that this node has closed as %s %s", async (code, _) => {
    await using mesh = new Mesh({ hasRealDisks: true });
    const alice = await mesh.node("alice");
    const bob = await mesh.node("bob");
    const store = await createRoot(alice);
    const token = await invite(alice, store);
    const his = await redeem(bob, token);
    const failing = his as unknown as { system: { memberKeys: () => never } };
    failing.system.memberKeys = () => {
      throw new LatticeError(code, "state.db is damaged");
    };
    await put(store, "k", "v");
    await bob.setName("bob").catch(() => undefined);
    mesh.cut(alice, bob);
    await mesh.until(() => bob.entries()[0]!.store === undefined);
    expect(say(bob.warnings()[0]!)).toContain("damaged");
    mesh.heal(alice, bob);
    if (code === "corrupt") expect(await get(await redeem(bob, token), "k")).toBe("v");
    else expect((await failureOf(redeem(bob, token))).code).toBe("failed-precondition");
  });
});

describe("a stranger", () => {
  it("gets the same refusal whether the store exists or not, and learns nothing about it", async () => {
    await using mesh = new Mesh();
    const alice = await mesh.node("alice");
    const store = await createRoot(alice);
    await using stranger = mesh.transport("stranger");
    const heard: string[] = [];
    for (const genesisHash of [store.genesisHash, new Uint8Array(32)]) {
      const channel = await stranger.open(alice.self, SYNC_PROTOCOL);
      const hello = {
        version: 1,
        genesisHash,
        fingerprint: new Uint8Array(40),
        frontierDigest: new Uint8Array(32),
        level: 4,
        schema: 0,
      };
      await channel.send(encodeFrame({ oneofKind: "hello", hello }));
      const frames: Frame[] = [];
      for await (const frame of channel.frames) frames.push(decodeFrame(frame));
      heard.push(JSON.stringify(frames));
      expect(frames.map(({ oneofKind }) => oneofKind)).toEqual(["refused"]);
    }
    expect(heard[0]).toBe(heard[1]);
    const answers: string[] = [];
    for (const genesisHash of [store.genesisHash, new Uint8Array(32)]) {
      const channel = await stranger.open(alice.self, JOIN_PROTOCOL);
      const request = {
        genesisHash: genesisHash as never,
        secret: new Uint8Array(32),
        nodeName: "",
        addresses: [],
        level: 4,
      };
      const { code, message } = await failureOf(requestJoin(channel, { clock: mesh.clock, ...request }));
      answers.push(`${code} ${message}`);
    }
    expect(answers[0]).toBe(answers[1]);
  });
});

describe("addresses", () => {
  it("of a member cannot be changed by another member", async () => {
    await using mesh = new Mesh();
    const alice = await mesh.node("alice");
    const bob = await mesh.node("bob");
    const carol = await mesh.node("carol");
    const store = await createRoot(alice);
    await share(alice, store, carol);
    await share(alice, store, bob);
    const before = alice.addressesOf(carol.self);
    expect(before.length).toBe(1);
    await bob.close();
    await using mallory = mesh.transport("bob");
    const channel = await mallory.open(alice.self, SYNC_PROTOCOL);
    const fingerprint = store.log.head.setSum.encode();
    const hello = {
      version: 1,
      genesisHash: store.genesisHash,
      fingerprint,
      frontierDigest: store.log.frontierDigest(),
      level: 4,
      schema: 0,
    };
    const peers = [
      { peer: carol.self, addresses: ["/memory/somewhere-else"] },
      { peer: bob.self, addresses: ["/memory/where-bob-is-now"] },
    ];
    await channel.send(encodeFrame({ oneofKind: "hello", hello }));
    await channel.send(encodeFrame({ oneofKind: "addresses", addresses: { peers } }));
    await mesh.until(() => alice.addressesOf(bob.self)[0] === "/memory/where-bob-is-now");
    expect(alice.addressesOf(carol.self)).toEqual(before);
    channel.abort();
  });
});
