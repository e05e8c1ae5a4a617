/** Parses numbers within the range of their protobuf type. Empty input means 0. */
import { integerRangeOf } from "@lattice/rpc/reflecting";
import { ScalarType } from "@protobuf-ts/runtime";
import { roundingMistake } from "../text/rounding.ts";

export type ReadNumber<T> = { readonly value: T } | { readonly mistake: string };

/** Accepts decimal, and hex with 0x. Spaces and underscores may separate digits. */
export function parseInteger(text: string, type: ScalarType): ReadNumber<bigint> {
  const digits = text.replace(/[\s_\u202f]+/g, "");
  if (digits === "") return { value: 0n };
  const parts = /^([+-]?)(\d+|0x[0-9a-f]+)$/i.exec(digits);
  if (parts === null) return { mistake: "a whole number, such as 42" };
  const size = BigInt(parts[2]!);
  const value = parts[1] === "-" ? -size : size;
  const { min, max } = integerRangeOf(type);
  if (value >= min && value <= max) return { value };
  return { mistake: value < min && min === 0n ? "not below 0" : `between ${min} and ${max}` };
}

export function parseFloating(text: string): ReadNumber<number> {
  const trimmed = text.trim();
  if (trimmed === "") return { value: 0 };
  const value = Number(trimmed);
  if (Number.isNaN(value) && trimmed !== "NaN") return { mistake: "a number, such as 1.5 or 2e9" };
  const mistake = roundingMistake(trimmed);
  return mistake === undefined ? { value } : { mistake };
}

/** Returns the placeholder of an empty number field. */
export function numberHint(type: ScalarType): string {
  if (type === ScalarType.DOUBLE || type === ScalarType.FLOAT) return "number";
  const { min } = integerRangeOf(type);
  return min === 0n ? "whole number, not below 0" : "whole number";
}
