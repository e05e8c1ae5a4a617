/** `store revert` for tables, beside writes that have not seen the reverted one. */
import { expect, test } from "vitest";
import { rows } from "../../src/index.ts";
import {
  DELETE,
  fieldsOf,
  fileNamed,
  pair,
  rowOf,
  sync,
  write,
  type Draft,
  type Replica,
} from "../replicas.ts";

/** Makes a write, and returns a function that reverts it. */
async function revertible(on: Replica, change: Draft): Promise<(holdsFiles?: boolean) => Promise<object[]>> {
  const past = on.reopen().state.reader;
  await write(on, change);
  const op = on.log.at(-1)!.op;
  return async (holdsFiles = true) => {
    const context = { ...on.commandContext(), holdFile: async () => holdsFiles };
    const items: object[] = [];
    for await (const step of rows.past!.revert!(context, { ops: [op], past, dryRun: false }))
      items.push(...step);
    return items;
  };
}

test("a concurrent value wins, and no conflict stays", async () => {
  const [ann, ben] = await pair({ n: 1, m: 1 });
  await write(ben, { fields: { n: 3 } });
  const revert = await revertible(ann, { fields: { n: 2, m: 2 } });
  sync(ann, ben);
  await revert();
  expect([await fieldsOf(ann), (await rowOf(ann))!.conflicts]).toEqual([{ n: 3, m: 1 }, []]);
});

test("a row that somebody else has deleted too stays deleted", async () => {
  const [ann, ben] = await pair({ n: 1 });
  await write(ben, { kind: DELETE });
  const revert = await revertible(ann, { kind: DELETE });
  sync(ann, ben);
  expect([await revert(), await rowOf(ann)]).toMatchObject([[{ keepsLaterChange: true }], undefined]);
});

test("a replaced file comes back once its content is available", async () => {
  const [ann] = await pair();
  await write(ann, { files: [fileNamed("a.png", 1)] });
  const revert = await revertible(ann, { fields: { image: "none" } });
  expect(await revert(false)).toMatchObject([{ action: "missing-file" }]);
  await revert();
  expect((await rowOf(ann))!.files).toEqual([fileNamed("a.png", 1)]);
});
