import { MemoryReplica } from "@lattice/testkit";
import { expect, it } from "vitest";
import { documents } from "../src/index.ts";
import { readDocument } from "../src/open-document.ts";
import { updateOf } from "./replicas.ts";

const name = "a";

it("a checkpoint keeps deleted text until the document is compacted", async () => {
  const ann = new MemoryReplica(documents, { author: "ann", hasWindow: true });
  await ann.methods.append({ name, text: "secret, and more" });
  const { doc } = readDocument(ann.state.reader, name).parsed;
  await ann.methods.push({ name, update: updateOf(doc, (text) => text.delete(0, 12)) });
  const hasSecret = () => ann.state.rows().some(([, , value]) => Buffer.from(value).includes("secret"));
  ann.prune();
  expect(hasSecret()).toBe(true);
  await ann.methods.compact({ name });
  expect(hasSecret()).toBe(false);
  expect(await ann.methods.text({ name })).toEqual({ text: "more" });
});
