import { Socket } from "node:net";
import { PassThrough } from "node:stream";
import { expect, test } from "vitest";
import { encodeFrame, readFrames } from "../../src/sharing/frames.ts";

const MESSAGE = {
  nothing: undefined,
  list: [undefined, null, "bytes", ["bigint", "1"], []],
  numbers: [2n ** 70n, -1.5, Infinity, NaN],
  bytes: [Uint8Array.of(1, 2), new Uint8Array(0), Uint8Array.of(0, 3, 0).subarray(1, 2)],
  text: "grüß \ud800",
};

test.each([100, 70_000, 40e6])("a call that is too large is skipped in pieces of %i bytes", (size) => {
  const socket = new Socket();
  const read: unknown[] = [];
  const note = (message: unknown): void => void read.push(message);
  readFrames(socket, note, note);
  // An answer may be larger than a call, so it gives the frame of a guest without the limit.
  const address = { tab: "guest", id: 7, term: 2 };
  const large = encodeFrame({ kind: "done", ...address, value: new Uint8Array(32 << 20) });
  large.write("call", large.indexOf("done"));
  const bytes = Buffer.concat([encodeFrame({}), large, encodeFrame(MESSAGE)]);
  for (let at = 0; at < bytes.length; at += size) socket.emit("data", bytes.subarray(at, at + size));
  expect(read).toStrictEqual([{}, expect.objectContaining({ ...address, code: "too-large" }), MESSAGE]);
});

test.each([1, 7, 10_000])("messages arrive unchanged in pieces of %i bytes", (size) => {
  const socket = new PassThrough();
  const read: unknown[] = [];
  readFrames(socket as unknown as Socket, (message) => read.push(message));
  const bytes = Buffer.concat([MESSAGE, {}, MESSAGE].map(encodeFrame));
  for (let at = 0; at < bytes.length; at += size) socket.emit("data", bytes.subarray(at, at + size));
  expect(read).toStrictEqual([MESSAGE, {}, MESSAGE]);
});
