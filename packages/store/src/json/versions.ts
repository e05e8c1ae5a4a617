/**
 * The versions of a JSON type. Core. Each version keeps its `op` and `apply`, and the `schema` of a write selects them, so
 * new rules never change the meaning of an earlier write.
 */
import type { EngineOptions } from "./engine-options.ts";
import { isPlainObject, validate, validateToStore, type Verdict } from "./validate.ts";

/** An operation in the form of the version that it is written in. */
interface Fitted {
  readonly schema: number;
  readonly verdict: Verdict;
}

/** Returns the version that judges a write. A write without a schema belongs to the newest. */
export function rulesOf<Rules extends EngineOptions & { readonly earlier?: Rules | undefined }>(
  newest: Rules,
  schema: number = Infinity,
): Rules {
  let rules = newest;
  while (rules.earlier !== undefined && schema <= schemaOf(rules.earlier)) rules = rules.earlier;
  return rules;
}

/** Lists the versions, oldest first. */
export function versionsOf(newest: EngineOptions): EngineOptions[] {
  return newest.earlier === undefined ? [newest] : [...versionsOf(newest.earlier), newest];
}

export function schemaOf({ schema = 1 }: EngineOptions): number {
  return schema;
}

/** Finds the first version, from that of the store on, that holds the whole operation. The newest is the last resort. */
export function fit(newest: EngineOptions, input: unknown, storeSchema: number = Infinity): Fitted {
  const wanted = validateToStore(newest.op, input);
  const whole = wanted.problem === undefined ? wanted.value : input;
  for (const rules of versionsOf(newest).slice(0, -1)) {
    if (schemaOf(rules) < storeSchema) continue;
    const verdict = validateToStore(rules.op, input);
    if (verdict.problem !== undefined) continue;
    // A field is not lost if it has only the default that the newest version fills in.
    const filled = validate(newest.op, verdict.value);
    const isWhole =
      contains(verdict.value, input) ||
      contains(verdict.value, whole) ||
      (filled.problem === undefined && contains(filled.value, whole));
    if (isWhole) return { schema: schemaOf(rules), verdict };
  }
  return { schema: schemaOf(newest), verdict: wanted };
}

/** Whether `kept` has each field of `given`, at any depth, with the same value. A validator has limited the depth of `kept`. */
export function contains(kept: unknown, given: unknown): boolean {
  if (Array.isArray(given))
    return (
      Array.isArray(kept) &&
      kept.length === given.length &&
      given.every((item, at) => contains(kept[at], item))
    );
  if (!isPlainObject(given)) return kept === given;
  return (
    isPlainObject(kept) &&
    Object.entries(given).every(([name, part]) => Object.hasOwn(kept, name) && contains(kept[name], part))
  );
}
