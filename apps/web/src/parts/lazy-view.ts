import { lazy, type ComponentType } from "react";

/** Loads a component when it is first shown, so that the first page is small. */
// oxlint-disable-next-line typescript/no-explicit-any -- `lazy` asks for this type.
export function lazyView<Name extends string, Module extends Record<Name, ComponentType<any>>>(
  load: () => Promise<Module>,
  name: Name,
): Module[Name] {
  return lazy(async () => ({ default: (await load())[name] })) as unknown as Module[Name];
}
