import { decodeFeedCursor, encodeFeedCursor, storeTagOf } from "@lattice/store/internal/feed";
import { expect, it } from "vitest";
import { fromClockText, toClockText } from "../../src/client.ts";

/** Bots save cursors, so every later release must read this one. */
const SAVED =
  "AfXMz7c3USvt12HUBq8qSlr7-_v7-_v7-_v7-_v7-_v7AQIDBAUGBwgCAAAAAAAAAf__________AgAAAAAAAAIAAAAHAQEBAQEBAQEBAQEBAAERcAICAgICAgICAgICAg";
const cursor = {
  store: Uint8Array.from(storeTagOf(new Uint8Array(16).fill(7))),
  digest: new Uint8Array(16).fill(0xfb),
  clocks: new Map([
    ["ffffffffffffffff", 2n ** 57n + 2n],
    ["0102030405060708", 2n ** 57n + 1n],
  ]),
  tips: new Map([
    ["ffffffffffffffff", { seq: 70_000, idStart: new Uint8Array(12).fill(2) }],
    ["0102030405060708", { seq: 7, idStart: new Uint8Array(12).fill(1) }],
  ]),
};

it("writes a cursor as base64url, and reads both alphabets", () => {
  const bytes = encodeFeedCursor("messages", cursor);
  expect([toClockText(bytes), Buffer.from(bytes).toString("base64url")]).toEqual([SAVED, SAVED]);
  for (const text of [SAVED, `${SAVED}\n`, Buffer.from(bytes).toString("base64")])
    expect(decodeFeedCursor({ name: "messages", kind: "table", label: "" }, fromClockText(text)!)).toEqual(
      cursor,
    );
});

it.each(["x", "=", "==", "a b", "AA=A", "10:30"])("does not take %j for a cursor, or for none", (text) => {
  expect(fromClockText(text)).toBeUndefined();
});
