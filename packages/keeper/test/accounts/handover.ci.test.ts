/** A removed device hands over what it wrote before its removal. That stays cut until an admin keeps it. */
import { toSystemOp } from "@lattice/keyring";
import {
  encodeIntention,
  makeId,
  sha256,
  signIntention,
  utf8,
  type Clock,
  type FileRef,
  type Hlc,
  type IntentionFields,
} from "@lattice/model";
import { keepers, keys, sync, weaver } from "@lattice/proto";
import { bareHello, encodeFrame, SYNC_PROTOCOL } from "@lattice/sync";
import { describe, expect, it } from "vitest";
import {
  contentOf,
  exportOf,
  importInto,
  join,
  put,
  putFile,
  readFile,
} from "../../../../test/harness/nodes/client-steps.ts";
import type { Device } from "../../../../test/harness/nodes/device.ts";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { DAY_MS } from "../kept-team.ts";
import { founded, moment, onKeeper, TEAM, warningsOf } from "../scene.ts";

const BEN = { ...TEAM, member: "ben" };
const PHOTO = utf8("a photo");
const SLOW_MS = 90_000;
/** How long a node waits before it opens the children that no call needs. */
const START_DELAY_MS = 400;

/** Ben has written once, and is offline. He reaches only the keeper afterwards, or only Ann. */
async function offline(mesh: Mesh, how: Parameters<typeof founded>[1] & { meets?: string } = {}) {
  const { ann, invite } = await founded(mesh, how);
  const ben = await invite("ben");
  await put(ben, "early");
  await onKeeper(ben);
  mesh.cut(ben, ann, mesh.keeper());
  const reconnect = async (): Promise<void> => {
    mesh.heal(ben, how.meets === "ann" ? ann : mesh.keeper());
    ben.node.redial();
    await mesh.pass(10_000);
  };
  return { ann, ben, reconnect };
}

/** The children then stay closed until after the first refusal, unless something needs them. */
function withLongStartDelay(clock: Clock): Clock {
  return {
    now: () => clock.now(),
    after: (ms, callback) => clock.after(ms === START_DELAY_MS ? SLOW_MS / 2 : ms, callback),
  };
}

function sizesOn({ node }: Device): number[] {
  return ["team", "notes"].map((name) => node.open(name).history.local.summary().count);
}

function seqOn({ node }: Device, { self }: Device, store = "notes"): number | undefined {
  return node.open(store).history.tips(self)[0]?.seq;
}

async function expectPhoto(device: Device, file: FileRef): Promise<void> {
  expect(sha256(await readFile(device, file))).toEqual(sha256(PHOTO));
}

