import { readdirSync } from "node:fs";
import { join } from "node:path";
import { kvstore, mapOf } from "@lattice/kvstore";
import { describe, expect, test } from "vitest";
import { folderDevice, openMap, openRuntime } from "../src/index.ts";
import { dataDirectory } from "./data-directories.ts";

const OPTIONS = { listen: [{ host: "127.0.0.1" }], serve: false };
const type = { type: kvstore };

describe("a device in a folder", () => {
  test("holds the folder only while it has a handle, and keeps its stores", async () => {
    const folder = dataDirectory();
    const device = folderDevice(folder, OPTIONS);
    await expect(device.open(undefined, type)).rejects.toMatchObject({ code: "not-found" });
    const notes = await device.create("notes", type);
    const same = await device.open("notes", type);
    await notes.close();
    await mapOf(same.client).set("key", "value");
    const other = folderDevice(folder, OPTIONS);
    const own = { code: "in-use", message: expect.stringContaining("which is this program") };
    await expect(other.open(undefined, type)).rejects.toMatchObject(own);
    await expect(openMap(folder)).rejects.toMatchObject(own);
    await expect(openRuntime({ dataDirectory: folder })).rejects.toMatchObject(own);
    await same.close();
    await using again = await other.open(undefined, type);
    expect(await mapOf(again.client).get("key")).toBe("value");
  });

  test("without options, waits for the node that another device is closing", async () => {
    const folder = dataDirectory();
    const notes = await folderDevice(folder).create("notes", type);
    const closing = notes.close();
    await new Promise(setImmediate);
    await using again = await folderDevice(folder).open("notes", type);
    await closing;
    await using third = await folderDevice(folder).open("notes", type);
    expect([again.id, third.id]).toEqual([notes.id, notes.id]);
  });

  test("signs out only if a member has its writes, and keeps nothing of the person", async () => {
    const folder = dataDirectory();
    const owner = folderDevice(dataDirectory(), OPTIONS);
    const device = folderDevice(folder, OPTIONS);
    await using notes = await owner.create("notes", type);
    await expect(owner.signOut()).rejects.toThrow("may exist only on this device");
    const joined = await device.join(await notes.invite(), { ...type, name: "ben" });
    await mapOf(joined.client).set("key", "value");
    const { key } = (await joined.members()).find(({ isMe }) => isMe)!;
    await device.signOut();
    await expect(joined.status()).rejects.toThrow("signed out");
    expect(await mapOf(notes.client).get("key")).toBe("value");
    expect(readdirSync(join(folder, "stores"))).toEqual([]);
    await using next = await openRuntime({ ...OPTIONS, dataDirectory: folder });
    expect([next.node.name, Buffer.from(next.node.self).toString("hex") === key]).toEqual(["", false]);
  });
});
