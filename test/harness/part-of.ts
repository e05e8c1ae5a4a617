/** Stands in for a large object, of which the rule under test reads only these parts. */
export function partOf<Whole>(parts: { readonly [Name in keyof NoInfer<Whole>]?: unknown }): Whole {
  return parts as Whole;
}