describe("a device that was offline during its removal", () => {
  it.each([{ meets: "ann" }, { meets: "keeper", windowMs: 30 * DAY_MS }])(
    "hands over its writes and files, and gets nothing: %o",
    async (how) => {
      await using mesh = new Mesh();
      const { ann, ben, reconnect } = await offline(mesh, how);
      await put(ben, "water", "40");
      const file = await putFile(ben, "photo", PHOTO);
      await ann.client.store.revoke(BEN);
      await put(ann, "secret");
      await mesh.pass(2_000);
      await put(ben, "afterwards");
      const before = sizesOn(ben);
      await reconnect();

      expect(sizesOn(ben)).toEqual(before);
      expect(warningsOf(ann)).toEqual([expect.stringContaining("has cut 2 earlier writes of ben")]);
      expect(Object.keys(await contentOf(ann))).toEqual(["early", "secret"]);
      await expect(ben.client.store.delete(TEAM)).rejects.toThrow("may exist only on this node");
      await ben.stop();
      const { stores } = await ann.client.store.keepWrites(BEN);
      expect(stores).toMatchObject([{ keptCount: 2n, cutCount: 0n }]);
      expect(Object.keys(await contentOf(ann))).toEqual(["early", "photo", "secret", "water"]);
      await expectPhoto(ann, file);
    },
  );

  it("hands over in a run of one command", async () => {
    await using mesh = new Mesh();
    const { ann, ben } = await offline(mesh);
    const file = await putFile(ben, "photo", PHOTO);
    await ben.stop();
    await ann.client.store.revoke(BEN);
    await mesh.pass(2_000);
    mesh.heal(ben, mesh.keeper());
    const node = await ben.start();
    await node.sync(node.open("team"));
    await ben.stop();
    await ann.client.store.keepWrites(BEN);
    await expectPhoto(ann, file);
  });

  it.each(["ben", "laptop"])("hands over to a child that %s has not opened yet", async (name) => {
    await using mesh = new Mesh();
    const { ann, ben, reconnect } = await offline(mesh, { meets: "ann" });
    await put(ben, "water");
    await ann.client.store.revoke(BEN);
    await mesh.device(name).start({
      opensChildrenLater: true,
      wrap: ({ clock }) => ({ clock: withLongStartDelay(clock) }),
    });
    await reconnect();
    await mesh.pass(SLOW_MS);
    expect(warningsOf(ann)).toEqual([expect.stringContaining("has cut 1 earlier write of ben")]);
  });

  it("tries again if it has withheld writes, because waking from sleep looks like a wrong clock", async () => {
    await using mesh = new Mesh();
    const { ann, ben, reconnect } = await offline(mesh);
    mesh.skip(DAY_MS);
    await put(ben, "water");
    await mesh.pass(1_000);
    await ann.client.store.revoke(BEN);
    await reconnect();
    expect(seqOn(ann, ben)).toBe(1);
    await mesh.until(() => expect(seqOn(ann, ben)).toBe(2), 10 * SLOW_MS);
  });

  it("hands over the key that it has made when an invite expired", async () => {
    await using mesh = new Mesh();
    const { ann, invite } = await founded(mesh);
    const ben = await invite("ben");
    await ann.client.store.invite(TEAM);
    await mesh.pass(3_000);
    mesh.cut(ben, ann, mesh.keeper());
    mesh.skip(8 * DAY_MS);
    await ben.start();
    await put(ben, "water");
    await mesh.pass(1_000);
    await ann.client.store.revoke(BEN);
    await put(ann, "secret");
    const before = sizesOn(ben);
    mesh.heal(ben, mesh.keeper());
    ben.node.redial();
    await mesh.pass(SLOW_MS);

    expect(sizesOn(ben)).toEqual(before);
    expect(warningsOf(ann)).toEqual([expect.stringContaining("has cut 1 earlier write of ben")]);
    await ann.client.store.keepWrites(BEN);
    expect(Object.keys(await contentOf(await invite("cara")))).toEqual(["secret", "water"]);
  });

  it("hands over nothing after a removal as of a time", async () => {
    await using mesh = new Mesh();
    const { ann, ben, reconnect } = await offline(mesh);
    await put(ben, "water");
    await ann.client.store.revoke({ ...BEN, sinceMs: await moment(mesh) });
    await reconnect();
    expect([seqOn(ann, ben), warningsOf(ann)]).toEqual([1, []]);
  });

  it("hands over no change of the members, and nothing that follows one", async () => {
    await using mesh = new Mesh();
    const { ann, ben, reconnect } = await offline(mesh);
    await put(ben, "data", "v", "team");
    const dataSeq = ben.node.open("team").history.local.ownTip().seq;
    await ben.client.store.addDevice(TEAM);
    await put(ben, "later", "v", "team");
    await ann.client.store.revoke(BEN);
    await reconnect();
    expect(seqOn(ann, ben, "team")).toBe(dataSeq);
  });

  it("takes at most half of the room on a keeper, however often it comes", async () => {
    await using mesh = new Mesh();
    const { ann, ben, reconnect } = await offline(mesh, { grant: { quotaBytes: 2 << 20 } });
    for (let at = 0; at < 10; at++) await put(ben, `big ${at}`, "x".repeat(200_000));
    await ann.client.store.revoke(BEN);
    await reconnect();
    const seq = seqOn(ann, ben)!;
    expect(seq).toBeGreaterThan(1);
    expect(seq).toBeLessThanOrEqual(6);
    await Promise.all([ben.stop(), mesh.keeper().stop()]);
    mesh.keeper().start();
    await ben.start();
    await mesh.pass(10_000);
    await put(ann, "still", "x".repeat(200_000));
    await onKeeper(ann);
    expect(seqOn(ann, ben)).toBe(seq);
  });

  it("waits with a child until an admin has cut it", async () => {
    await using mesh = new Mesh();
    const { ann, invite } = await founded(mesh);
    const ben = await invite("ben");
    const phone = mesh.device("phone");
    await (await phone.start()).setName("phone");
    await join(phone, (await ben.client.store.addDevice(TEAM)).token);
    await mesh.pass(3_000);
    await ann.stop();
    mesh.cut(phone, ann, ben, mesh.keeper());
    await put(phone, "water");
    await ben.client.store.revokeDevice({ ...TEAM, device: "phone" });
    await mesh.pass(2_000);
    mesh.heal(phone, mesh.keeper());
    await mesh.pass(10_000);
    expect(seqOn(ben, phone)).toBeUndefined();
    await ann.start();
    await mesh.until(() => expect(seqOn(ann, phone)).toBe(1), SLOW_MS);
    expect(await contentOf(ann)).toEqual({});
  });

  it("hands over again after a readmission and a second removal", async () => {
    await using mesh = new Mesh();
    const { ann, ben, reconnect } = await offline(mesh);
    await ann.client.store.revoke(BEN);
    await reconnect();
    await ann.client.store.readmit(BEN);
    await reconnect();
    mesh.cut(ben, mesh.keeper());
    await put(ben, "water");
    await ann.client.store.revoke(BEN);
    await mesh.pass(2_000);
    await ann.stop();
    await reconnect();
    // Only the keeper has the write, so the call must sync first.
    await ann.start();
    await ann.client.store.keepWrites(BEN);
    expect(Object.keys(await contentOf(ann))).toEqual(["early", "water"]);
  });
});

