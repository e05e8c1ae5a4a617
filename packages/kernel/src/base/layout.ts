/** Which layout the rows of a store type have in a store (store-types.md). Core. */
import type { weaver } from "@lattice/proto";
import type { StoreType } from "@lattice/store";
import { agreedNow } from "@lattice/systemstore";

export interface LayoutBasis {
  readonly type: StoreType;
  readonly log: { readonly snapshot: { readonly manifest: { readonly layout: number } } | undefined };
}

/** A revocation can cut the raise of a schema, but no hook converts the rows of a snapshot back. */
export function layoutUnder(raises: readonly weaver.SchemaRaise[], { type, log }: LayoutBasis): number {
  if (type.layoutOf === undefined) return type.layout ?? 1;
  const schema = Math.min(agreedNow(raises, 0), type.schema);
  return Math.max(type.layoutOf(schema), log.snapshot?.manifest.layout ?? 1);
}

/** The highest layout that this code can read. */
export function newestLayout({ layoutOf, schema, layout = 1 }: StoreType): number {
  return layoutOf?.(schema) ?? layout;
}
