import { isStoreType, type StoreType } from "../store-type.ts";
import type { JsonStoreType } from "./json-definition.ts";

/** Returns the store types among the exports of a module, each once. It leaves out the versions that a later one follows. */
export function typesAmong(values: readonly unknown[]): StoreType[] {
  const types = new Set(values.filter(isStoreType));
  for (const type of types)
    for (let earlier = previousOf(type); earlier !== undefined; earlier = previousOf(earlier))
      types.delete(earlier);
  return [...types];
}

function previousOf(type: StoreType): StoreType | undefined {
  return (type as Partial<JsonStoreType>).json?.previous;
}
