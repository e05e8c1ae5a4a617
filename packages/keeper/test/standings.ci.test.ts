/** What a node says about the copy of a keeper is true. */
import { toHex, utf8 } from "@lattice/model";
import { describe, expect, it } from "vitest";
import { contentOf, join, put, putFile, readFile } from "../../../test/harness/nodes/client-steps.ts";
import type { Device } from "../../../test/harness/nodes/device.ts";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { backUpKeeper, founded, NOTES, onKeeper, started, TEAM, warningsOf, withPhrase } from "./scene.ts";

const WINDOW_MS = 20_000;
const SLOW_MS = 90_000;
const CONTENT = utf8("the content of a file");

async function keeperTexts({ client }: Device): Promise<(string | undefined)[]> {
  return (await client.store.listKeepers(TEAM)).keepers.map(({ summary }) => summary);
}

describe("an admin that keeps only some children", () => {
  it("moves to another keeper without losing the others", async () => {
    await using mesh = new Mesh();
    const { ann, recover } = await founded(mesh, { windowMs: WINDOW_MS });
    const file = await putFile(ann, "photo", CONTENT);
    await ann.client.store.erase(NOTES);
    await onKeeper(ann);
    await ann.client.store.syncChildren({ ...TEAM, pattern: "none" });
    await ann.client.store.delete(NOTES);
    mesh.keeper("new").start();
    await ann.client.store.addKeeper({ ...TEAM, token: mesh.keeper("new").token() });
    await mesh.pass(5_000);
    expect(await keeperTexts(ann)).toEqual(Array(2).fill('unknown: this node cannot check "team/notes"'));

    await ann.client.store.removeKeeper({ ...TEAM, keeper: toHex(mesh.keeper().self) });
    await mesh.keeper().stop();
    await onKeeper(ann);
    const { link } = await ann.client.store.link(TEAM);
    await ann.stop();
    const tablet = await recover("tablet", link);
    expect(await readFile(tablet, file)).toEqual(CONTENT);
  });
});

describe("a keeper that has just come back", () => {
  /** It has confirmed a write that its backup lacks. */
  async function confirmed(mesh: Mesh) {
    const { ann, recover } = await founded(mesh);
    await onKeeper(ann);
    const restore = await backUpKeeper(mesh);
    await put(ann, "rent");
    await onKeeper(ann);
    const contentOnKeeper = async (): Promise<unknown> => {
      mesh.cut(ann, mesh.keeper());
      await ann.stop();
      return await contentOf(await recover());
    };
    return { ann, restore, contentOnKeeper };
  }

  async function isPromised({ client }: Device): Promise<boolean> {
    const { keepers } = await client.store.listKeepers(TEAM);
    return keepers.some(({ live, summary }) => live && summary === "has everything");
  }

  it.each<[string, (ann: Device) => Promise<boolean>]>([
    ["the list of keepers", isPromised],
    ["a wait", (ann) => onKeeper(ann).then(() => true)],
    [
      "the list of receipts",
      async ({ client }) =>
        (await client.store.receipts({ ...TEAM, refresh: true })).members[0]!.verdict === "complete",
    ],
  ])("has a lost write again when %s says so", async (_, saysSo) => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { ann, restore, contentOnKeeper } = await confirmed(mesh);
    mesh.cut(ann, mesh.keeper());
    await restore();
    mesh.network.delay("keeper", ann.name, 400);
    mesh.heal(ann, mesh.keeper());
    await mesh.until(async () => (await ann.client.store.receipts(TEAM)).members[0]!.live);
    await mesh.until(() => saysSo(ann));
    expect(await contentOnKeeper()).toEqual({ rent: "v" });
  });

  it("is dialled by a wait for two copies, if the only other member lacks the write", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { ann, invite, recover } = await founded(mesh);
    await (await invite("ben")).stop();
    const restore = await backUpKeeper(mesh);
    await put(ann, "rent");
    await onKeeper(ann);
    await mesh.keeper().stop();
    await mesh.pass(SLOW_MS);
    await restore();
    await ann.client.store.wait({ ...TEAM, members: ["2"], timeoutMs: 20_000n });
    mesh.cut(ann, mesh.keeper());
    await ann.stop();
    expect(await contentOf(await recover())).toEqual({ rent: "v" });
  });

  it("is not online through a session whose end has gone unnoticed", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { ann, restore, contentOnKeeper } = await confirmed(mesh);
    mesh.network.lose("keeper", { machine: true });
    await restore();
    await mesh.until(() => isPromised(ann), SLOW_MS);
    expect(await contentOnKeeper()).toEqual({ rent: "v" });
  });
});

