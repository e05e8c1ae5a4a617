import { say, sha256, toHex } from "@lattice/model";
import { decodeInviteToken, proveInvite, Role, VoidReason } from "@lattice/systemstore";
import { describe, expect, it } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { createRoot, get, put, redeem, share } from "../../../../test/harness/nodes/steps.ts";

async function twoAdmins(mesh: Mesh, role = Role.WRITER) {
  const owner = await mesh.node("owner");
  const admin = await mesh.node("admin");
  const store = await createRoot(owner);
  const copy = await share(owner, store, admin, Role.ADMIN);
  const made = await owner.invite(store, { role, expiresInMs: 0 });
  await owner.sync(store);
  return { owner, admin, store, copy, ...made };
}

it("another admin admits while the inviter is offline, once", async () => {
  await using mesh = new Mesh();
  const { owner, admin, token } = await twoAdmins(mesh);
  await owner.close();
  const joined = await redeem(await mesh.node("new"), token);
  expect(joined.system.roleNow(joined.author)).toBe(Role.WRITER);
  await expect(redeem(await mesh.node("late"), token)).rejects.toMatchObject({ code: "invite-used" });
  expect(admin.warnings()).toEqual([]);
});

it("an admin does not admit an owner", async () => {
  await using mesh = new Mesh();
  const { owner, copy, token } = await twoAdmins(mesh, Role.OWNER);
  await owner.close();
  await expect(redeem(await mesh.node("new"), token)).rejects.toMatchObject({ code: "unavailable" });
  expect(copy.system.memberCount()).toBe(2);
});

it("any admin can say that the invite was withdrawn", async () => {
  await using mesh = new Mesh();
  const { owner, store, token, secretHash } = await twoAdmins(mesh);
  await store.submitSystem({ oneofKind: "uninvite", uninvite: { secretHash } });
  await owner.sync(store);
  await owner.close();
  await expect(redeem(await mesh.node("new"), token)).rejects.toMatchObject({ code: "invite-invalid" });
});

it("a newcomer to an archived store reads the command that opens it", async () => {
  await using mesh = new Mesh();
  const { owner, store, token } = await twoAdmins(mesh);
  await owner.lifecycle.setStatus(owner.resolve(toHex(store.id)), "archived");
  await expect(redeem(await mesh.node("new"), token)).rejects.toThrow('an admin can run "store unarchive"');
});

it("two newcomers that used one invite with admins that were apart are named", async () => {
  await using mesh = new Mesh();
  const { owner, admin, copy, token } = await twoAdmins(mesh);
  const first = await mesh.node("first");
  const second = await mesh.node("second");
  await Promise.all([first.setName("first"), second.setName("second")]);
  mesh.cut(owner, admin, second);
  await redeem(first, token);
  await redeem(second, token);
  mesh.heal(owner, admin);
  await admin.sync(copy);
  expect(admin.warnings().map((each) => say(each))).toEqual([
    expect.stringContaining("first and second have joined with the same invite"),
  ]);
});

describe("a writer", () => {
  async function ownerAway(mesh: Mesh, { role = Role.WRITER, isFenced = true } = {}) {
    const owner = await mesh.node("owner");
    const writer = await mesh.node("writer");
    const store = await createRoot(owner);
    await put(store, "k", "v");
    const copy = await share(owner, store, writer);
    if (isFenced) await store.raise({ level: 1 });
    const { token } = await owner.invite(store, { role, expiresInMs: 0 });
    await owner.sync(store);
    await owner.close();
    return { writer, copy, token };
  }

  it("admits a newcomer that reads at once, and writes when an admin is back", async () => {
    await using mesh = new Mesh();
    const { token } = await ownerAway(mesh);
    const joined = await redeem(await mesh.node("new"), token);
    expect(await get(joined, "k")).toBe("v");
    await expect(put(joined, "k", "w")).rejects.toMatchObject({ code: "permission-denied" });
    await expect(redeem(await mesh.node("late"), token)).rejects.toMatchObject({ code: "invite-used" });
    const owner = await mesh.node("owner");
    await mesh.until(() => joined.system.roleNow(joined.author) === Role.WRITER);
    await put(joined, "k", "w");
    await owner.sync(owner.open("notes"));
    expect(await get(owner.open("notes"), "k")).toBe("w");
  });

  it.each([{ role: Role.ADMIN }, { isFenced: false }])("admits nobody with %o", async (options) => {
    await using mesh = new Mesh();
    const { copy, token } = await ownerAway(mesh, options);
    await expect(redeem(await mesh.node("new"), token)).rejects.toMatchObject({ code: "unavailable" });
    expect(copy.system.memberCount()).toBe(2);
  });

  it("cannot use a newcomer's proof for another key", async () => {
    await using mesh = new Mesh();
    const { copy, token } = await ownerAway(mesh);
    const { secret, genesisHash } = decodeInviteToken(token);
    const proof = proveInvite(secret, { genesisHash, member: mesh.signer("new").publicKey });
    const forged = { secretHash: sha256(secret), member: mesh.signer("friend").publicKey, name: "", proof };
    const { id } = await copy.submitSystem({ oneofKind: "redeem", redeem: forged });
    expect(copy.system.voidReason(id)).toBe(VoidReason.unproven);
    expect(copy.system.memberCount()).toBe(2);
  });

  it("leaves the second user of one token a reader, and it is named", async () => {
    await using mesh = new Mesh();
    const { writer, copy, token } = await ownerAway(mesh);
    const first = await redeem(await mesh.node("first"), token);
    const { secret, genesisHash } = decodeInviteToken(token);
    const member = mesh.signer("second").publicKey;
    const proof = proveInvite(secret, { genesisHash, member });
    await copy.submitSystem({
      oneofKind: "redeem",
      redeem: { secretHash: sha256(secret), member, name: "second", proof },
    });
    await mesh.node("owner");
    await mesh.until(() => copy.system.roleNow(first.author) === Role.WRITER);
    expect(copy.system.roleNow(member)).toBe(Role.READER);
    expect(writer.warnings().map((each) => say(each))).toEqual([
      expect.stringContaining("and second have joined with the same invite"),
    ]);
  });
});
