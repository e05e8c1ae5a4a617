import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { combineTexts } from "../src/conflict/combine.ts";
import { mergeFields } from "../src/conflict/merge-fields.ts";
import { mergeLines } from "../src/conflict/merge-lines.ts";

describe("a merge of fields", () => {
  it("takes changes, additions and removals at any depth, and keeps big numbers", () => {
    const merged = mergeFields('{"id":9007199254740993,"a":{"x":1,"y":1},"old":0}', [
      '{"id":9007199254740993,"a":{"x":2,"y":1}}',
      '{"id":9007199254740992,"a":{"x":1,"y":1.0},"old":0,"__proto__":[{}]}',
    ]);
    expect(merged).toEqual({
      text: '{"id":9007199254740992,"a":{"x":2,"y":1.0},"__proto__":[{}]}',
      clashes: [],
    });
  });

  it("names the fields that changed in different ways", () => {
    const versions = ['{"a":{"x":2},"l":[1,2]}', '{"a":{"x":3},"l":[1,3],"gone":2}'];
    expect(mergeFields('{"a":{"x":1},"l":[1],"gone":1}', versions)).toEqual({
      text: versions[0],
      clashes: ['"a"."x"', '"l"', '"gone"'],
    });
    expect(combineTexts(undefined, ['{"a":1}', '{"a":2}']).note).toContain('disagree on "a"');
  });

  it("keeps the layout of the first version, and needs no common one", () => {
    expect(mergeFields(undefined, ['{\r\n\t"a": 1\r\n}', '{"b":{}}'])?.text).toBe(
      '{\r\n\t"a": 1,\r\n\t"b": {}\r\n}',
    );
  });

  it("leaves other JSON and repeated fields to the merge of lines", () => {
    for (const other of ["[1]", '{"a":1,"a":2}', "text"])
      expect(mergeFields("{}", ["{}", other])).toBeUndefined();
  });

  it("has every change if each field is changed by at most one of three versions", () => {
    const value = fc.option(fc.jsonValue({ maxDepth: 3 }), { nil: undefined });
    const field = fc.record({ before: value, after: value, by: fc.nat(3) });
    fc.assert(
      fc.property(fc.dictionary(fc.string(), field), (fields) => {
        const textBy = (...sides: number[]): string =>
          JSON.stringify(
            Object.fromEntries(
              Object.entries(fields).map(([name, { before, after, by }]) => [
                name,
                sides.includes(by) ? after : before,
              ]),
            ),
          );
        const { text, clashes } = mergeFields(textBy(), [textBy(0), textBy(1), textBy(2)])!;
        expect([JSON.parse(text), clashes]).toEqual([JSON.parse(textBy(0, 1, 2)), []]);
      }),
    );
  });
});

describe("a merge of lines", () => {
  const lines = fc.array(fc.constantFrom("a", "b", "c", "", "d\r")).map((each) => each.join("\n"));

  it("takes changes of neighboring lines and of the end, with their line ends", () => {
    const merged = mergeLines("a\r\nb\r\nc", ["A\r\nb\r\nc", "a\r\nB\r\nc\r\nd"]);
    expect(merged).toEqual({ text: "A\r\nB\r\nc\r\nd", hasClash: false });
  });

  it("has each version of lines that changed in different ways", () => {
    expect(mergeLines("a\nb\nc", ["a\nmine\nc", "a\nhis\nc"])).toEqual({
      text: "a\nmine\nhis\nc",
      hasClash: true,
    });
    expect(mergeLines("", ["mine", "his"])).toEqual({ text: "mine\nhis", hasClash: true });
  });

  it("equals the one version that has changed, or two equal ones", () => {
    fc.assert(
      fc.property(lines, lines, (common, text) => {
        for (const versions of [
          [text, common],
          [common, text],
          [text, text],
        ])
          expect(mergeLines(common, versions)).toEqual({ text, hasClash: false });
      }),
    );
  });

  it("loses no new line, and has every change if the lines differ", () => {
    const change = fc.record({ by: fc.subarray([0, 1]), count: fc.nat(2) });
    fc.assert(
      fc.property(fc.array(change), (changes) => {
        const textBy = (...sides: number[]): string =>
          changes
            .flatMap(({ by, count }, at) => {
              const changers = by.filter((side) => sides.includes(side));
              const added = changers.flatMap((side) =>
                [`new ${at} ${side}`, `more ${at} ${side}`].slice(0, count),
              );
              return [...(changers.length === 0 ? [`old ${at}`] : added), `same ${at}`];
            })
            .join("\n");
        expect(mergeLines(textBy(), [textBy(0), textBy(1)])).toEqual({
          text: textBy(0, 1),
          hasClash: changes.some(({ by, count }) => by.length === 2 && count > 0),
        });
      }),
    );
  });
});
