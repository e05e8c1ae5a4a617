/** The checks for damage must never refuse what Yjs itself writes. Plain Yjs is the oracle. */
import fc from "fast-check";
import { expect, it } from "vitest";
import * as Y from "yjs";
import { effort } from "../../../../test/harness/effort.ts";
import { docOn, name, replicaOf, updateOf } from "./replicas.ts";

const numRuns = effort(30, 300);

const EDITS: readonly ((doc: Y.Doc, at: number) => unknown)[] = [
  (doc, at) => doc.getText("text").insert(at % (doc.getText("text").length + 1), `<${at}>`),
  (doc, at) => doc.getText("text").length > at && doc.getText("text").delete(at, 2),
  (doc, at) => doc.getMap("map").set(`${at % 2}`, Y.Array.from([at])),
  (doc, at) => doc.getMap("map").delete(`${at % 2}`),
  (doc, at) =>
    doc
      .getMap<Y.Array<unknown>>("map")
      .get(`${at % 2}`)
      ?.push([new Y.Text("a"), at]),
  (doc, at) =>
    doc
      .getMap<Y.Array<unknown>>("map")
      .get(`${at % 2}`)
      ?.unshift([at]),
];

const author = fc.nat(2);
const step = fc.oneof(
  { weight: 5, arbitrary: fc.record({ author, edit: fc.nat(EDITS.length - 1), at: fc.nat(5) }) },
  { weight: 3, arbitrary: fc.record({ author, from: author }) },
  { weight: 1, arbitrary: fc.record({ author }) },
);

function contentOf(doc: Y.Doc): unknown {
  return [doc.getText("text").toJSON(), doc.getMap("map").toJSON()];
}

it("concurrent edits and snapshots give the document that plain Yjs makes of the edits", async () => {
  const converges = fc.asyncProperty(fc.array(step, { maxLength: 30, size: "max" }), async (steps) => {
    const replicas = ["ann", "bob", "cara"].map((each) => replicaOf(each));
    const oracle = new Y.Doc();
    for (const [index, each] of steps.entries()) {
      const replica = replicas[each.author]!;
      if ("from" in each) replica.pull(replicas[each.from]!);
      else if ("edit" in each) {
        const doc = await docOn(replica);
        doc.clientID = 1 + 100 * each.at + index;
        const update = updateOf(doc, () => EDITS[each.edit]!(doc, each.at));
        Y.applyUpdate(oracle, update);
        await replica.methods.push({ name, update });
      } else if (replica.log.length > 0) await replica.methods.compact({ name });
    }
    for (const replica of replicas) {
      for (const other of replicas) replica.pull(other);
      for (const copy of [replica, replica.reopen()])
        expect(contentOf(await docOn(copy))).toEqual(contentOf(oracle));
    }
  });
  await fc.assert(converges, { numRuns });
});
