/** Writes JSON of any depth. Core. `JSON.stringify` recurses, so alone it would fail on some devices and not on others. */
import { isStackOverflow } from "@lattice/model/errors";
import { isPlainObject } from "./validate.ts";

type Replace = (part: unknown) => unknown;

/** Like `jsonText`, but the order in which fields were added does not matter. */
export function sortedJson(value: unknown): string {
  return jsonText(value, (part) =>
    isPlainObject(part)
      ? Object.fromEntries(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1)))
      : part,
  );
}

/** The value must be JSON: see `strangerIn`. */
export function jsonText(value: unknown, replace?: Replace): string {
  try {
    return JSON.stringify(value, replace && ((_, part: unknown) => replace(part)));
  } catch (error) {
    if (!isStackOverflow(error)) throw error;
    return textInLoop(value, replace);
  }
}

/** Gives the same text as `JSON.stringify`, several times slower. */
function textInLoop(value: unknown, replace: Replace = (part) => part): string {
  let text = "";
  /** Punctuation and values, with the next one last. */
  const pending: (string | { readonly part: unknown })[] = [{ part: value }];
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    if (typeof next === "string") {
      text += next;
      continue;
    }
    const part = replace(next.part);
    if (typeof part !== "object" || part === null) {
      text += JSON.stringify(part);
      continue;
    }
    const isList = Array.isArray(part);
    const entries = Object.entries(part).filter(([, inner]) => inner !== undefined);
    text += isList ? "[" : "{";
    pending.push(isList ? "]" : "}");
    for (let at = entries.length - 1; at >= 0; at--) {
      const [name, inner] = entries[at]!;
      pending.push({ part: inner }, `${at > 0 ? "," : ""}${isList ? "" : `${JSON.stringify(name)}:`}`);
    }
  }
  return text;
}