describe("a keeper that sends frames, but does not answer in time", () => {
  it("is not online if those were its last ones before a crash", async () => {
    await using mesh = new Mesh();
    const { ann } = await founded(mesh);
    await onKeeper(ann);
    mesh.network.delay("keeper", ann.name, 400);
    // The answer to this request arrives after the crash.
    const earlier = ann.client.store.listKeepers(TEAM);
    await mesh.pass(100);
    mesh.network.lose("keeper", { machine: true });
    expect((await ann.client.store.listKeepers(TEAM)).keepers).toMatchObject([{ live: false }]);
    await earlier;
  });

  it("is online if the request waits behind a long upload", async () => {
    await using mesh = new Mesh();
    mesh.keeper().start();
    const [ann] = await withPhrase(mesh, "ann");
    await ann.node.createStore({ name: "team", type: "core:kvstore", parent: undefined, isEncrypted: true });
    await ann.client.store.addKeeper({ ...TEAM, token: mesh.keeper().token() });
    mesh.network.throttle(ann.name, "keeper", 10);
    for (let at = 0; at < 20; at++) await put(ann, `key ${at}`, "v".repeat(10_000), "team");
    const { keepers } = await ann.client.store.listKeepers(TEAM);
    expect(keepers).toMatchObject([{ live: true }]);
    expect(keepers[0]!.summary).not.toBe("has everything");
  });
});

describe("a restored keeper on a rival checkpoint", () => {
  /** Ben was away. He and the keeper have gone on from the start, and Ann has no archive of that any more. */
  async function split(mesh: Mesh) {
    const { ann, invite } = await founded(mesh, { windowMs: WINDOW_MS });
    const ben = await invite("ben", "admin");
    const restore = await backUpKeeper(mesh);
    await ben.stop();
    await put(ann, "ann");
    await mesh.pass(WINDOW_MS + 1_000);
    await ann.client.store.prune(NOTES);
    await put(ann, "latest");
    await mesh.pass(SLOW_MS);
    await onKeeper(ann);
    await ann.stop();
    await restore();
    await ben.start();
    await put(ben, "ben");
    await mesh.pass(WINDOW_MS + 5_000);
    await ben.client.store.prune(NOTES);
    await mesh.pass(SLOW_MS);
    await ben.stop();
    await ann.start();
    await mesh.until(() => warningsOf(ann).length > 0);
    return { ann, ben };
  }

  it("does not count for the writes that it had confirmed", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { ann } = await split(mesh);
    await expect(onKeeper(ann, 3_000n)).rejects.toThrow('is on another checkpoint of "team/notes"');
    expect(await keeperTexts(ann)).toEqual([
      expect.stringMatching(/^lacks \d+ writes, is on another checkpoint/),
    ]);
    await mesh.keeper().stop();
    await ann.start();
    await expect(onKeeper(ann, 3_000n)).rejects.toMatchObject({ code: "timeout" });
  });

  it("gives way when an admin follows the advice", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { ann, ben } = await split(mesh);
    await ann.client.store.prune(NOTES);
    await mesh.until(() =>
      expect(warningsOf(ann)).toEqual([expect.stringContaining("must replace checkpoint")]),
    );
    await ann.client.store.prune({
      ...NOTES,
      replace: /replace checkpoint (\w+)/.exec(warningsOf(ann)[0]!)![1]!,
    });
    await onKeeper(ann);
    expect([await keeperTexts(ann), warningsOf(ann)]).toEqual([["has everything"], []]);
    await ann.stop();
    await ben.start();
    await mesh.until(async () => expect(await contentOf(ben)).toEqual({ ann: "v", latest: "v" }));
    await mesh.until(() =>
      expect(warningsOf(ben)).toEqual([expect.stringContaining("only in this node's archives")]),
    );
  });
});

describe("a full quota", () => {
  it("shows in the check of the root, also after a checkpoint", async () => {
    await using mesh = new Mesh();
    const { ann } = await founded(mesh, { windowMs: WINDOW_MS });
    await onKeeper(ann);
    await mesh.pass(10);
    await ann.client.store.addKeeper({ ...TEAM, token: mesh.keeper().token({ quotaBytes: 1 }) });
    for (let count = 0; count < 20; count++) await put(ann, `k${count}`, "v".repeat(50_000));
    await mesh.pass(WINDOW_MS + 1_000);
    await ann.client.store.prune(NOTES);
    await mesh.pass(5_000);

    const { members } = await ann.client.store.why(TEAM);
    expect(members[0]!.steps.at(-1)).toMatchObject({
      verdict: "warning",
      text: expect.stringContaining("full quota"),
    });
    const { concerns, inSync } = await ann.client.node.attention({});
    expect(inSync).toBe(false);
    expect(concerns).toContainEqual(
      expect.objectContaining({
        verdict: "warning",
        text: expect.stringContaining("may exist only on this node"),
      }),
    );
  });
});

it("names a slow clock at a join, which ends by itself once that is corrected", async () => {
  await using mesh = new Mesh();
  const { ann } = await founded(mesh);
  await put(ann, "k");
  const { token } = await ann.client.store.invite(TEAM);
  const ben = await started(mesh, "ben");
  ben.clock.jump(-600_000);
  await expect(join(ben, token)).rejects.toThrow(
    /cannot finish the join, because this computer's clock is .* behind/,
  );
  ben.clock.correct();
  await mesh.until(async () => expect(await contentOf(ben)).toEqual({ k: "v" }), SLOW_MS);
});
