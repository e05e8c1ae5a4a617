/** Maps with a real keeper. */
import { randomBytes } from "node:crypto";
import { cpSync } from "node:fs";
import { methodsOfStore } from "@lattice/api";
import { kvstore, KvStoreClient, mapOf } from "@lattice/kvstore";
import { utf8 } from "@lattice/model";
import { Node } from "@lattice/node";
import { defineOrderedStore, jsonClient } from "@lattice/store";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { until } from "../../../../test/harness/until.ts";
import { folderDevice, moveToKeeper, openMap, type OpenMapOptions } from "../../src/index.ts";
import { keeperToken, openKeeper } from "../../src/keeper/index.ts";
import { dataDirectory } from "../data-directories.ts";

const LOCAL = { listen: [{ host: "127.0.0.1" }], discovery: false, portMapping: false, serve: false };

async function open(folder: string, options: OpenMapOptions = {}) {
  const map = await openMap(folder, { ...LOCAL, ...options });
  onTestFinished(() => map.close());
  return map;
}

async function startKeeper(limits: { quotaBytes?: number } = {}) {
  const folder = dataDirectory();
  const listen = [{ host: "127.0.0.1", port: 0 }];
  const running = await openKeeper({ dataDirectory: folder, listen, browsers: false });
  onTestFinished(() => running.close());
  return { running, keeper: keeperToken({ dataDirectory: folder, account: "maps", ...limits }) };
}

async function plainMap(): Promise<string> {
  const folder = dataDirectory();
  await using map = await open(folder);
  await map.set("city", "Bern");
  return folder;
}

describe("a map with a keeper", () => {
  test("syncs between devices that are never online together", async () => {
    const { keeper } = await startKeeper();
    const laptop = dataDirectory();
    const phone = dataDirectory();
    const first = await open(laptop, { keeper });
    await first.set("from", "laptop");
    const invite = await first.invite();
    await first.confirmed();
    await first.close();

    const joined = await open(phone, { invite, keeper });
    expect(joined).toMatchObject({ isEncrypted: true, joinProblems: [] });
    expect(await joined.get("from")).toBe("laptop");
    await joined.set("from", "phone");
    await joined.confirmed();
    await joined.close();

    const again = await open(laptop, { keeper });
    await again.synced();
    expect([again.id, await again.get("from")]).toEqual([first.id, "phone"]);
  });

  test("warns at the close that a full keeper has refused its writes", async () => {
    const { keeper } = await startKeeper({ quotaBytes: 1 << 20 });
    const folder = dataDirectory();
    const emitWarning = vi.spyOn(process, "emitWarning").mockReturnValue();
    onTestFinished(() => emitWarning.mockRestore());
    await using taken = await open(folder, { keeper });
    await taken.set("key", "taken");
    await taken.close();
    expect(emitWarning.mock.calls).toEqual([]);

    const map = await open(folder);
    for (let count = 0; count < 12; count++) await map.set(`k${count}`, randomBytes(400_000));
    await until(async () => expect(JSON.stringify((await map.status()).warnings)).toContain("quota is full"));
    await map.set("key", "refused");
    await map.close();
    expect(emitWarning.mock.calls).toEqual([
      [
        expect.stringMatching(/^writes are saved here, not synced: keeper .* its quota is full/),
        "LatticeWarning",
      ],
    ]);
  });

  test("counts only new writes as unsent when its only member writes before it connects", async () => {
    const { keeper, running } = await startKeeper();
    const folder = dataDirectory();
    const first = await open(folder, { keeper });
    await first.set("key", "sent");
    await first.confirmed();
    const sent = first.runtime.node.entries()[0]!.store!.ownChain.tip();
    await first.close();
    await running.close();
    const again = await open(folder);
    await again.set("key", "unsent");
    expect(again.runtime.node.entries()[0]!.store!.history.tips()).toEqual([sent]);
  });

  test("needs the keeper only at first, and never changes its keepers", async () => {
    const { keeper, running } = await startKeeper();
    const folder = dataDirectory();
    await (await open(folder, { keeper })).close();
    await running.close();
    for (const options of [{ keeper }, {}]) {
      await using map = await open(folder, options);
      await map.set("key", "value");
      expect(map).toMatchObject({ isEncrypted: true, joinProblems: [] });
    }
    const other = await open(folder, { keeper: (await startKeeper()).keeper });
    expect(other.joinProblems).toMatchObject([{ text: expect.stringContaining("addKeeper") }]);
  });

  test("is not created if the keeper is down or refuses", async () => {
    const down = await startKeeper();
    const up = await startKeeper();
    await down.running.close();
    const folder = dataDirectory();
    await expect(open(folder, { keeper: down.keeper })).rejects.toThrow("cannot reach the keeper");
    await expect(open(folder, { keeper: up.keeper.slice(0, -9) })).rejects.toThrow("incomplete or damaged");
    await expect(open(folder, { keeper: "" })).rejects.toThrow("give the token of a keeper");
    await expect(open(folder, { keeper: up.running.addresses[0] })).rejects.toThrow("the keeper refuses");
    const map = await open(folder, { keeper: up.keeper });
    expect(map.runtime.node.entries()).toHaveLength(1);
  });
});

