import { expect, it } from "vitest";
import { LONG_ANSWERS_MAX } from "../src/limits.ts";
import { LongAnswerPlaces } from "../src/long-answer-places.ts";

it("a long answer beyond the limit is reported, and waits for another one to end", async () => {
  const events: string[] = [];
  const places = new LongAnswerPlaces({ met: (limit) => void events.push(limit) });
  for (let count = 0; count < LONG_ANSWERS_MAX; count++) await places.take();
  expect(events).toEqual([]);
  const waiting = places.take().then(() => events.push("begun"));
  await new Promise(setImmediate);
  expect(events).toEqual(["long-answers"]);
  places.giveBack();
  await waiting;
  expect(events).toEqual(["long-answers", "begun"]);
});
