/** Updates that no Yjs document would write, from a member that does not use the commands. */
import fc from "fast-check";
import { expect, it } from "vitest";
import * as Y from "yjs";
import { effort } from "../../../../test/harness/effort.ts";
import { encodeUpdate } from "../src/update.ts";
import { docOn, name, replicaOf, rowCount, textOn, updateOf, type Replica } from "./replicas.ts";

const numRuns = effort(100, 1_000);
const ANN = 1;
const EVE = 2;

const BETWEEN_TWO_TYPES = Uint8Array.of(1, 1, 2, 0, 196, 1, 0, 1, 6, 2, 97, 98, 0);
const AT_THE_SAME_ID = Uint8Array.of(1, 1, 2, 0, 4, 1, 4, 116, 101, 120, 116, 2, 97, 98, 0);

function richDoc(): Y.Doc {
  const doc = new Y.Doc();
  doc.clientID = ANN;
  doc.getText("text").insert(0, "hello");
  doc.getMap("map").set("list", Y.Array.from([1, { a: [2] }]));
  doc.getMap("map").set("gone", Y.Array.from([3, 4]));
  doc.getMap("map").delete("gone");
  doc.getText("text").format(1, 2, { bold: true });
  return doc;
}

function storeWith(updates: readonly Uint8Array[]): Replica {
  const replica = replicaOf("ann");
  for (const update of [Y.encodeStateAsUpdate(richDoc()), ...updates]) replica.submit({ name, update });
  return replica;
}

/** A writer may change or delete any content. But an editor must be able to open the document, edit it and save it. */
async function assertUsable(replica: Replica): Promise<void> {
  for (const _round of ["before a snapshot", "after it"]) {
    const doc = await docOn(replica);
    const update = updateOf(doc, (text) => {
      text.delete(0, text.length);
      text.insert(0, "new");
      doc.getMap("map").clear();
    });
    await replica.methods.push({ name, update });
    expect((await docOn(replica)).getText("text").toJSON()).toBe("new");
    await replica.methods.compact({ name });
  }
}

const id = fc
  .tuple(fc.constantFrom(ANN, ANN, EVE), fc.nat(13))
  .map(([client, clock]) => Y.createID(client, clock));
const bridge = fc.option(id, { freq: 2 });
const content = fc.constantFrom<() => Y.Item["content"]>(
  () => new Y.ContentString("ab"),
  () => new Y.ContentString(""),
  () => new Y.ContentDeleted(2),
  () => new Y.ContentAny([1, 2]),
  () => new Y.ContentType(new Y.Map()),
  () => new Y.ContentType(new Y.Text()),
  () => new Y.ContentFormat("bold", { a: 1 }),
);
const item = fc.tuple(
  bridge,
  bridge,
  fc.oneof(id, fc.constantFrom("text", "map")),
  fc.constantFrom(null, "list"),
  content,
);
const start = fc.constantFrom([EVE, 0], [EVE, 0], [EVE, 1], [EVE, 2], [ANN, 10], [ANN, 12], [ANN, 13]);
const forged = fc
  .tuple(start, fc.array(item, { minLength: 1, maxLength: 3 }))
  .map(([[client, first], items]) => {
    let clock: number = first;
    const structs = items.map(([left, right, parent, key, make]) => {
      const made = new Y.Item(
        Y.createID(client, clock),
        null,
        left,
        null,
        right,
        parent as Y.ID,
        key,
        make(),
      );
      clock += made.length;
      return made;
    });
    return encodeUpdate({ structs, ds: Y.createDeleteSet() });
  });
const flipped = fc.tuple(fc.nat(), fc.nat(255)).map(([at, byte]) => {
  const doc = richDoc();
  doc.clientID = EVE;
  const update = updateOf(doc, (text) => {
    text.insert(2, "xy", { italic: true });
    text.delete(0, 1);
    doc.getMap("map").set("list", Y.Array.from(["z"]));
  });
  return update.with(at % update.length, byte);
});

it("no stored update makes a document unusable", async () => {
  const updates = fc.array(fc.oneof(forged, forged, flipped, fc.uint8Array({ minLength: 1 })), {
    minLength: 1,
    maxLength: 3,
  });
  await fc.assert(
    fc.asyncProperty(updates, (each) => assertUsable(storeWith(each))),
    { numRuns, examples: [[[BETWEEN_TWO_TYPES, AT_THE_SAME_ID]]] },
  );
});

it("an update that breaks Yjs halfway leaves no trace, and the next write removes it", async () => {
  const doc = richDoc();
  const update = updateOf(doc, (text) => {
    text.insert(0, "half");
    let map = doc.getMap("deep");
    for (let depth = 0; depth < 300; depth++) map = map.set("a", new Y.Map());
  });
  const replica = storeWith([]);
  await expect(replica.methods.push({ name, update })).rejects.toThrow("the update is damaged");
  expect(await textOn(replica)).toBe("hello");
  await replica.methods.append({ name, text: "!" });
  expect([await textOn(replica), rowCount(replica)]).toEqual(["hello!", 2]);
});
