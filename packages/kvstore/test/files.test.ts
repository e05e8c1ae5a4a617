import { FILE_BYTES_MAX, sha256, toHex, utf8 } from "@lattice/model";
import { kvstore, mapOf } from "@lattice/kvstore";
import { describe, expect, it } from "vitest";
import { put, remove, replica, text, type KvReplica } from "./replica.ts";

const key = utf8("k");
const [ONE, TWO] = [1n, 2n].map((size) => ({ size, hash: sha256(utf8(`${size}`)) as Uint8Array }));

function referred(on: KvReplica): string[] {
  return [...kvstore.files!.inState(on.state)].map(({ name, size }) => `${text(name)}:${size}`).toSorted();
}

describe("a file as a value", () => {
  it("shows in every query, with an empty value", async () => {
    const on = replica("a");
    await on.methods.put({ key, file: ONE! });
    const content = { value: new Uint8Array(), file: ONE };
    expect(await on.methods.get({ key })).toMatchObject(content);
    expect((await on.methods.list({})).entries).toMatchObject([content]);
    expect((await on.methods.inspect({ key })).heads).toMatchObject([content]);
    expect((await on.methods.history({ key })).writes).toMatchObject([content]);
    expect((await on.methods.watch({})[Symbol.asyncIterator]().next()).value).toMatchObject(content);
    expect(await mapOf(on.methods).has("k")).toBe(true);
    await expect(mapOf(on.methods).get("k")).rejects.toThrow('"k" is a file');
  });

  it("counts while it is a head, also one that has lost, and not in the history", async () => {
    const a = replica("a");
    const b = replica("b");
    const { hash } = await a.methods.put({ key, file: ONE! });
    await b.methods.batch({ writes: [{ key: utf8("other"), file: ONE! }] });
    await b.methods.put({ key, file: TWO! });
    a.pull(b);
    expect(referred(a)).toEqual(["k:1", "k:2", "other:1"]);
    await a.methods.resolve({ key, head: toHex(hash) });
    expect(referred(a)).toEqual(["k:1", "other:1"]);
    await put(a, "k", "text");
    await remove(a, "other");
    expect(referred(a)).toEqual([]);
  });

  it("counts again when a revocation cuts the write that replaced it", async () => {
    const a = replica("a");
    const d = replica("d");
    await a.methods.put({ key, file: ONE! });
    d.pull(a);
    await d.methods.put({ key, file: TWO! });
    d.reapply([{ id: d.log.at(-1)!.op.id, role: "cut" }]);
    expect(referred(d)).toEqual(["k:1"]);
  });

  it("alone needs schema 2, so that a store takes other writes before its migration", () => {
    const write = { key, value: new Uint8Array(), supersedes: [] };
    expect(kvstore.firstSchema).toBe(1);
    expect(kvstore.schemaOf!({ writes: [write] })).toBe(1);
    expect(kvstore.schemaOf!({ writes: [write, { ...write, file: ONE }] })).toBe(2);
  });

  it("is refused beside a value, with a short hash or above 1 GiB", async () => {
    const { methods } = replica("a");
    await expect(methods.put({ key, value: key, file: ONE! })).rejects.toThrow("either a value or a file");
    await expect(methods.put({ key, file: { size: 1n, hash: key } })).rejects.toThrow("a hash of 32 bytes");
    await expect(methods.put({ key, file: { ...ONE!, size: BigInt(FILE_BYTES_MAX + 1) } })).rejects.toThrow(
      "1 GiB",
    );
  });
});