describe("a removed device with modified software", () => {
  /** It speaks to the keeper itself. `next` makes a write that continues its chain in the child. */
  async function modified(mesh: Mesh) {
    const { ann, ben } = await offline(mesh);
    await put(ben, "water");
    const { id: storeId, genesisHash, history } = ben.node.open("notes");
    const honest = history.local.get(history.local.ownTip().id)!.intention;
    await put(ben, "data", "v", "team");
    const root = ben.node.open("team");
    const inRoot = root.history.local.get(root.history.local.ownTip().id)!.intention;
    const hello = { ...bareHello(root.genesisHash), handover: true };
    await ben.stop();
    await mesh.pass(1_000);
    await ann.client.store.revoke(BEN);
    await mesh.pass(2_000);
    mesh.heal(ben, mesh.keeper());

    const transport = mesh.transport("ben");
    const { addresses } = (await ann.client.store.listKeepers(TEAM)).keepers[0]!;
    const connect = async () => {
      const channel = await transport.open(mesh.keeper().self, SYNC_PROTOCOL, { addresses });
      const frames = channel.frames[Symbol.asyncIterator]();
      const say = async (frame: Uint8Array): Promise<boolean | undefined> => {
        await channel.send(frame);
        const next = await frames.next().catch(() => undefined);
        return next?.done === false ? sync.HandoverReply.fromBinary(next.value).isAccepted : undefined;
      };
      const ask = (fields: Partial<sync.HandoverRequest>) =>
        say(sync.HandoverRequest.toBinary({ genesisHash, fileSize: 0n, ...fields }));
      return { isOpen: await say(encodeFrame({ oneofKind: "hello", hello })), say, ask, channel };
    };
    const like = (fields: Partial<IntentionFields>, signer = mesh.signer("ben")) => {
      const { body, hash } = encodeIntention({ ...honest, storeId, ...fields });
      return { writes: { bodies: [body], signatures: [signIntention(signer, hash)] } };
    };
    const systemOp = (system: weaver.SystemOp) => {
      const ops = weaver.Ops.toBinary({ op: { oneofKind: "system", system } });
      return { genesisHash: root.genesisHash, ...like({ ...inRoot, storeId: root.id, ops }) };
    };
    return { ann, ben, honest, connect, like, systemOp, [Symbol.asyncDispose]: () => transport.close() };
  }

  it("hands over no write of others, no fork, no write that would float, and no other content", async () => {
    await using mesh = new Mesh();
    await using all = await modified(mesh);
    const { ann, ben, honest, connect, like } = all;
    const { say, ask } = await connect();
    const [, count] = sizesOn(ann);
    expect(await ask(like({ author: ann.self }, mesh.signer("laptop")))).toBe(false);
    expect(await ask(like({ condition: [makeId(honest.timestamp, honest.hash)] }))).toBe(false);
    expect(await ask(like({}))).toBe(true);
    expect(await ask(like({ timestamp: (honest.timestamp + 1n) as Hlc }))).toBe(false);
    expect(await ask({ fileHash: honest.hash, fileSize: 64n << 20n })).toBe(false);
    expect(await ask({ fileHash: honest.hash, fileSize: 1n })).toBe(true);
    expect(await say(PHOTO)).toBeUndefined();
    await mesh.pass(2_000);
    expect([sizesOn(ann)[1], seqOn(ann, ben)]).toEqual([count! + 1, 2]);
  });

  it("hands over no key that is a change of the keepers too", async () => {
    await using mesh = new Mesh();
    await using all = await modified(mesh);
    const { ask } = await all.connect();
    const key = toSystemOp(keys.Key.create({ id: new Uint8Array(32) }));
    const change = keepers.KeeperOp.toBinary(keepers.KeeperOp.create({ setKeeper: {} }));
    const both = weaver.SystemOp.fromBinary(Uint8Array.of(...weaver.SystemOp.toBinary(key), ...change));
    expect(await ask(all.systemOp(both))).toBe(false);
    expect(await ask(all.systemOp(key))).toBe(true);
  });

  it.each(["a forgery", "a week"])("is turned away after %s", async (cause) => {
    await using mesh = new Mesh();
    await using all = await modified(mesh);
    const { ask, channel } = await all.connect();
    const isForgery = cause === "a forgery";
    expect(await ask(all.like({}, mesh.signer(isForgery ? "laptop" : "ben")))).toBe(!isForgery);
    channel.abort();
    if (!isForgery) mesh.skip(7 * DAY_MS);
    await mesh.pass(1_000);
    expect((await all.connect()).isOpen).toBe(false);
  });
});

