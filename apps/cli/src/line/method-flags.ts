/**
 * The flags of a method that are not fields of its request. A flag can choose a variant: `find --old` calls
 * `find-old`.
 */
import { isBool } from "../fields/message.ts";
import { fieldSpellings } from "../fields/names.ts";
import { inputFlagsOf, outputFlagsOf } from "../files/flags.ts";
import type { Flag } from "./flags.ts";
import { atFlagsOf } from "../session/at-flag.ts";
import { pageFlagsOf } from "../session/method-pages.ts";
import type { StoreMethod } from "../session/store-methods.ts";
import { waitFlagsOf } from "../session/wait.ts";
import type { FieldInfo } from "@protobuf-ts/runtime";

export function methodFlagsOf(method: StoreMethod): readonly Flag[] {
  return [inputFlagsOf, waitFlagsOf, outputFlagsOf, pageFlagsOf, atFlagsOf].flatMap((flagsOf) =>
    flagsOf(method),
  );
}

/** Fields and other flags of the method keep their names. */
export function variantFlagsOf(method: StoreMethod): readonly Flag[] {
  const isTaken = (name: string): boolean =>
    fieldNamed(method, name) !== undefined || methodFlagsOf(method).some((flag) => flag.name === name);
  return [...method.variants]
    .filter(([name]) => !isTaken(name))
    .map(([name, variant]) => {
      const field = fieldNamed(variant, name);
      const help = `the same as ${variant.name}: ${variant.summary}`;
      return field === undefined || isBool(field)
        ? { name, help }
        : { name, value: name.toUpperCase(), help };
    });
}

/** Returns the method that the words ask for, and its words. A variant keeps its flag only if that is one of its fields. */
export function chooseVariant(
  method: StoreMethod,
  words: readonly string[],
): { readonly method: StoreMethod; readonly words: readonly string[] } {
  for (const { name, value } of variantFlagsOf(method)) {
    const isFlag = (word: string): boolean =>
      word === `--${name}` || (value !== undefined && word.startsWith(`--${name}=`));
    if (!words.some(isFlag)) continue;
    const variant = method.variants.get(name)!;
    return {
      method: variant,
      words: fieldNamed(variant, name) === undefined ? words.filter((word) => !isFlag(word)) : words,
    };
  }
  return { method, words };
}

export function fieldNamed({ request }: StoreMethod, name: string): FieldInfo | undefined {
  return request.fields.find((field) => fieldSpellings(field).includes(name));
}
