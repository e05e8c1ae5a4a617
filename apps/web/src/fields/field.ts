/** Reflection functions for forms, in addition to `@lattice/rpc/reflecting`. */
import { timeFormOf, type ElementInfo } from "@lattice/rpc/reflecting";
import type { FieldInfo } from "@protobuf-ts/runtime";

export function keyElementOf(field: FieldInfo & { kind: "map" }): ElementInfo {
  return { kind: "scalar", T: field.K };
}

/** Returns the names and numbers of an enum in the order of declaration. */
export function enumValues(element: ElementInfo & { kind: "enum" }): readonly (readonly [string, number])[] {
  return Object.entries(element.T()[1]).flatMap(([name, number]) =>
    typeof number === "number" ? [[name, number] as const] : [],
  );
}

export function enumName(element: ElementInfo & { kind: "enum" }, number: number): string {
  return enumValues(element).find(([, value]) => value === number)?.[0] ?? String(number);
}

/** Converts `intention_count` to `intention count`, and omits the unit of times. */
export function labelOf(field: FieldInfo): string {
  const name = timeFormOf(field) === "ms" ? field.name.replace(/_ms$/, "") : field.name;
  return name.replaceAll("_", " ");
}
