import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { openStore } from "../../packages/kernel/src/index.ts";
import { kvstore, mapOf } from "../../packages/kvstore/src/index.ts";
import { folderDevice, openMap } from "../../packages/runtime/src/index.ts";
import { defineApp, table } from "../../packages/sdk/app/src/index.ts";
import { defineOrderedStore, jsonClient, Refusal } from "../../packages/store/src/index.ts";
import { IN_PROCESS, SharedStore, startNode } from "../harness/daemons/index.ts";
import { itGoesOnInCluster } from "./later-in-cluster.ts";
import { itGoesOnWithAccount, unpacked } from "./later-with-account.ts";
import { text } from "./text-schema.ts";

const OFFLINE = { listen: [], discovery: false, portMapping: false };

const club = defineApp({
  tables: { posts: table({ room: text, text }) },
  circleTables: { messages: table({ text }, { write: "author" }) },
  account: {},
});

interface Booking {
  seat: string;
  name: string;
}

const seats = defineOrderedStore({
  type: "example:seats",
  op: {
    "~standard": { validate: (value: unknown) => ({ value: value as Booking }) },
  },
  apply(state, { seat, name }: Booking) {
    if (state.get(seat) !== undefined) throw new Refusal("that seat is taken");
    state.set(seat, name);
  },
  read: (state) => Object.fromEntries(state.entries()),
});

itGoesOnWithAccount("0.6");
itGoesOnInCluster("0.6", { revision: 2 });

describe("what is new in the data of 0.6", () => {
  it("a store of level 0 opens with its child, and takes a write", async () => {
    const node = await startNode({ ...IN_PROCESS, directory: join(unpacked("0.6"), "ben") });
    const plain = new SharedStore(node, "plain");
    await plain.shows("get from", /^cara$/);
    await new SharedStore(node, "events").shows("count", /^1$/);
    await plain.answer("put after update");
    expect(await plain.answer("get after")).toBe("update");
    await plain.answer("store verify");
  });

  it("an edited CSV export changes its row, and adds none", async () => {
    const directory = unpacked("0.6");
    const file = join(directory, "prices.csv");
    writeFileSync(file, readFileSync(file, "utf8").replace(",b7,12.5,", ",b7,14,"));
    const node = await startNode({ ...IN_PROCESS, directory: join(directory, "ben") });
    const tracker = new SharedStore(node, "tracker");
    await tracker.shows("count prices", /^2$/);
    await tracker.answer(`store import ${file} --table prices`);
    expect(await tracker.answer("list prices")).toMatch(/ 14 +b7 +1902 .*\n.* 9 +b8 +1903 /);
    expect(await tracker.answer("count prices")).toBe("2");
  });

  it.each([
    { folder: "app-ann", onBoard: ["for the board"] },
    { folder: "app-eve", onBoard: [] },
  ])("the folder $folder has the rows of its team and of its own circles", async ({ folder, onBoard }) => {
    const device = folderDevice(join(unpacked("0.6"), folder), OFFLINE);
    const team = (await club.on({ device }).resume())!;
    onTestFinished(() => team.close());
    const others = (await team.members.ready()).filter(({ isMe }) => !isMe);
    expect(await team.tables.posts.list()).toMatchObject([{ room: "hall", text: "for all" }]);
    expect(await team.circleWith(others).tables.messages.list()).toMatchObject([{ text: "for Eve" }]);
    expect((await team.circle("board").tables.messages.list()).map((row) => row.text)).toEqual(onBoard);
  });

  it.each(["kernel-seats", "kernel-seats-copy"])("the ordered store %s keeps its order", async (name) => {
    await using store = await openStore({ directory: join(unpacked("0.6"), name), type: seats });
    expect(store.openingWarning).toBeUndefined();
    const client = jsonClient(seats, store.methods);
    await client.submit({ seat: "a2", name: "Cara" });
    // Ben has booked a1 too, but after Ann.
    expect(await client.read()).toEqual({ a1: "Ann", a2: "Cara" });
  });

  it("the maps of the kernel and of the runtime have their values", async () => {
    const directory = unpacked("0.6");
    await using store = await openStore({ directory: join(directory, "kernel-map"), type: kvstore });
    await using map = await openMap(join(directory, "map"), OFFLINE);
    expect([await mapOf(store.methods).get("in"), await map.get("in")]).toEqual(["the kernel", "a map"]);
  });
});
