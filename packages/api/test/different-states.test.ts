/** Members whose code gives the same writes different results. */
import type { Store } from "@lattice/kernel";
import { kvstore } from "@lattice/kvstore";
import { codeIn, idText } from "@lattice/model";
import type { Node } from "@lattice/node";
import { daemon } from "@lattice/proto";
import { describe, expect, it } from "vitest";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { createChild, createRoot, invite, opened, redeem } from "../../../test/harness/nodes/steps.ts";
import { book, SEATS, seatsWith, type Edition } from "../../../test/harness/stores/seats.ts";

const VERSIONS = "test:seats is version 1 with layout 1 here, and version 1 with layout 2 there";

function start(mesh: Mesh, name: string, edition: Edition = {}): Promise<Node> {
  return mesh.node(name, { types: [kvstore, seatsWith(edition)] });
}

/** The members that the node reports as different. */
function differing(node: Node): unknown[] {
  return node.warnings().flatMap((line) => {
    const problem = codeIn(line);
    return problem?.code === "states-differ" ? [problem.data["member"]] : [];
  });
}

/** Ann books three seats in the child `hall` of an encrypted team with a keeper. */
async function annsTeam(mesh: Mesh): Promise<{ ann: Node; root: Store; hall: Store; token: string }> {
  mesh.keeper().start();
  const ann = await start(mesh, "ann");
  await ann.setName("ann");
  const root = await createRoot(ann, "team", { isEncrypted: true });
  await (await ann.keepers()).add(root, { token: mesh.keeper().token() });
  const hall = await createChild(ann, root, "hall", { type: SEATS });
  await book(hall, 3);
  return { ann, root, hall, token: await invite(ann, root) };
}

async function join(mesh: Mesh, token: string, edition: Edition): Promise<Node> {
  const ben = await start(mesh, "ben", edition);
  await ben.setName("ben");
  await redeem(ben, token);
  await opened(ben, "hall");
  return ben;
}

/** Syncs as the command does, and returns why the team is not in sync. */
async function sync(mesh: Mesh, name: string): Promise<string[]> {
  return (await mesh.device(name).client.store.sync({ store: "team" })).missing;
}

describe("two connected members", () => {
  it("are not in sync if a child differs, and both go on working", async () => {
    await using mesh = new Mesh();
    const { ann, hall, token } = await annsTeam(mesh);
    const ben = await join(mesh, token, { layout: 2, factor: 2 });
    const { store } = mesh.device("ann").client;
    const { missing, peers } = await store.sync({ store: "team" });
    expect(missing).toEqual([expect.stringContaining(`hall": ben: it has the same writes but a different`)]);
    expect(peers.map(({ same }) => same)).toEqual([false, false]);
    expect((await store.verify({ store: idText(hall.id) })).peers).toContainEqual(
      expect.objectContaining({ verdict: daemon.PeerDigest_Verdict.DIFFERENT, versions: VERSIONS }),
    );
    expect((await store.verify({ store: "team" })).problems).toEqual([expect.stringContaining(VERSIONS)]);
    await mesh.until(() => expect([differing(ann), differing(ben)]).toEqual([["ben"], ["ann"]]));
    expect(ann.isInSync(hall, ben.self)).toBe(false);
    for (const name of ["team", "hall"])
      expect((await store.status({ store: name })).warnings).toContainEqual(
        expect.stringContaining(VERSIONS),
      );
    expect([hall.gate.blocks(), ben.open("hall").gate.blocks()]).toEqual([[], []]);

    await start(mesh, "ben", { layout: 3 });
    await mesh.until(() => ann.isInSync(hall, ben.self));
    expect([await sync(mesh, "ann"), differing(ann)]).toEqual([[], []]);
  });
});

it("a paused store is not in sync, and says how to go on", async () => {
  await using mesh = new Mesh();
  const { ann } = await annsTeam(mesh);
  await ann.close();
  await start(mesh, "ann", { limit: 2 });
  expect(await sync(mesh, "ann")).toEqual([expect.stringMatching(/hall": test:seats: .* acceptChanges$/)]);
});

it("a status has no digest while the state is incomplete", async () => {
  await using mesh = new Mesh();
  const { hall } = await annsTeam(mesh);
  const digest = async (): Promise<Uint8Array> =>
    (await mesh.device("ann").client.store.status({ store: "hall" })).stateDigest;
  const held = Promise.withResolvers<void>();
  await hall.reproject({ after: held.promise });
  const meanwhile = await digest().finally(held.resolve);
  await hall.state!.rebuilt();
  expect([meanwhile.length, (await digest()).length]).toEqual([0, 32]);
});

it("the copy of a team warns once of the history of its data, under the name of the team", async () => {
  await using mesh = new Mesh();
  await start(mesh, "ann");
  const { node } = mesh.device("ann").client;
  await node.createTeam({ name: "hall", type: SEATS, keeper: "" });
  const { warnings } = await node.copyTeam({ store: "hall", name: "copy" });
  expect(warnings).toEqual([expect.stringContaining('the whole history of "hall",')]);
});

describe("two members that meet only a keeper", () => {
  it("both report a difference, of which the keeper learns nothing", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { ann, hall, token } = await annsTeam(mesh);
    const { digest } = hall.state!.summaries.own()!;
    await sync(mesh, "ann");
    await ann.close();
    const ben = await join(mesh, token, { limit: 2 });
    await mesh.until(() => expect(differing(ben)).toEqual(["ann"]));
    // A further write does not mend the difference.
    await book(ben.open("hall"), 1);
    expect(await sync(mesh, "ben")).toEqual([expect.stringContaining("ann: it has the same writes but")]);
    await ben.close();

    const back = await start(mesh, "ann");
    expect(await sync(mesh, "ann")).toEqual([expect.stringContaining("ben: it has the same writes but")]);
    const { problems } = await mesh.device("ann").client.store.verify({ store: "team" });
    expect(problems).toEqual([expect.stringContaining("version 1 with layout 1 there")]);
    expect(back.open("hall").gate.blocks()).toEqual([]);
    const latest = back.open("hall").state!.summaries.own()!;
    await mesh.keeper().stop();
    expect(await mesh.keeper().leaked([digest, latest.digest, latest.basis])).toEqual([]);
    const offline = await start(mesh, "ann");
    await mesh.until(() => expect(differing(offline)).toEqual(["ben"]));
  });

  it.each<[Edition, string[], string[]]>([
    [{ layout: 2 }, [], []],
    [{ layout: 2, factor: 2 }, ["ben"], ["ann"]],
    [{ askedFactor: 2 }, [], []],
    [{ shownFactor: 2 }, ["ben"], ["ann"]],
  ])("compare the results of other code: %j", async (edition, atAnn, atBen) => {
    await using mesh = new Mesh();
    const { ann, token } = await annsTeam(mesh);
    await sync(mesh, "ann");
    await ann.close();
    const ben = await join(mesh, token, edition);
    await sync(mesh, "ben");
    await ben.close();
    const back = await start(mesh, "ann");
    await sync(mesh, "ann");
    expect(differing(back)).toEqual(atAnn);
    await back.close();
    const again = await start(mesh, "ben", edition);
    await sync(mesh, "ben");
    expect(differing(again)).toEqual(atBen);
  });
});
