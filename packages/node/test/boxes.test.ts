import { expect, it, vi } from "vitest";
import { keyOf, SystemScript } from "../../../test/harness/system-script.ts";
import { recoveryKeysWith } from "../src/features/membership/people/recovery-keys.ts";

it("requests for a tag search the ops once after each change, however many recovery keys lack a box", () => {
  const script = new SystemScript().play("ann raise 4; ann admit ben reader");
  for (const key of "abc") script.play(`ben admit ${key} reader person=ben kind=recovery`);
  const { system, steps } = script;
  vi.spyOn(system, "opsVersion").mockImplementation(() => script.version);
  const searches = vi.spyOn(system, "opsOf");
  const box = { tag: new Uint8Array(32), sealed: new Uint8Array(1) };
  const find = () => recoveryKeysWith(system, box.tag).map(({ key }) => key);
  expect([find(), find(), searches.mock.calls.length]).toEqual([[], [], 1]);
  const { op } = steps.at(-1)!.op;
  if (op.oneofKind === "admit") script.add("ben", { schema: 1, op: { ...op, admit: { ...op.admit, box } } });
  expect([find(), find(), searches.mock.calls.length]).toEqual([[keyOf("c")], [keyOf("c")], 2]);
});
