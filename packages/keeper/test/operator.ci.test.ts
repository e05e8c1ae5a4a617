/** What an operator does while the keeper runs. Each decision outlasts a restart. */
import { say, toHex } from "@lattice/model";
import { expect, it } from "vitest";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { createChild, invite, put, redeem } from "../../../test/harness/nodes/steps.ts";
import { createTeam, kept, keptTeam } from "./kept-team.ts";

const MIB = 1 << 20;

async function restart(mesh: Mesh) {
  await mesh.keeper().stop();
  return mesh.keeper().start();
}

it("a new quota reaches the members at once, and holds until a later token is used", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { keeper, ann, root } = await keptTeam(mesh);
  const child = await createChild(ann, root);
  const early = mesh.keeper().token();
  await kept(mesh, ann, root);
  await keeper.operator.setLimits("a", { quotaBytes: 1 });
  await put(child, "key", "v");
  await mesh.until(() =>
    expect(
      ann
        .warnings()
        .map((line) => say(line))
        .join(),
    ).toContain("of 1 B"),
  );
  const { operator } = await restart(mesh);
  await (await ann.keepers()).add(root, { token: early });
  expect(await operator.accounts()).toMatchObject([
    { account: "a", teamCount: 1, teamCountMax: 10, quotaBytes: 1 },
  ]);
  await mesh.pass(1_000);
  await (await ann.keepers()).add(root, { token: mesh.keeper().token({ quotaBytes: MIB }) });
  await kept(mesh, ann, root);
  await expect(operator.setLimits("b", {})).rejects.toThrow('no team belongs to the customer "b"');
});

it("a suspended account gets no write, newcomer or team in, and its members are told", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { keeper, ann, root } = await keptTeam(mesh);
  const child = await createChild(ann, root);
  const token = await invite(ann, root);
  await kept(mesh, ann, root);
  await keeper.operator.setSuspended("a", true);
  const { operator } = await restart(mesh);
  await put(child, "key", "v");
  await mesh.until(
    () =>
      expect(
        ann
          .warnings()
          .map((line) => say(line))
          .join(),
      ).toContain("because the customer is suspended"),
    600_000,
  );
  await expect(createTeam(ann, mesh.keeper().token(), "second")).rejects.toThrow("the customer is suspended");
  const ben = await mesh.node("ben");
  mesh.cut(ann, ben);
  await ann.close();
  await expect(redeem(ben, token)).rejects.toThrow("the customer is suspended");
  await operator.setSuspended("a", false);
  const back = await mesh.node("ann");
  await kept(mesh, back, back.open("team"));
});

it.each(["account", "team"])("a deleted %s stays away, until a later token adds it", async (what) => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { keeper, ann, root } = await keptTeam(mesh);
  const id = toHex(root.genesisHash);
  const early = mesh.keeper().token();
  expect(await keeper.operator.delete("a", what === "team" ? id.slice(0, 8) : undefined)).toEqual([id]);
  const again = await restart(mesh);
  await mesh.pass(600_000);
  expect(again.figures()).toMatchObject({ teamCount: 0, refusalCount: 1 });
  expect(await mesh.keeper().site.teams()).toEqual([]);
  await expect((await ann.keepers()).add(root, { token: early })).rejects.toThrow("has deleted this team");
  const second = createTeam(ann, early, "second").then(() => "added", String);
  expect(await second).toContain(what === "team" ? "added" : "has revoked the token");
  await (await ann.keepers()).add(root, { token: mesh.keeper().token() });
  await kept(mesh, ann, root);
});

it("a revoked token adds no team, and the account's other tokens and its teams stay", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { keeper, ann, root } = await keptTeam(mesh);
  const [leaked, other] = [5, 6].map((issuedMs) => mesh.keeper().token({ issuedMs }));
  await keeper.operator.revoke({ account: "a", issuedMs: 5 });
  const { operator } = await restart(mesh);
  await expect(createTeam(ann, leaked!, "second")).rejects.toThrow("has revoked the token");
  await createTeam(ann, other!, "third");
  await operator.revoke({ account: "a" });
  await expect(createTeam(ann, other!, "fourth")).rejects.toThrow("has revoked the token");
  await put(root, "key", "v");
  await kept(mesh, ann, root);
  expect(await mesh.keeper().leaked(["a request to add a team is refused"])).toHaveLength(1);
});
