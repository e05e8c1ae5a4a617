/**
 * Keeps operations and the state to JSON that every node reads alike. Core. How deep a JavaScript engine can recurse
 * differs, and UTF-8 turns all halves of characters into the same one, so that different keys would name one entry.
 */
import { Refusal } from "../../state.ts";
import type { JsonState } from "../json-state.ts";
import { DEPTH_MAX, strangerIn, validate, type Validator, type Verdict } from "../validate.ts";

/** Checks an operation before the schema sees it, and then the schema's result. */
export function portableSchema(schema: Validator): Validator {
  const check = (value: unknown): string | undefined =>
    typeof value === "object" && value !== null ? problemOf(value) : "it must be an object";
  return {
    "~standard": {
      validate(input) {
        const problem = check(input);
        const verdict: Verdict = problem === undefined ? validate(schema, input) : { problem };
        if (verdict.problem !== undefined)
          return { issues: [{ message: verdict.problem }], hasThrown: verdict.hasThrown };
        const message = check(verdict.value);
        return message === undefined ? verdict : { issues: [{ message }] };
      },
    },
  };
}

export function portableState(state: JsonState): JsonState {
  return {
    get: (key) => state.get(portable(key)),
    entries: (prefix = "") => state.entries(portable(prefix)),
    set: (key, value) => state.set(portable(key), portable(value)),
    delete: (key) => state.delete(portable(key)),
  };
}

/** The state itself refuses values that are not JSON. */
function portable<Value>(value: Value): Value {
  const problem = shapeProblemOf(value);
  if (problem !== undefined) throw new Refusal(`invalid key or value: ${problem}`);
  return value;
}

function problemOf(value: unknown): string | undefined {
  const problem = shapeProblemOf(value);
  if (problem !== undefined) return problem;
  const stranger = strangerIn(value);
  return stranger && `it must be JSON, not ${stranger}`;
}

/** Finds the first problem in the order of the text, without recursion. */
function shapeProblemOf(value: unknown): string | undefined {
  const pending: [part: unknown, depth: number][] = [[value, 0]];
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    const [part, depth] = next;
    if (typeof part === "string" && !part.isWellFormed())
      return "a text has half a character: cut texts between characters";
    if (typeof part !== "object" || part === null) continue;
    if (depth === DEPTH_MAX) return `it is nested more than ${DEPTH_MAX} levels deep: make it flatter`;
    const parts: unknown[] = Array.isArray(part) ? part : Object.entries(part).flat();
    for (let at = parts.length - 1; at >= 0; at--) pending.push([parts[at], depth + 1]);
  }
  return undefined;
}
