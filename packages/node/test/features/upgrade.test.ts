import type { KvStoreClient } from "@lattice/kvstore";
import { kvstore } from "@lattice/kvstore";
import { sync } from "@lattice/proto";
import type { StoreType } from "@lattice/store";
import { JOIN_PROTOCOL } from "@lattice/sync";
import { decodeInviteToken, inviteId, proveInvite, Role } from "@lattice/systemstore";
import { describe, expect, it } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { createRoot, get, put, share } from "../../../../test/harness/nodes/steps.ts";

const older: StoreType<KvStoreClient> = { ...kvstore, type: "acme:notes", schema: 1 };

/** A later version of the type. Values that begin with "2" need its schema. */
const newer: StoreType<KvStoreClient> = {
  ...older,
  schema: 2,
  firstSchema: 2,
  schemaOf: ({ writes }: { writes: { value?: Uint8Array }[] }) =>
    writes.some(({ value }) => value?.[0] === 0x32) ? 2 : 1,
};

describe("an upgrade", () => {
  it("lists which members would have to wait, and which are ready", async () => {
    await using mesh = new Mesh();
    const ann = await mesh.node("ann", { types: [newer] });
    const bob = await mesh.node("bob", { types: [newer] });
    const eve = await mesh.node("eve", { types: [older] });
    const store = await createRoot(ann);
    await share(ann, store, bob);
    await share(ann, store, eve);
    const readiness = () => {
      const { members } = ann.planUpgrade(store);
      return members.map((each) => each.readiness).sort();
    };
    // A new store uses the schema of its creator.
    expect(ann.planUpgrade(store).schema).toEqual({ from: 2, to: 2 });
    await mesh.until(() => readiness().join() === "ready,waiting");
  });

  it("requires an admin", async () => {
    await using mesh = new Mesh();
    const ann = await mesh.node("ann");
    const bob = await mesh.node("bob");
    const shared = await share(ann, await createRoot(ann), bob, Role.WRITER);
    await expect(bob.upgrade(shared)).rejects.toMatchObject({
      code: "permission-denied",
      message:
        "a writer cannot upgrade the store, which needs the role admin: ask an admin or an owner; if none is left, make a copy of your own",
    });
  });
});

describe("a new member whose software is too old", () => {
  it("is told so before its invite is used", async () => {
    await using mesh = new Mesh();
    const ann = await mesh.node("ann");
    const store = await createRoot(ann);
    const { token } = await ann.invite(store, { role: Role.WRITER, expiresInMs: 0 });
    const transport = mesh.transport("old");
    const { secret, genesisHash, inviter, addresses } = decodeInviteToken(token);
    const channel = await transport.open(inviter, JOIN_PROTOCOL, { addresses });
    const member = mesh.signer("old").publicKey;
    const proof = {
      secretHash: inviteId({ secret, isKey: true }),
      proof: proveInvite(secret, { genesisHash, member }),
    };
    const request = sync.JoinRequest.create({ version: 1, genesisHash, proof, level: 3 });
    await channel.send(sync.JoinRequest.toBinary(request));
    const answer = await channel.frames[Symbol.asyncIterator]().next();
    expect(sync.JoinReply.fromBinary(answer.value).reply).toEqual({
      oneofKind: "refused",
      refused: {
        code: "permission-denied",
        message: "this store needs a newer Lattice: update, then join again",
        name: "level",
      },
    });
    const invite = store.system.invite(inviteId({ secret, isKey: true }))!;
    expect(invite.usedBy).toHaveLength(0);
    await channel.close();
  });
});

describe("nodes with different versions of a store type", () => {
  it("report when they show different states", async () => {
    await using mesh = new Mesh({ types: [older] });
    const ann = await mesh.node("ann");
    const eve = await mesh.node("eve");
    const store = await createRoot(ann);
    const old = await share(ann, store, eve);
    await put(store, "k", "1");
    await mesh.until(async () => (await get(old, "k")) === "1");
    await ann.close();
    const updated = await mesh.node("ann", { types: [newer] });
    const again = updated.open("notes");
    await expect(put(again, "k", "2")).rejects.toThrow("an admin can upgrade the store");
    expect((await updated.sync(again)).map(({ same, error }) => [same, error])).toEqual([[true, ""]]);
    await updated.upgrade(again);
    await put(again, "k", "2");
    const [synced] = await updated.sync(again);
    expect(synced).toMatchObject({
      same: true,
      error: expect.stringContaining("shows old values") as string,
    });
    await expect(get(old, "k")).rejects.toMatchObject({ code: "unsupported-schema" });
    await updated.sync(again);
    expect(updated.warnings().join()).toContain("shows old values");
    await eve.close();
    const caughtUp = (await mesh.node("eve", { types: [newer] })).open("notes");
    expect(await get(caughtUp, "k")).toBe("2");
  });
});
