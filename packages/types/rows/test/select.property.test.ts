import fc from "fast-check";
import { expect, test } from "vitest";
import {
  allConditions,
  compareRows,
  compareValues,
  matches,
  orderTermOf,
  type FieldReader,
  type Json,
  type Where,
} from "../src/index.ts";
import { INDEXED_UNIT_COUNT_MAX } from "../src/limits.ts";
import { DELETE, firstStep, INSERT, replica, write, type Draft, type Replica } from "./replicas.ts";

const LONG = "x".repeat(INDEXED_UNIT_COUNT_MAX);
const texts = [
  "",
  "a",
  "A",
  "ab",
  "a\0",
  "a\0b",
  "a\x01",
  "a\x02",
  "é",
  "\uffff",
  "😀",
  "\ud83d",
  LONG,
  `${LONG}a`,
  `${LONG}b`,
  "e\u0301",
  "a2",
  "a02",
  "a10",
  `${LONG.slice(1)}10`,
  `${LONG.slice(1)}2`,
  `${LONG.repeat(4)}b`,
  `${LONG.repeat(4)}a`,
];
const bound = fc.constantFrom<string | number>(...texts, -1e9, -1.5, 0, 1, 2, 256, 1e300);
const few = fc.constantFrom<string | number>("a", 1);
const scalar = fc.oneof(bound, few, fc.constantFrom(null, true, false));
const value: fc.Arbitrary<Json> = fc.oneof(
  { weight: 9, arbitrary: scalar },
  { weight: 1, arbitrary: fc.constantFrom<Json>([], ["a", 1], { a: 1 }) },
);
const fields = fc.record({ p: value, q: few, r: fc.oneof(few, scalar) }, { requiredKeys: [] });
const id = fc.tuple(fc.constantFrom("", "😀", "\uffff", LONG), fc.nat(30)).map((parts) => parts.join(""));
const row = fc.record({
  id,
  fields,
  elements: fc.uniqueArray(fc.oneof(few, bound), { maxLength: 2 }),
  isDeleted: fc.nat(7).map((n) => n === 0),
});

const name = fc.constantFrom("p", "p", "q", "r", "s", "id", "$created", "none");
const operator = fc.oneof(
  fc.record({ in: fc.array(fc.oneof(scalar, id), { maxLength: 10 }) }),
  fc.record({ has: few }),
  fc.record({ not: scalar }),
  fc.record({ contains: fc.constant("a") }),
  fc.record({ search: fc.constant("e") }),
  fc.dictionary(fc.constantFrom("gt", "gte", "lt", "lte"), bound, { maxKeys: 2 }),
);
const condition = fc.oneof(
  few,
  scalar,
  operator,
  operator,
  fc.tuple(operator, operator).map(([a, b]) => ({ ...a, ...b })),
);
const part = fc.constantFrom("a", "A", "aa", "b", "E", "é", "xa", "1", "\0", "\ud83d", "\u0301", "", "b a");
const ofText = fc.dictionary(fc.constantFrom("contains", "search", "words"), part, {
  minKeys: 1,
  maxKeys: 2,
});
const conditions = fc.dictionary(name, fc.oneof(condition, condition, ofText), { maxKeys: 2 });
const alternative = fc.oneof(conditions, fc.dictionary(name, ofText, { minKeys: 1, maxKeys: 1 }));
const withOr = fc
  .tuple(conditions, fc.array(alternative, { maxLength: 3 }))
  .map(([all, $or]) => ({ ...all, $or }));
const query = fc.record({
  where: fc.oneof(conditions, conditions, conditions, withOr) as fc.Arbitrary<Where>,
  orderBy: fc.array(
    fc
      .tuple(fc.constantFrom("", "-"), name, fc.constantFrom("", "", "\x1fen", "\x1fsv"))
      .map((parts) => parts.join("")),
    { maxLength: 2 },
  ),
  limit: fc.constantFrom(0, 1, 1, 2, 5),
  defaults: fc.record({ p: value, q: few, s: fc.constant<Json>([]) }, { requiredKeys: [] }) as fc.Arbitrary<
    Record<string, Json>
  >,
});

test("queries, counts and pages give what the plain rules give", async () => {
  const rows = fc.uniqueArray(row, { selector: (each) => each.id, maxLength: 40, size: "max" });
  let pagedCount = 0;
  await fc.assert(
    fc.asyncProperty(rows, fc.array(query, { minLength: 20, maxLength: 20 }), async (all, queries) => {
      const ann = replica("ann");
      const drafts = all.map(({ id, fields, elements }): Draft => ({
        kind: INSERT,
        id,
        fields,
        sets: [{ field: "s", add: elements.map((each) => JSON.stringify(each)) }],
      }));
      await write(ann, ...drafts);
      await write(ann, ...all.filter(({ isDeleted }) => isDeleted).map(({ id }) => ({ kind: DELETE, id })));
      const plain = all
        .filter(({ isDeleted }) => !isDeleted)
        .map(({ id, fields, elements }) => ({
          id,
          $created: 1,
          ...fields,
          ...(elements.length > 0 && { s: elements.toSorted(compareValues) }),
        }));
      for (const { where, orderBy, limit, defaults } of queries) {
        const expected = (given: object): Json[] =>
          plain
            .map(
              (each): FieldReader =>
                (field) =>
                  ({ ...given, ...each } as Record<string, Json>)[field],
            )
            .filter((read) => matches(where, read))
            .sort((a, b) => compareRows(orderBy, a, b))
            .map((read) => read("id")!);
        const request = {
          table: "t",
          where: JSON.stringify(where),
          orderBy,
          limit,
          defaults: JSON.stringify(defaults),
        };
        const [result] = (await firstStep(ann, { queries: [request] }))[0]!.results;
        const ids = expected(defaults);
        expect(result!.rows.map((each) => each.id)).toEqual(ids.slice(0, limit || undefined));
        expect(result!.hasMore).toBe(limit > 0 && ids.length > limit);
        const { orderBy: _orderBy, limit: _limit, ...counted } = request;
        expect((await ann.methods.count(counted)).count).toBe(ids.length);
        const isKnown = (field: string): boolean => plain.some((each) => orderTermOf(field).field in each);
        if (!["id", ...allConditions(where).map(([field]) => field), ...orderBy].every(isKnown)) continue;
        // List refuses a condition that fits no value of its field, as a person's mistake.
        const paged = await pagesOf(ann, { ...request, limit: 2 * limit }).catch((error: unknown) => {
          expect(error).toMatchObject({ details: { unknown: "kind" } });
          return undefined;
        });
        if (paged !== undefined) expect(paged).toEqual(expected({}));
        pagedCount += Number(paged !== undefined);
      }
    }),
    { numRuns: 12 },
  );
  expect(pagedCount).toBeGreaterThan(0);
});

async function pagesOf(on: Replica, request: object): Promise<string[]> {
  const ids: string[] = [];
  let cursor: Uint8Array = new Uint8Array();
  do {
    const page = await on.methods.list({ ...request, cursor });
    ids.push(...page.rows.map((each) => each.id));
    cursor = page.next;
  } while (cursor.length > 0);
  return ids;
}
