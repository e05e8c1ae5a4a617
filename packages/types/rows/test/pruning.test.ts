/** What a checkpoint keeps of rows. */
import { toHex, utf8 } from "@lattice/model";
import { MemoryReplica } from "@lattice/testkit";
import { expect, it } from "vitest";
import { rows } from "../src/index.ts";
import { changeOf, INSERT, UPSERT } from "./replicas.ts";

const row = { table: "t", id: "a" };
const replica = (author: string) => new MemoryReplica(rows, { author, hasWindow: true });

it("drops removed elements and unset values, and keeps a deleted row for a restore", async () => {
  const ann = replica("ann");
  const fields = '{"kept":"restorable","unset":"secret"}';
  const tags = { field: "tags", add: ['"stays"', '"goes"'], remove: [] };
  await ann.methods.write({ changes: [changeOf({ ...row, kind: INSERT, fields, sets: [tags] })] });
  const sets = [{ ...tags, add: [], remove: ['"goes"'] }];
  await ann.methods.write({ changes: [changeOf({ ...row, kind: UPSERT, unset: ["unset"], sets })] });
  await ann.methods.delete(row);
  const stored = () =>
    ["restorable", "secret", "goes"].filter((text) => ann.state.dump().includes(toHex(utf8(text))));
  expect(stored()).toEqual(["restorable", "goes"]);
  ann.prune();
  expect(stored()).toEqual(["restorable"]);
  await ann.methods.restore(row);
  const [restored] = (await ann.methods.list({ table: "t" })).rows;
  expect(JSON.parse(restored!.fields)).toEqual({ kept: "restorable", tags: ["stays"] });
});

it("explains a conflict of covered writes with their authors", async () => {
  const ann = replica("ann");
  const ben = replica("ben");
  for (const [at, { methods }] of [ann, ben].entries())
    await methods.write({ changes: [changeOf({ ...row, kind: INSERT, fields: `{"f":${at}}` })] });
  ann.pull(ben);
  ann.prune();
  const { heads } = rows.explain!(ann.queryContext(), utf8("t/a/f"));
  expect(new Set(heads.map(({ author }) => author))).toEqual(new Set([ann.author, ben.author]));
});
