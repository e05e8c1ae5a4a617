import { describe, expect, it } from "vitest";
import { AbortController as OurController, adaptHostSignals } from "../src/web/abort.ts";

/** Like the class of React Native, it has neither `any` nor `throwIfAborted`. */
class OldSignal extends EventTarget {
  aborted = false;
}
adaptHostSignals(OldSignal);

describe.each([
  ["Node", AbortSignal],
  ["React Native", OldSignal as typeof AbortSignal],
])("a store type in %s", (_, Signal) => {
  it.each([0, 1])("combines the member's signal with its own, and follows signal %i", (at) => {
    const controllers = [new OurController(), new AbortController()];
    const both = Signal.any(controllers.map(({ signal }) => signal as AbortSignal));
    expect(both.aborted).toBe(false);
    controllers[at]!.abort("left");
    expect([both.aborted, both.reason]).toEqual([true, "left"]);
  });
});

it("the engine still combines its own signals itself", () => {
  expect(AbortSignal.any([new AbortController().signal])).toBeInstanceOf(AbortSignal);
});
