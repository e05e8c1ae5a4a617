/** A three-way merge of JSON objects by field. Numbers and strings keep their spelling, and an array is one value. */
import { depthStep, formatJson, jsonTokens } from "../value/json-text.ts";

/** An object by the JSON of its field names, or the JSON of any other value. */
type Json = Map<string, Json> | string;

interface MergedFields {
  readonly text: string;
  /** The paths of fields that changed in different ways. Each has the first of its changes. */
  readonly clashes: readonly string[];
}

/** Returns undefined unless all versions are JSON objects. The result has the layout of the first version. */
export function mergeFields(
  common: string | undefined,
  versions: readonly string[],
): MergedFields | undefined {
  const objects = versions.map(parseObject);
  if (objects.includes(undefined)) return undefined;
  const clashes: string[] = [];
  const merge = (
    base: Json | undefined,
    sides: readonly (Json | undefined)[],
    path: readonly string[],
  ): Json | undefined => {
    const changed = sides.filter((side) => !isEqual(side, base));
    if (changed.length === 0) return base;
    if (changed.every((side) => isEqual(side, changed[0]))) return changed[0];
    if (!changed.every((side) => side instanceof Map)) {
      clashes.push(path.join("."));
      return changed[0];
    }
    const merged = new Map<string, Json>();
    for (const name of new Set(changed.flatMap((side) => [...side.keys()]))) {
      const before = base instanceof Map ? base.get(name) : undefined;
      const field = merge(
        before,
        changed.map((side) => side.get(name)),
        [...path, name],
      );
      if (field !== undefined) merged.set(name, field);
    }
    return merged;
  };
  const first = versions[0]!;
  const text = write(merge(parseObject(common ?? ""), objects, [])!) + /\r?\n$|$/.exec(first)![0];
  const indent = /\n([ \t]+)\S/.exec(first)?.[1];
  if (indent === undefined) return { text, clashes };
  const formatted = formatJson(text, indent);
  return { text: first.includes("\r\n") ? formatted.replace(/\r?\n/g, "\r\n") : formatted, clashes };
}

/** Returns undefined if a field is repeated, because a merge would drop one of its values. */
function parseObject(text: string): Json | undefined {
  const tokens = jsonTokens(text);
  if (tokens?.[0] !== "{") return undefined;
  let at = 0;
  let isRepeated = false;
  const parse = (): Json => {
    const start = at;
    if (tokens[at] !== "{") {
      for (let depth = depthStep(tokens[at++]); depth > 0;) depth += depthStep(tokens[at++]);
      return tokens.slice(start, at).join("");
    }
    const fields = new Map<string, Json>();
    while (tokens[at++] !== "}") {
      if (tokens[at] === "}") continue;
      const name = JSON.stringify(JSON.parse(tokens[at]!));
      at += 2;
      isRepeated ||= fields.has(name);
      fields.set(name, parse());
    }
    return fields;
  };
  const object = parse();
  return isRepeated ? undefined : object;
}

function isEqual(a: Json | undefined, b: Json | undefined): boolean {
  if (!(a instanceof Map && b instanceof Map)) return a === b;
  return a.size === b.size && [...a].every(([name, field]) => isEqual(field, b.get(name)));
}

function write(json: Json): string {
  if (typeof json === "string") return json;
  return `{${Array.from(json, ([name, field]) => `${name}:${write(field)}`).join(",")}}`;
}
