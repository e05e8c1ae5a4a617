/** Runs before each test file. It fixes the seed of properties and watches invariants; the rest only saves time. */
import { flushCompileCache, setSourceMapsSupport } from "node:module";
import fc from "fast-check";
import { afterAll, beforeEach, chai, expect } from "vitest";
import { InvariantError } from "../packages/model/src/assert.ts";
import { SEED } from "./harness/effort.ts";

fc.configureGlobal({ seed: SEED });

// No input may break an invariant, even if the code catches the error.
beforeEach(({ task }) => {
  if (!task.file.name.includes("test/fuzz/")) return undefined;
  let first: Error | undefined;
  const note = (error: Error): void => void (first ??= error);
  InvariantError.watchers.add(note);
  return () => {
    InvariantError.watchers.delete(note);
    if (first !== undefined) throw first;
  };
});

// Failures need the lines of our own files only.
setSourceMapsSupport(true, { nodeModules: false });

// These proxies report misspelled matchers, as the type check does.
chai.config.useProxy = false;

// This file runs again for each test file, but the testers stay.
const HAS_TESTER = Symbol.for("lattice.test.areSameBytes");
if (!(HAS_TESTER in globalThis)) expect.addEqualityTesters([areSameBytes]);
Object.assign(globalThis, { [HAS_TESTER]: true });

// Node writes the cache when a process exits, but workers are killed.
afterAll(() => flushCompileCache());

/** Vitest compares bytes one by one, as arbitrary values. It still decides about all that are not plainly equal. */
function areSameBytes(one: unknown, other: unknown): true | undefined {
  if (!(one instanceof Uint8Array && other instanceof Uint8Array)) return undefined;
  return one.constructor === other.constructor && Buffer.compare(one, other) === 0 ? true : undefined;
}
