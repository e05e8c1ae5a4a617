import type { StoreType } from "@lattice/store";

/** Whether a store type comes with Lattice. */
export function isBuiltIn({ type }: Pick<StoreType, "type">): boolean {
  return type.startsWith("core:");
}
