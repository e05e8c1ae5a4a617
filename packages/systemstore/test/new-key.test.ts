/** The shortcuts for a large team give exactly what the full fold and a fresh reader give. */
import { toHex } from "@lattice/model";
import { fuzzRuns, MemoryState } from "@lattice/testkit";
import fc from "fast-check";
import { expect, it } from "vitest";
import { SystemScript } from "../../../test/harness/system-script.ts";
import { OpIndex } from "../src/cache/op-index.ts";
import { foldAgain, SYSTEM_TABLES, SystemState } from "../src/index.ts";
import { settleNewKey } from "../src/people/new-key.ts";
import { anyStep, TEAM } from "./any-step.ts";

const RECOVERY = "key admit new reader person=ben";

it("any ops and rollbacks leave the rows of the full fold", () => {
  let shortCount = 0;
  const steps = fc.array(anyStep, { minLength: 8, maxLength: 14 });
  fc.assert(
    fc.property(fc.constantFrom(3, 4), steps, (level, all) => void (shortCount += check(all, level))),
    fuzzRuns(80),
  );
  expect(shortCount).toBeGreaterThan(0);
});

it.each([
  [RECOVERY, 1],
  [`${RECOVERY}; rollback; cy admit new reader person=cy`, 2],
  [`ann revoke new none; ${RECOVERY}`, 0],
  [`new name-person x; ${RECOVERY}`, 0],
  [`ann revoke key reader; ${RECOVERY}`, 0],
  ["pad admit new reader person=ben", 0],
  ["ann admit new writer person=new kind=invite uses=1", 1],
  ["cy admit new reader person=cy kind=invite uses=1", 1],
  ["cy admit new reader person=new kind=invite uses=1", 0],
  ["ben admit new owner person=new kind=invite uses=1", 0],
  ["ann admit new writer person=new kind=invite", 0],
  ["ann revoke ben none keeps=nothing; ann admit new writer person=new kind=invite uses=1", 0],
  ["ann step-down none; ann admit new owner person=ann", 0],
])("%s takes the shortcut %i times", (steps, count) => {
  expect(check(steps.split("; "), 4)).toBe(count);
});

/** Returns how many steps took the shortcut. */
function check(steps: readonly string[], level: number): number {
  const script = new SystemScript().play(`ann raise ${level}; ${TEAM}`);
  const { tables, system, genesis, context } = script;
  const earlier: MemoryState[] = [];
  let shortCount = 0;
  for (const step of steps) {
    if (step !== "rollback") {
      earlier.push(new MemoryState(SYSTEM_TABLES, tables.rows()));
      const before = earlier.at(-1)!;
      if (settleNewKey(before, script.play(step).steps.at(-1)!, { ...context, ops: new OpIndex(before) }))
        shortCount += 1;
    } else if (earlier.length > 0) {
      for (const [name, key] of tables.rows()) tables.table(name).delete(key);
      for (const [name, key, value] of earlier.pop()!.rows()) tables.table(name).put(key, value);
      script.steps.pop();
      script.version += 1;
    }
    const full = new MemoryState(SYSTEM_TABLES, tables.rows());
    foldAgain(full, genesis, context);
    expect(tables.dump()).toBe(full.dump());
    expect(viewOf(system)).toBe(viewOf(new SystemState(full, () => 0)));
  }
  return shortCount;
}

function viewOf(system: SystemState): string {
  const keys = system
    .allKeys()
    .map((key) => [system.personOf(key), system.standingOf(key), system.deviceName(key)]);
  return JSON.stringify([system.members(), keys], (_, value: unknown) =>
    value instanceof Uint8Array ? toHex(value) : value,
  );
}
