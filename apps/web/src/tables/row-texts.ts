import type { Row } from "./row-messages.ts";

/** What a search looks at: the id, the names of files, and each value, also inside lists and objects. */
export function rowTexts({ id, fields, files }: Pick<Row, "id" | "fields" | "files">): string[] {
  const values = Object.values(JSON.parse(fields || "{}") as object);
  return [id, ...files.map(({ name }) => name), ...values.flatMap(textsIn)];
}

function textsIn(value: unknown): string[] {
  if (value === null) return [];
  if (Array.isArray(value)) return value.flatMap(textsIn);
  if (typeof value === "object")
    return Object.entries(value).flatMap(([name, each]) => [name, ...textsIn(each)]);
  return [typeof value === "string" ? value : JSON.stringify(value)];
}
