import { expect, it } from "vitest";
import { folderOf, folderParam } from "../src/keys/folder.ts";
import { excerptLine, keyLabel, splitAtMatches } from "../src/keys/key-label.ts";
import type { Found, KeySource } from "../src/keys/key-source.ts";
import { readPage } from "../src/keys/read-page.ts";

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

it("names any folder in an address", () => {
  for (const prefix of [bytes(""), bytes("a/b/"), bytes("cafe/"), bytes("cafe"), Uint8Array.of(0xff, 0x2f)])
    expect(folderOf(folderParam(prefix))).toEqual(prefix);
});

it("keeps the end and the match of a long key, and the match of a value", () => {
  const long = `${"a".repeat(200)}Needle${"b".repeat(200)}end`;
  expect(keyLabel(bytes(long))).toMatch(/^a{20}…b{33}end$/);
  expect(keyLabel(bytes(long), "needle")).toMatch(/^…a{10}Needle…b+end$/);
  expect(excerptLine(`one\r\n${long}`, "needle")).toMatch(/^…a{10}Needle/);
  expect(splitAtMatches("a.(b) A.(B)", "a.(")).toEqual(["", "a.(", "b) ", "A.(", "B)"]);
  expect(splitAtMatches("Zürich’s lake", "zurich's")).toEqual(["", "Zürich’s", " lake"]);
});

it("fills a page from short replies, and stops when it is cancelled", async () => {
  const row: Found = { key: bytes("k"), excerpt: "", size: 0n, binary: false };
  let callCount = 0;
  const source: KeySource = {
    search: async () => ({ found: ++callCount % 2 === 0 ? [row] : [], next: Uint8Array.of(callCount) }),
  };
  const request = {
    text: "k",
    prefix: bytes(""),
    only: "",
    folders: false,
    limit: 2,
    cursor: bytes(""),
  } as const;
  const counts: number[] = [];
  const stopping = new AbortController();
  const { signal } = stopping;
  const page = await readPage(source, request, { signal, onRows: ({ length }) => counts.push(length) });
  expect(page).toEqual({ found: [row, row], next: Uint8Array.of(4) });
  expect(counts).toEqual([0, 1]);
  await expect(readPage(source, request, { signal, onRows: () => stopping.abort() })).rejects.toThrow(
    "abort",
  );
  expect(callCount).toBe(6);
});