test.each(["knows", "does not know"])(
  "a member that %s of its removal returns with a new invite",
  async (knows) => {
    const ann = await open(await plainMap());
    const folder = dataDirectory();
    const invite = await ann.invite();
    const before = await open(folder, { invite });
    await before.rename("Ben");
    await before.confirmed();
    if (knows !== "knows") await before.close();
    await ann.remove("Ben");
    if (knows === "knows") {
      await until(async () => expect((await before.status()).problems).toMatchObject([{ code: "removed" }]));
      await before.close();
      await expect(open(folder, { invite })).rejects.toThrow("it cannot join again");
    }
    const ben = await open(folder, { invite: await ann.invite() });
    await ben.set("city", "Basel");
    await ben.confirmed();
    expect(await ann.get("city")).toBe("Basel");
  },
);

describe("a plain map", () => {
  test("moves to a keeper, and its members follow with new invites", async () => {
    const { keeper } = await startKeeper();
    const ann = await plainMap();
    const ben = dataDirectory();
    await expect(open(ann, { keeper })).rejects.toThrow("call moveToKeeper");
    const old = await open(ann);
    await expect(old.addKeeper({ token: keeper })).rejects.toThrow("moveToKeeper");
    await old.rename("Ann");
    const oldInvite = await old.invite();
    const bens = await open(ben, { invite: oldInvite });
    await bens.rename("Ben");
    await bens.confirmed();
    await old.close();
    await bens.set("late", "from Ben");

    const moved = await moveToKeeper(ann, { ...LOCAL, keeper });
    expect(moved.problems).toMatchObject([{ text: expect.stringContaining("give new invites to Ben") }]);
    await until(() => expect(bens.set("lost", "")).rejects.toThrow("ask Ann for an invite"));
    await bens.close();
    await expect(open(ben, { invite: oldInvite })).rejects.toThrow("ask Ann for a new invite");
    await expect(moveToKeeper(ben, { ...LOCAL, keeper })).rejects.toThrow("ask Ann for a new invite");
    expect(await moveToKeeper(ann, { ...LOCAL, keeper })).toMatchObject({
      id: moved.id,
      problems: [moved.problems[0], { text: expect.stringContaining("Ben could not be reached") }],
    });

    const map = await open(ann);
    expect(map).toMatchObject({ id: moved.id, isEncrypted: true });
    const invite = await map.invite();
    await map.close();
    for (const options of [{ invite }, {}, { invite: oldInvite, keeper }]) {
      await using joined = await open(ben, options);
      expect([await joined.get("city"), await joined.get("late")]).toEqual(["Bern", "from Ben"]);
    }
  });

  test("stays as it is if the keeper is down, a member is offline, or a writer asks", async () => {
    const down = await startKeeper();
    const { keeper } = await startKeeper();
    await down.running.close();
    const ann = await plainMap();
    const ben = dataDirectory();
    await expect(moveToKeeper(ann, { ...LOCAL, keeper: down.keeper })).rejects.toThrow("cannot reach");
    const map = await open(ann);
    await map.set("city", "Basel");
    await (await open(ben, { invite: await map.invite() })).close();
    await map.close();
    await expect(moveToKeeper(ben, { ...LOCAL, keeper })).rejects.toThrow("only an admin");
    await expect(moveToKeeper(ann, { ...LOCAL, keeper })).rejects.toThrow("pass acceptOffline");
    const { problems } = await moveToKeeper(ann, { ...LOCAL, keeper, acceptOffline: true });
    expect(problems[0]!.text).toContain("left behind");
    expect(problems.at(-1)!.text).toContain("may still write to the original");
  });

  test("refuses the writes of a member during the copy", async () => {
    const { keeper } = await startKeeper();
    const ann = await plainMap();
    const old = await open(ann);
    const bens = await open(dataDirectory(), { invite: await old.invite() });
    await old.close();
    let late: unknown;
    const spy = vi.spyOn(Node.prototype, "createTeam").mockImplementationOnce(async function (
      this: Node,
      team,
    ) {
      late = await bens.set("late", "").catch((error: unknown) => error);
      return await this.createTeam(team);
    });
    onTestFinished(() => spy.mockRestore());
    await moveToKeeper(ann, { ...LOCAL, keeper });
    expect(late).toMatchObject({ message: expect.stringContaining("archived") });
  });

  test("fetches the file of a member after the archive, and gives it to the keeper", async () => {
    const { keeper } = await startKeeper();
    const ann = await plainMap();
    const old = await open(ann);
    const bens = await open(dataDirectory(), { invite: await old.invite() });
    await old.close();
    const file = await bens.uploadFile(new Blob(["content"]));
    const methods = methodsOfStore(bens.runtime.client, { store: bens.id, service: KvStoreClient });
    await methods.put({ key: utf8("photo"), file });
    const { id, problems } = await moveToKeeper(ann, { ...LOCAL, keeper });
    expect(problems).toMatchObject([{ text: expect.stringContaining("give new invites") }]);
    const { node } = (await open(ann)).runtime;
    const { parts, onlyHereFileCount } = await node.custody.report(node.open(id));
    expect(parts).toMatchObject([{ fileCount: 1, absentFileCount: 0 }]);
    expect(onlyHereFileCount).toBe(0);
  });

  test("says if the keeper lacks the copy, also in a repeated call, or is another one", async () => {
    const { keeper, running } = await startKeeper();
    const folder = await plainMap();
    const spy = vi.spyOn(Node.prototype, "createTeam").mockImplementationOnce(function (this: Node, team) {
      const onDrafted: typeof team.onDrafted = async (draft) => {
        await team.onDrafted!(draft);
        await running.close();
      };
      return this.createTeam({ ...team, onDrafted });
    });
    onTestFinished(() => spy.mockRestore());
    const lacks = { text: expect.stringContaining("the keeper has not confirmed") };
    expect((await moveToKeeper(folder, { ...LOCAL, keeper })).problems).toMatchObject([lacks]);
    const { problems } = await moveToKeeper(folder, { ...LOCAL, keeper: (await startKeeper()).keeper });
    expect(problems).toMatchObject([{ text: expect.stringContaining("does not use this keeper") }, lacks]);
  });

  test("is not hidden by an empty map beside it, when another member has moved it", async () => {
    const { keeper } = await startKeeper();
    const ann = await plainMap();
    const ben = dataDirectory();
    const old = await open(ann);
    const bens = await open(ben, { invite: await old.invite() });
    for (const { runtime } of [old, bens])
      await runtime.node.createStore({ name: "", type: kvstore.type, parent: undefined });
    await old.close();
    await moveToKeeper(ann, { ...LOCAL, keeper });
    await bens.close();
    await expect(open(ben)).rejects.toThrow("for a new invite");
    const invite = await (await open(ann)).invite();
    expect(await (await open(ben, { invite })).get("city")).toBe("Bern");
  });

  test("moves again after a crash before the copy is drafted", async () => {
    const { keeper } = await startKeeper();
    const folder = await plainMap();
    const crashed = dataDirectory();
    const spy = vi.spyOn(Node.prototype, "createTeam").mockImplementationOnce(function (this: Node, team) {
      const fill: typeof team.fill = async (draft, create) => {
        await team.fill!(draft, create);
        cpSync(folder, crashed, { recursive: true, filter: (path) => !path.includes("lattice.lock") });
      };
      return this.createTeam({ ...team, fill });
    });
    onTestFinished(() => spy.mockRestore());
    await moveToKeeper(folder, { ...LOCAL, keeper });

    await expect(open(crashed, { keeper })).rejects.toThrow("call moveToKeeper");
    {
      await using map = await open(crashed);
      expect(map.joinProblems).toMatchObject([
        { text: expect.stringContaining("interrupted, call it again") },
      ]);
    }
    await moveToKeeper(crashed, { ...LOCAL, keeper });
    const map = await open(crashed, { keeper });
    expect([await map.get("city"), map.joinProblems]).toEqual(["Bern", []]);
  });

  test("moves again after a crash between the archive and the copy", async () => {
    const { keeper } = await startKeeper();
    const folder = await plainMap();
    const crashed = dataDirectory();
    const spy = vi.spyOn(Node.prototype, "createTeam").mockImplementationOnce(function (this: Node, team) {
      const onDrafted: typeof team.onDrafted = async (draft) => {
        await team.onDrafted!(draft);
        cpSync(folder, crashed, { recursive: true, filter: (path) => !path.includes("lattice.lock") });
      };
      return this.createTeam({ ...team, onDrafted });
    });
    onTestFinished(() => spy.mockRestore());
    await moveToKeeper(folder, { ...LOCAL, keeper });

    await expect(open(crashed)).rejects.toThrow("was interrupted: call moveToKeeper again");
    await moveToKeeper(crashed, { ...LOCAL, keeper });
    expect(await (await open(crashed, { keeper })).get("city")).toBe("Bern");
  });
});

