import { Role } from "@lattice/systemstore";
import { expect, it } from "vitest";
import { createRoot, join2, Mesh, redeem } from "./mesh.ts";

async function twoAdmins(mesh: Mesh, role = Role.WRITER) {
  const [owner, admin] = [await mesh.node("owner"), await mesh.node("admin")];
  const store = await createRoot(owner);
  const copy = await join2(owner, store, admin, Role.ADMIN);
  const invite = await owner.invite(store, { role, expiresInMs: 0 });
  await owner.sync(store);
  return { owner, admin, store, copy, ...invite };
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

it("two newcomers that used one invite with admins that were apart are named", async () => {
  await using mesh = new Mesh();
  const { owner, admin, copy, token } = await twoAdmins(mesh);
  const [first, second] = [await mesh.node("first"), await mesh.node("second")];
  await Promise.all([first.setName("first"), second.setName("second")]);
  for (const other of [admin, second]) mesh.network.cut(owner.self, other.self);
  await redeem(first, token);
  await redeem(second, token);
  mesh.network.heal(owner.self, admin.self);
  await admin.sync(copy);
  expect(admin.warnings()).toEqual([
    expect.stringContaining("first and second have joined with the same invite"),
  ]);
});
