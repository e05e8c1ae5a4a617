import { queryObjects } from "node:v8";
import { expect, it } from "vitest";
import { FrameInbox } from "../src/frame-inbox.ts";

class Frame extends Uint8Array {}

it("lets go of the frames that were read, also if it is never empty", async () => {
  const inbox = new FrameInbox({ onTaken: () => {}, onReader: () => {} });
  const frames = inbox[Symbol.asyncIterator]();
  for (let at = 0; at < 103; at++) {
    inbox.push(Frame.of(at));
    if (at >= 3) expect(((await frames.next()).value as Uint8Array)[0]).toBe(at - 3);
  }
  // The last one that was read may still be in a variable of this function.
  expect(queryObjects(Frame, { format: "count" })).toBeLessThanOrEqual(4);
  expect(inbox.unreadBytes).toBe(3);
});