test("a store of a folder's device moves with its name and its children", async () => {
  const { keeper } = await startKeeper();
  const folder = dataDirectory();
  const device = folderDevice(folder, LOCAL);
  const type = { type: kvstore };
  {
    await using notes = await device.create("notes", type);
    await using drafts = await notes.createChild("drafts", type);
    await mapOf(drafts.client).set("key", "value");
    await (await device.create("other", type)).close();
  }
  await expect(moveToKeeper(folder, { ...LOCAL, keeper })).rejects.toThrow("the option store; their ids are");
  const moved = await moveToKeeper(folder, { ...LOCAL, keeper, store: "notes" });
  expect(moved.problems).toEqual([]);
  await using notes = await device.open("notes", type);
  await using drafts = await notes.child("drafts", type);
  expect([notes.id, notes.isEncrypted, await mapOf(drafts.client).get("key")]).toEqual([
    moved.id,
    true,
    "value",
  ]);
});

test("a move without an offline member does not give that member's entries to the mover", async () => {
  const type = defineOrderedStore({
    type: "test:seat",
    op: { "~standard": { validate: (value) => ({ value }) } },
    apply: (state, _op, { person }) => state.set("holder", person),
    read: (state) => state.get("holder") ?? null,
  });
  const { keeper } = await startKeeper();
  const folder = dataDirectory();
  {
    await using anns = await folderDevice(folder, LOCAL).create("seat", { type });
    await using bens = await folderDevice(dataDirectory(), LOCAL).join(await anns.invite(), { type });
    await jsonClient(type, bens.client).submit({});
    await bens.confirmed();
  }
  const moving = moveToKeeper(folder, { ...LOCAL, keeper, types: [type], acceptOffline: true });
  await expect(moving).rejects.toThrow("recreate");
});
