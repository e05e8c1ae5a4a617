/** Finds a field that a schema drops without a word, as most validators do with those that they do not know. */
import { isPlainObject, validate, type Validator } from "./validate.ts";

/** Returns the path of the first such field. A field that a transform has renamed is not ignored, because it changes the result. */
export function ignoredField(schema: Validator, input: unknown): string | undefined {
  const whole = validate(schema, input);
  if (whole.problem !== undefined) return undefined;
  const dropped: string[] = [];
  const known = (given: unknown, kept: unknown, path: string): unknown => {
    if (Array.isArray(given) && Array.isArray(kept))
      return given.map((item, at) => known(item, kept[at], `${path}${at}.`));
    if (!isPlainObject(given) || !isPlainObject(kept)) return given;
    const fields = Object.entries(given).flatMap(([name, part]) => {
      if (Object.hasOwn(kept, name)) return [[name, known(part, kept[name], `${path}${name}.`)]];
      if (part !== null) dropped.push(path + name);
      return [];
    });
    return Object.fromEntries(fields);
  };
  const rest = validate(schema, known(input, whole.value, ""));
  const isSame = rest.problem === undefined && JSON.stringify(rest.value) === JSON.stringify(whole.value);
  return isSame ? dropped[0] : undefined;
}
