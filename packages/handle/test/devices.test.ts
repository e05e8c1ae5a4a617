import { utf8 } from "@lattice/model";
import { logstore } from "@lattice/logstore";
import { describe, expect, it } from "vitest";
import { memoryDevices } from "../src/memory/index.ts";
import { first, get, keyOf, put, team, type } from "./team.ts";

describe("devices in memory", () => {
  it("keep their writes apart until they join again", async () => {
    const { ann, ben, cid, part, join, settled } = await team("ann", "ben", "cid");
    part("ben");
    await Promise.all([put(ann, "a"), put(ben, "b")]);
    await settled();
    expect([await get(cid, "a"), await get(cid, "b"), await get(ben, "a")]).toEqual([
      "v",
      undefined,
      undefined,
    ]);
    expect(await ann.status()).toMatchObject({ isOnline: true, isInSync: true, unconfirmedCount: 0 });
    expect(await ben.status()).toMatchObject({ isOnline: false, unconfirmedCount: 1 });
    join();
    await settled();
    expect([await get(cid, "b"), await get(ben, "a")]).toEqual(["v", "v"]);
    expect(await ben.status()).toMatchObject({
      isOnline: true,
      isInSync: true,
      unconfirmedCount: 0,
      warnings: [],
    });
  });

  it("pass writes and receipts through a third one", async () => {
    const { ann, ben, devices, part, settled } = await team("ann", "ben", "cid");
    part(devices[0]!, devices[1]);
    await put(ben, "b");
    await settled();
    expect(await get(ann, "b")).toBe("v");
    const own = await keyOf(ben);
    expect((await first(ben.watchHoldings())).map(({ seqs }) => seqs[own])).toEqual([1, 1]);
  });

  it("dial each other after `join`, without `settled`", async () => {
    const { ann, ben, part, join } = await team("ann", "ben");
    part("ann");
    await put(ann, "a");
    join();
    await first(ben.client.watch({}), ({ key }) => key.length > 0);
    expect(await get(ben, "a")).toBe("v");
  });

  it("keep their stores and files while they are closed, and are offline then", async () => {
    const { ann, ben, devices, part, settled } = await team("ann", "ben");
    await ann.client.put({ key: utf8("file"), file: await ann.uploadFile(new Blob(["content"])) });
    await settled();
    await ben.close();
    await expect(ben.status()).rejects.toMatchObject({ code: "closed" });
    await settled();
    expect((await ann.status()).isOnline).toBe(false);
    part("ben");
    const again = await devices[1]!.open(undefined, type);
    const { file } = await again.client.get({ key: utf8("file") });
    expect(await (await again.downloadFile(file!)).text()).toBe("content");
  });

  it("refuse bad arguments", async () => {
    const { devices, part } = await team("ann");
    expect(() => memoryDevices(["a", "a"])).toThrow("the same name");
    expect(() => part("anne")).toThrow("no such device: use one of ann");
    await expect(devices[0]!.open(undefined, {} as never)).rejects.toThrow("type must be a store type");
    await expect(devices[0]!.open("other", type)).rejects.toThrow('this device has no store "other"');
    await expect(devices[0]!.open("notes", { type: logstore })).rejects.toMatchObject({
      code: "failed-precondition",
    });
  });
});

describe("a device", () => {
  it("ends streams when their handle closes, and cancels a call with its signal", async () => {
    const { ann, part } = await team("ann", "ben");
    part("ann");
    await put(ann, "a");
    const cancelled = new AbortController();
    const given = ann.confirmed(cancelled);
    const open = ann.confirmed();
    cancelled.abort();
    await expect(given).rejects.toMatchObject({ code: "cancelled" });
    const statuses = ann.watchStatus();
    await statuses.next();
    const next = statuses.next();
    await Promise.all([expect(open).rejects.toMatchObject({ code: "closed" }), ann.close()]);
    expect((await next).done).toBe(true);
  });

  it("signs out only if nothing is lost, and is somebody else afterwards", async () => {
    const { ann, ben, devices, part, join, settled } = await team("ann", "ben");
    const device = devices[1]!;
    const key = await keyOf(ben);
    part("ben");
    await put(ben, "b");
    await expect(device.signOut()).rejects.toThrow(/may exist only on this device: a member must be online/);
    join();
    await settled();
    await device.signOut();
    await expect(ben.status()).rejects.toThrow("this device has signed out");
    await expect(device.open(undefined, type)).rejects.toMatchObject({ code: "not-found" });
    const again = await device.join(await ann.invite({ page: "https://example.org/notes" }), type);
    expect(await keyOf(again)).not.toBe(key);
    expect(await get(again, "b")).toBe("v");
  });
});
