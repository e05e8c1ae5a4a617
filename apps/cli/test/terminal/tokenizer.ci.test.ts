import { describe, expect, test } from "vitest";
import fc from "fast-check";
import { quoteWord } from "../../src/line/quote.ts";
import { splitWords, tokenize } from "../../src/line/tokenizer.ts";

describe("tokenize", () => {
  test.each<[string, string[]]>([
    ["", []],
    ["  \t ", []],
    ["a  b\tc", ["a", "b", "c"]],
    ["put Ann\u00a0Lee\u3000 \u2028\f", ["put", "Ann\u00a0Lee\u3000", "\u2028\f"]],
    ["put '' \u00a0Ann\u2003Lee\ufeff", ["put", "", "\u00a0Ann\u2003Lee\ufeff"]],
    ["'a b' c", ["a b", "c"]],
    [`"a 'b'" 'c "d"'`, ["a 'b'", 'c "d"']],
    [`a'b'"c"`, ["abc"]],
    ["''", [""]],
    [`a "" b`, ["a", "", "b"]],
    [String.raw`a\ b \' \\`, ["a b", "'", "\\"]],
    [String.raw`"a\"b\\c\n"`, [String.raw`a"b\c\n`]],
    [String.raw`'a\b'`, [String.raw`a\b`]],
    ["# a comment", []],
    ["  # another", []],
    ["unsub #1", ["unsub", "#1"]],
  ])("splits %s", (line, words) => {
    expect(tokenize(line)).toEqual(words);
  });

  test.each([
    ["'a", "a quote (') is not closed"],
    ['a "b', 'a quote (") is not closed'],
    ["a \\", "the line ends in a backslash"],
  ])("rejects %s", (line, message) => {
    expect(() => tokenize(line)).toThrow(message);
  });

  test("property: restores quoted words", () => {
    fc.assert(
      fc.property(fc.array(fc.string({ unit: "binary" })), (words) => {
        expect(tokenize(words.map(quoteWord).join(" "))).toEqual(words);
      }),
    );
  });
});

test("splitWords finds the start of the word that is being typed", () => {
  expect(splitWords("store us")).toEqual({ words: ["store", "us"], lastStart: 6 });
  expect(splitWords("store ")).toEqual({ words: ["store"], lastStart: 6 });
  expect(splitWords("a 'b c")).toEqual({ words: ["a", "b c"], lastStart: 2, open: "'" });
});

test("where paths have backslashes, one escapes only a quote or a blank", () => {
  const line = String.raw`C:\data\new.csv \\host\share "D:\my files\a" a\ b \"`;
  expect(splitWords(line, "\\").words).toEqual([
    String.raw`C:\data\new.csv`,
    String.raw`\\host\share`,
    String.raw`D:\my files\a`,
    "a b",
    '"',
  ]);
});
