import { expect, test } from "vitest";
import { Slots } from "../../src/select/slots.ts";

const IDS = Array.from({ length: 23 }, (_, at) => String(10 + at));

test.each([0, 1, 12, 23])("slots agree with a map while rows come and go, after a scan of %i", (count) => {
  const slots = new Slots();
  const current = new Map(IDS.slice(0, count).map((id) => [id, slots.add(id)]));
  for (let step = 0; step < 100; step++) {
    const id = IDS[(step * 7) % IDS.length]!;
    if (current.has(id)) slots.end(current.get(id)!);
    if (step % 3 === 0) current.delete(id);
    else current.set(id, slots.add(id));
    const asked = [...IDS, ...IDS.toReversed()];
    expect(asked.map((each) => slots.find(each))).toEqual(asked.map((each) => current.get(each)));
    const three = IDS.filter((each) => current.has(each)).slice(step % 7, (step % 7) + 3);
    const run = three.length === 3 ? slots.findRun(three[0]!, three[2]!, 3) : undefined;
    if (run !== undefined) expect([run, run + 1, run + 2]).toEqual(three.map((each) => current.get(each)));
    expect(slots.endedCount).toBe(slots.ids.length - current.size);
  }
});
