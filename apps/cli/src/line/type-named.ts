/** Finds the store type that a user means. */
import type { Context } from "./context.ts";

/** The name after the colon is short for a type, unless several end like that. The node reports an unknown type. */
export async function typeNamed({ client, signal }: Context, name: string): Promise<string> {
  if (name === "" || name.includes(":")) return name;
  const { types } = await (await client()).node.listTypes({}, { signal });
  const fitting = types.filter(({ type }) => type === name || type.endsWith(`:${name}`));
  return fitting.length === 1 ? fitting[0]!.type : name;
}
