import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { documents } from "../src/index.ts";
import { PAGE_COUNT, SNAPSHOT_AFTER_COUNT } from "../src/limits.ts";
import { docOn, edit, name, replicaOf, rowCount, textOn, type Replica } from "./replicas.ts";

const LARGE = "0123456789".repeat(130_000);

it("appends and inserts by characters, and merges concurrent edits", async () => {
  const ann = replicaOf("ann");
  expect(await textOn(ann)).toBeUndefined();
  await ann.methods.append({ name, text: "a😀c" });
  const bob = replicaOf("bob", ann);
  await ann.methods.insert({ name, position: 2, text: "b" });
  await bob.methods.insert({ name, position: 0, text: "<" });
  await bob.methods.insert({ name, position: 4, text: ">" });
  ann.pull(bob);
  bob.pull(ann);
  expect([await textOn(ann), await textOn(bob)]).toEqual(["<a😀bc>", "<a😀bc>"]);
});

it("recreates a document without its deleted text", async () => {
  const ann = replicaOf("ann");
  const copy = replicaOf("copy");
  const doc = new Y.Doc();
  doc.getText("body").insert(0, "pin: SECRET");
  await ann.methods.push({ name, update: Y.encodeStateAsUpdate(doc) });
  doc.getText("body").delete(4, 7);
  await ann.methods.push({ name, update: Y.encodeStateAsUpdate(doc) });
  for (const payload of documents.recreate!(ann.state.reader) as Iterable<object>) {
    expect(Buffer.from(documents.payload.toBinary(payload)).includes("SECRET")).toBe(false);
    copy.submit(payload);
  }
  await copy.methods.append({ name, field: "body", text: " none" });
  expect(await copy.methods.text({ name, field: "body" })).toEqual({ text: "pin: none" });
});

it("says what is wrong with a request", async () => {
  const { methods } = replicaOf("ann");
  const doc = new Y.Doc();
  doc.getMap("shapes").set("a", 1);
  doc.getText("title").insert(0, "hi");
  await methods.push({ name, update: Y.encodeStateAsUpdate(doc) });
  expect(await methods.text({ name, field: "title" })).toEqual({ text: "hi" });
  await expect(methods.text({ name })).rejects.toThrow('one of "shapes", "title"');
  await expect(methods.append({ name, field: "shapes", text: "x" })).rejects.toThrow("is not a Y.Text");
  await expect(methods.insert({ name, field: "title", position: 3, text: "x" })).rejects.toThrow(
    "from 0 to 2",
  );
  await expect(methods.append({ name: "", text: "x" })).rejects.toThrow("give the name");
  await expect(methods.push({ name, update: Uint8Array.of(9) })).rejects.toThrow("the update is damaged");
  await expect(methods.setAwareness({ name, state: "[" })).rejects.toThrow("JSON object");
  await expect(methods.compact({ name: "note" })).rejects.toThrow("there is no document");
});

it("lists names by prefix and in pages", async () => {
  const ann = replicaOf("ann");
  const names = Array.from({ length: PAGE_COUNT + 1 }, (_, at) => `n${at}`).sort();
  for (const each of ["a", "a", "z", ...names]) ann.submit({ name: each, update: Uint8Array.of(0, 0) });
  expect((await ann.methods.list({})).names.slice(0, 2)).toEqual(["a", "n0"]);
  const first = await ann.methods.list({ prefix: "n" });
  const second = await ann.methods.list({ prefix: "n", cursor: first.next });
  expect([...first.names, ...second.names]).toEqual(names);
  expect(second.next).toHaveLength(0);
});

describe("a snapshot", () => {
  it("keeps the state small, and spares updates that it has not seen", async () => {
    const ann = replicaOf("ann");
    await ann.methods.append({ name, text: "." });
    const bob = replicaOf("bob", ann);
    await bob.methods.insert({ name, position: 0, text: "bob" });
    for (let count = 0; count < SNAPSHOT_AFTER_COUNT + 9; count++)
      await ann.methods.append({ name, text: "a" });
    expect(rowCount(ann)).toBe(11);
    bob.pull(ann);
    expect(await textOn(bob)).toBe(`bob.${"a".repeat(SNAPSHOT_AFTER_COUNT + 9)}`);
  });

  it("spares the first part of a large update whose rest is on its way", async () => {
    const ann = replicaOf("ann");
    const bob = replicaOf("bob");
    await ann.methods.append({ name, text: LARGE });
    bob.apply(ann.log[0]!);
    await bob.methods.compact({ name });
    bob.pull(ann);
    expect((await textOn(bob)) === LARGE).toBe(true);
  });

  it("may be larger than a write, and replaces nothing until it is complete", async () => {
    const ann = replicaOf("ann");
    await ann.methods.append({ name, text: LARGE });
    await ann.methods.compact({ name });
    expect([ann.log.length, rowCount(ann)]).toEqual([6, 3]);
    const bob = replicaOf("bob");
    for (const [at, entry] of ann.log.entries()) {
      bob.apply(entry);
      expect((await docOn(bob)).getText("text").length).toBe(at < 2 ? 0 : LARGE.length);
    }
  });
});

describe("a revocation", () => {
  async function vandalized(): Promise<{ ann: Replica; cut: (replica: Replica) => void }> {
    const ann = replicaOf("ann");
    await ann.methods.append({ name, text: "good words" });
    const eve = replicaOf("eve", ann);
    await edit(eve, (text) => text.delete(0, 5));
    await eve.methods.append({ name, text: " SPAM" });
    await eve.methods.compact({ name });
    ann.pull(eve);
    await ann.methods.insert({ name, position: 8, text: "!" });
    expect(await textOn(ann)).toBe("words SP!AM");
    const changes = eve.log.slice(1).map(({ op }) => ({ id: op.id, role: "cut" as const }));
    return { ann, cut: (replica) => replica.reapply(changes) };
  }

  it("takes back the cut edits, and keeps the edits that others made inside them", async () => {
    const { ann, cut } = await vandalized();
    cut(ann);
    expect(await textOn(ann)).toBe("good words!");
  });

  it("also takes them out of earlier snapshots, and later snapshots work", async () => {
    const { ann, cut } = await vandalized();
    await ann.methods.compact({ name });
    cut(ann);
    expect(await textOn(ann)).toBe("good words!");
    await ann.methods.compact({ name });
    expect([await textOn(ann), rowCount(ann)]).toEqual(["good words!", 1]);
  });

  it("gives the same text on a node that gets the edits already cut, and in a copy", async () => {
    const { ann, cut } = await vandalized();
    cut(ann);
    const bob = replicaOf("bob");
    for (const entry of ann.log) {
      bob.apply(entry);
      await textOn(bob);
    }
    const copy = replicaOf("copy");
    for (const payload of documents.recreate!(ann.state.reader)) copy.submit(payload as object);
    expect([await textOn(bob), await textOn(copy)]).toEqual(["good words!", "good words!"]);
  });
});
