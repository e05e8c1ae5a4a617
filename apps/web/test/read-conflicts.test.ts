import { expect, test } from "vitest";
import { readConflicts } from "../src/keys/read-conflicts.ts";

const EMPTY = new Uint8Array();

test("a page of conflicts continues past replies that have ended early", async () => {
  const conflict = { key: Uint8Array.of(2), heads: 2, deleted: false };
  const replies = [
    { conflicts: [], next: Uint8Array.of(1), partial: true },
    { conflicts: [conflict], next: Uint8Array.of(3), partial: true },
    { conflicts: [], next: EMPTY, partial: false },
  ];
  const requests: object[] = [];
  const call = async <Reply>(_: string, request: object): Promise<Reply> =>
    replies[requests.push(request) - 1] as Reply;
  const page = await readConflicts({ call }, { prefix: EMPTY, cursor: EMPTY }, new AbortController().signal);
  expect(page).toEqual({ conflicts: [conflict], next: EMPTY, callCount: 3 });
  expect(requests.at(-1)).toMatchObject({ cursor: Uint8Array.of(3), limit: 99 });
});
