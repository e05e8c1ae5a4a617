import { sha256, toHex, utf8 } from "@lattice/model";
import { kvstore, kvstoreV1 } from "@lattice/kvstore";
import { describe, expect, it } from "vitest";
import { get, inConflict, put, remove, replica, text, type KvReplica } from "./replica.ts";

const key = utf8("k");

async function versionOf(writing: Promise<{ hash: Uint8Array }>): Promise<string> {
  return toHex((await writing).hash).slice(0, 8);
}

describe("a version", () => {
  it("of a deleted key can be read and restored", async () => {
    const on = replica("a");
    const version = await versionOf(put(on, "k", "one"));
    await put(on, "k", "two");
    await remove(on, "k");
    expect(await on.methods.getVersion({ key, version })).toEqual({ value: utf8("one"), cut: false });
    await on.methods.restore({ key, version: version.toUpperCase() });
    const { writes } = await on.methods.history({ key });
    expect(writes.map(({ value }) => text(value))).toEqual(["one", undefined, "two", "one"]);
  });

  it("names the writes that it replaced, on request", async () => {
    const { alice } = await inConflict("k");
    const { heads } = await alice.methods.inspect({ key });
    await put(alice, "k", "both");
    const [asked] = (await alice.methods.history({ key, supersedes: true })).writes;
    expect(new Set(asked!.supersedes.map(toHex))).toEqual(new Set(heads.map(({ hash }) => toHex(hash))));
    expect((await alice.methods.history({ key })).writes[0]!.supersedes).toEqual([]);
  });

  it("that has lost a conflict can be read, and restoring it ends the conflict", async () => {
    const { alice } = await inConflict("k");
    const version = toHex((await alice.methods.inspect({ key })).heads[1]!.hash);
    expect(text((await alice.methods.getVersion({ key, version })).value)).toBe("of alice");
    await alice.methods.restore({ key, version });
    expect(await alice.methods.get({ key })).toEqual({ value: utf8("of alice"), conflicted: false });
  });

  it("that is a deletion has no value, and restoring it deletes the key", async () => {
    const on = replica("a");
    await put(on, "k", "one");
    const version = await versionOf(remove(on, "k"));
    await expect(on.methods.getVersion({ key, version })).rejects.toThrow("is a deletion");
    await expect(on.methods.restore({ key, version })).rejects.toThrow("already deleted");
    await put(on, "k", "two");
    await on.methods.restore({ key, version });
    expect(await get(on, "k")).toBeUndefined();
  });

  it("must be one write of this key", async () => {
    const on = replica("a");
    const digits: string[] = [];
    for (let count = 0; count < 17; count++) digits.push((await versionOf(put(on, "k", `${count}`)))[0]!);
    for (const [version, code] of [
      [await versionOf(put(on, "other", "x")), "not-found"],
      [digits.find((digit, at) => digits.indexOf(digit) !== at)!, "ambiguous"],
      ["", "invalid-argument"],
      ["latest", "invalid-argument"],
    ] as const) {
      await expect(on.methods.getVersion({ key, version })).rejects.toMatchObject({ code });
      await expect(on.methods.restore({ key, version })).rejects.toMatchObject({ code });
    }
    expect(await get(on, "k")).toBe("16");
  });
});

describe("restoring a file", () => {
  const file = { size: 1n, hash: sha256(key) as Uint8Array };

  async function replaced(): Promise<{ on: KvReplica; version: string; latest: string }> {
    const on = replica("a");
    const version = await versionOf(on.methods.put({ key, file }));
    return { on, version, latest: await versionOf(put(on, "k", "text")) };
  }

  async function restore(on: KvReplica, request: object, holdFile: () => Promise<boolean>): Promise<object> {
    const method = kvstore.methods.get("restore")!;
    if (method.kind !== "command") throw new Error("restore is a command");
    return await method.run(
      { ...on.commandContext(), holdFile },
      kvstoreV1.RestoreRequest.create({ key, ...request }),
    );
  }

  it("writes nothing if the content is gone, or if the node keeps no files", async () => {
    const { on, version } = await replaced();
    await expect(restore(on, { version }, async () => false)).rejects.toMatchObject({ code: "unavailable" });
    await expect(on.methods.restore({ key, version })).rejects.toThrow("keeps no files");
    expect(await get(on, "k")).toBe("text");
  });

  it("replaces a write that was made during the transfer, unless a condition forbids that", async () => {
    const { on, version, latest } = await replaced();
    const writeMeanwhile = async (): Promise<boolean> => (await put(on, "k", "meanwhile")).hash.length > 0;
    await expect(restore(on, { version, if: [latest] }, writeMeanwhile)).rejects.toMatchObject({
      code: "conflict",
    });
    await restore(on, { version }, writeMeanwhile);
    expect(await on.methods.get({ key })).toMatchObject({ file, conflicted: false });
  });
});