describe("the file of a cut write", () => {
  it("reaches the keeper after a readmission, and outlasts its author", async () => {
    await using mesh = new Mesh();
    const { ann, ben, reconnect } = await offline(mesh);
    const file = await putFile(ben, "photo", PHOTO);
    await ann.client.store.revoke(BEN);
    await ann.client.store.readmit(BEN);
    await reconnect();
    expect(Object.keys(await contentOf(ben))).toEqual(["early"]);
    await onKeeper(ben);
    await ben.stop();
    await ann.client.store.keepWrites(BEN);
    await expectPhoto(ann, file);
  });

  it("counts as only here, is in backups and is not freed, until a removal hands it over", async () => {
    await using mesh = new Mesh();
    const { ann, ben, reconnect } = await offline(mesh);
    const file = await putFile(ben, "photo", PHOTO);
    await ann.client.store.setRole({ ...BEN, role: "reader" });
    // A keeper takes no file from a reader.
    await reconnect();
    expect(Object.keys(await contentOf(ben))).toEqual(["early"]);
    const { custody } = ben.node;
    expect((await custody.report(ben.node.open("team"))).onlyHereFileCount).toBe(1);
    await (await ben.node.files!.of(ben.node.open("notes"))).free();

    const backup = await exportOf(ben);
    ben.loseDisk();
    await ben.start();
    await importInto(ben, backup);
    await mesh.pass(5_000);
    await expectPhoto(ben, file);

    await ann.client.store.revoke(BEN);
    await mesh.pass(10_000);
    await expect(ben.client.store.delete(TEAM)).rejects.toThrow("photo");
    await ben.stop();
    await ann.client.store.keepWrites(BEN);
    await expectPhoto(ann, file);
  });
});
