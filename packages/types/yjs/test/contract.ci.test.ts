import { describeStore } from "@lattice/testkit";
import fc from "fast-check";
import * as Y from "yjs";
import { effort } from "../../../../test/harness/effort.ts";
import { documents } from "../src/index.ts";
import { readDocument } from "../src/open-document.ts";
import { updateOf, type Replica } from "./replicas.ts";

const name = fc.constantFrom("a", "a", "b");
const text = fc.constantFrom("x", "yz");
const group = fc.constantFrom(1, 2).map((byte) => new Uint8Array(16).fill(byte));
const part = fc.record({ group, index: fc.nat(1), count: fc.constant(2) });

const edits = fc
  .record({ name, text, at: fc.nat(3), isDeletion: fc.boolean() })
  .map(({ name, text, at, isDeletion }) => (replica: Replica, world: readonly unknown[]) => {
    const { doc } = readDocument(replica.state.reader, name).parsed;
    doc.clientID = 1000 * (1 + world.length);
    const update = updateOf(doc, (shared) => {
      if (isDeletion && at < shared.length) shared.delete(at, 1);
      else shared.insert(Math.min(at, shared.length), text);
    });
    return { name, update };
  });

const snapshots = fc
  .record({
    name,
    part: fc.option(part, { nil: undefined, freq: 2 }),
    cutCount: fc.nat(1),
    keptGroups: fc.array(group, { maxLength: 1 }),
  })
  .map(({ name, part, ...snapshot }) => (replica: Replica) => {
    const update = Y.encodeStateAsUpdate(readDocument(replica.state.reader, name).parsed.doc);
    return { name, update, part, snapshot };
  });

describeStore(documents, {
  runs: effort(8, 25),
  ops: fc.oneof(edits, edits, snapshots, fc.record({ name, part, update: fc.constant(Uint8Array.of(0)) })),
  requests: {
    text: fc.record({ name }),
    append: fc.record({ name, text }),
    insert: fc.record({ name, text, position: fc.nat(2) }),
    compact: fc.record({ name }),
    push: edits,
    setAwareness: fc.record({ name, client: fc.nat(2), state: fc.constantFrom("", "{}") }),
    watch: fc.record({ name }),
  },
});
