import { expect, it } from "vitest";
import { LONG_ANSWERS_MAX } from "../src/limits.ts";
import { LongAnswerSlots } from "../src/capacity/long-answer-slots.ts";

it("a long answer beyond the limit is reported, and waits for another one to end", async () => {
  const events: string[] = [];
  const slots = new LongAnswerSlots({ met: (limit) => void events.push(limit) });
  for (let count = 0; count < LONG_ANSWERS_MAX; count++) await slots.take();
  expect(events).toEqual([]);
  const waiting = slots.take().then(() => events.push("begun"));
  await new Promise(setImmediate);
  expect(events).toEqual(["long-answers"]);
  slots.giveBack();
  await waiting;
  expect(events).toEqual(["long-answers", "begun"]);
});
