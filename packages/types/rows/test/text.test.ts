import { MemoryReplica } from "@lattice/testkit";
import { LatticeProvider } from "@lattice/yjs/provider";
import { expect, onTestFinished, test } from "vitest";
import * as Y from "yjs";
import { until } from "../../../../test/harness/until.ts";
import { rows } from "../src/index.ts";
import { textClient } from "../src/text-client.ts";
import { DELETE, fieldsOf, INSERT, pair, RESTORE, rowOf, sync, write, type Replica } from "./replicas.ts";

async function open(on: Replica, id = "a"): Promise<LatticeProvider> {
  const provider = new LatticeProvider(
    textClient(on.methods, { table: "t", id, field: "body" }),
    "any",
    new Y.Doc(),
    { mergeMs: 0 },
  );
  onTestFinished(() => provider.destroy());
  await provider.whenSynced;
  return provider;
}

async function type(provider: LatticeProvider, text: string): Promise<void> {
  const shared = provider.doc.getText("text");
  shared.insert(shared.length, text);
  await provider.flush();
}

async function bodyOf(on: Replica, id = "a"): Promise<unknown> {
  return JSON.parse((await on.methods.get({ table: "t", id })).row!.fields).body;
}

test("editors merge their letters and see cursors, and an edit beside a deletion keeps the row", async () => {
  const [ann, ben] = await pair({ title: "a" });
  const first = await open(ann);
  const second = await open(ann);
  await type(first, "Hello");
  first.awareness.setLocalState({ name: "Ann" });
  await until(() =>
    expect(second.awareness.getStates().get(first.doc.clientID)).toMatchObject({ name: "Ann" }),
  );
  await write(ben, { kind: DELETE });
  sync(ann, ben);
  await type(await open(ben), " world");
  ann.pull(ben);
  await until(() => expect(second.doc.getText("text").toJSON()).toBe("Hello world"));
  expect(await fieldsOf(ben)).toEqual({ title: "a" });
  expect((await ben.methods.tables({})).tables[0]!.fields).toContainEqual({
    name: "body",
    kind: "text",
    count: 1,
  });
});

test("a restored row has its text, but a new one of the same id has not, and stops the old editors", async () => {
  const [ann] = await pair();
  const provider = await open(ann);
  await type(provider, "old");
  await write(ann, { kind: DELETE });
  const waiting = await open(ann);
  await write(ann, { kind: RESTORE });
  await until(() => expect(waiting.doc.getText("text").toJSON()).toBe("old"));
  const stopped = new Promise((resolve) => provider.on("error", resolve));
  await write(ann, { kind: DELETE }, { kind: INSERT });
  expect(await stopped).toMatchObject({ code: "not-found" });
  expect(await bodyOf(ann)).toBeUndefined();
  expect((await open(ann)).doc.getText("text").toJSON()).toBe("");
});

test("a text that takes several writes leaves one tip", async () => {
  const [ann] = await pair();
  await type(await open(ann), "x".repeat(600_000));
  expect(await bodyOf(ann)).toHaveLength(600_000);
  expect((await rowOf(ann))!.tips).toEqual([{ author: ann.author, seq: 3 }]);
});

test("a cut edit disappears, and the letters after it stay", async () => {
  const [ann, ben] = await pair();
  await type(await open(ben), "spam");
  ann.pull(ben);
  await type(await open(ann), "!");
  ann.reapply([{ id: ben.log[1]!.op.id, role: "cut" }]);
  expect(await bodyOf(ann)).toBe("!");
});

test("people change only the letters that differ", async () => {
  const [ann, ben] = await pair();
  await type(await open(ann), "one 😀 three");
  ben.pull(ann);
  await type(await open(ann), " four");
  await ben.methods.update({ table: "t", id: "a", fields: '{"body":"one 😁 three"}' });
  sync(ann, ben);
  expect(await bodyOf(ann)).toBe("one 😁 three four");
});

test("people write paragraphs if the app uses a fragment", async () => {
  const [ann] = await pair();
  const provider = await open(ann);
  const heading = new Y.XmlElement("heading");
  provider.doc.getXmlFragment("default").insert(0, [heading]);
  heading.insert(0, [new Y.XmlText("Title")]);
  await provider.flush();
  await ann.methods.update({ table: "t", id: "a", fields: '{"body":"Title\\n\\nmore"}' });
  await ann.methods.insert({ table: "t", id: "b", fields: '{"body":"new"}' });
  const xmlOf = async (id: string) => (await open(ann, id)).doc.getXmlFragment("default").toJSON();
  expect(await xmlOf("a")).toBe("<heading>Title</heading><paragraph></paragraph><paragraph>more</paragraph>");
  expect(await xmlOf("b")).toBe("<paragraph>new</paragraph>");
  expect(await bodyOf(ann)).toBe("Title\n\nmore");
});

test("a copy keeps conflicts, sets, texts and times of creation, and nothing that was deleted", async () => {
  const [ann, ben] = await pair({ old: "secret" });
  await write(
    ann,
    { kind: DELETE },
    { kind: INSERT, sets: [{ field: "s", add: ["1"] }] },
    { kind: INSERT, id: "b", fields: { n: "secret" } },
  );
  await type(await open(ann), "kept secret");
  await ann.methods.update({ table: "t", id: "a", fields: '{"body":"kept"}' });
  ben.pull(ann);
  await write(ann, { fields: { n: 1 } }, { kind: DELETE, id: "b" });
  await write(ben, { fields: { n: 2 } });
  ann.pull(ben);
  const copy = new MemoryReplica(rows, { author: "copy", clock: 5000n << 16n });
  await rows.beforeRecreate!();
  for (const op of rows.recreate!(ann.state.reader)) copy.submit(op);
  const shown = async (on: Replica) =>
    (await on.methods.list({ table: "t" })).rows.map(({ fields, createdMs, conflicts }) => [
      fields,
      createdMs,
      conflicts[0]!.versions.map(({ value }) => value),
    ]);
  expect(await shown(copy)).toEqual(await shown(ann));
  expect(await bodyOf(copy)).toBe("kept");
  expect(copy.log.some(({ bytes }) => Buffer.from(bytes).includes("secret"))).toBe(false);
});

test("an update of one line keeps the other blocks, also those with several lines", async () => {
  const [ann] = await pair();
  const provider = await open(ann);
  const element = (name: string, ...children: (Y.XmlElement | string)[]) => {
    const made = new Y.XmlElement(name);
    made.insert(
      0,
      children.map((child) => (typeof child === "string" ? new Y.XmlText(child) : child)),
    );
    return made;
  };
  const list = () => element("ul", element("li", "a"), element("li", "b"));
  const fragment = provider.doc.getXmlFragment("default");
  fragment.insert(0, [list(), element("p", "Titel"), element("img"), list()]);
  await provider.flush();
  await ann.methods.update({ table: "t", id: "a", fields: JSON.stringify({ body: "a\nb\nTitle\n\na\nb" }) });
  const kept = "<ul><li>a</li><li>b</li></ul>";
  await until(() => expect(fragment.toJSON()).toBe(`${kept}<paragraph>Title</paragraph><img></img>${kept}`));
});
