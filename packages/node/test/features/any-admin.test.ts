import { say, toHex } from "@lattice/model";
import { Role } from "@lattice/systemstore";
import { expect, it } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { createRoot, redeem, share } from "../../../../test/harness/nodes/steps.ts";

async function twoAdmins(mesh: Mesh) {
  const owner = await mesh.node("owner");
  const admin = await mesh.node("admin");
  const store = await createRoot(owner);
  const copy = await share(owner, store, admin, Role.ADMIN);
  const made = await owner.invite(store, { role: Role.WRITER, expiresInMs: 0 });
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
