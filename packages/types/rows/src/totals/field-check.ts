/** Tests the values of one field against what the caller's schema certainly accepts; see accepted.ts. Core; no I/O. */
import { LatticeError } from "@lattice/model";
import { isObject, parseObject, type JsonObject } from "../json.ts";
import { ROW_ENTRY_COUNT_MAX } from "../limits.ts";
import { checkFieldName } from "../names.ts";
import type { Json } from "../query.ts";
import { isExact } from "../select/column.ts";
import { RANK } from "./accepted.ts";

/** Parses `accepted` of a request. */
export function fieldChecksOf(accepted = ""): FieldCheck[] {
  const entries = Object.entries(parseObject(accepted, "accepted"));
  if (entries.length > ROW_ENTRY_COUNT_MAX)
    throw new LatticeError("too-large", `accepted may name ${ROW_ENTRY_COUNT_MAX} fields`);
  for (const [field] of entries) checkFieldName(field);
  return entries.map(([field, description]) => new FieldCheck(field, description));
}

export class FieldCheck {
  readonly field: string;
  readonly #mayLack: boolean;
  readonly #isAny: boolean;
  readonly #hasRanks: boolean;
  readonly #values: ReadonlySet<Json>;
  readonly #texts: { readonly min: number; readonly max: number } | undefined;
  readonly #numbers:
    | { readonly above: number; readonly below: number; readonly isWhole: boolean }
    | undefined;
  readonly #elements: FieldCheck | undefined;

  /** The description comes from the caller, and may be any JSON. A part of another type counts as left out. */
  constructor(field: string, description: Json) {
    const { mayLack, isAny, ranks, values, texts, numbers, elements } = objectIn(description) ?? {};
    const lengths = objectIn(texts);
    const range = objectIn(numbers);
    this.field = field;
    this.#mayLack = mayLack === true;
    this.#isAny = isAny === true;
    this.#hasRanks = ranks === true;
    this.#values = new Set<Json>(Array.isArray(values) ? values : []);
    this.#texts = lengths && {
      min: numberIn(lengths["min"]) ?? 0,
      max: numberIn(lengths["max"]) ?? Infinity,
    };
    this.#numbers = range && {
      above: numberIn(range["above"]) ?? -Infinity,
      below: numberIn(range["below"]) ?? Infinity,
      isWhole: range["isWhole"] === true,
    };
    this.#elements = elements === undefined ? undefined : new FieldCheck(field, elements);
  }

  /** `value` is undefined if the row lacks the field. */
  accepts(value: Json | undefined): boolean {
    if (value === undefined) return this.#mayLack;
    if (this.#isAny || this.#values.has(value)) return true;
    if (typeof value === "string") return this.#acceptsText(value);
    if (typeof value === "number") return this.#acceptsNumber(value);
    const elements = this.#elements;
    return (
      elements !== undefined && Array.isArray(value) && value.every((each: Json) => elements.accepts(each))
    );
  }

  /** Whether it accepts each value that has this key in an index, which shortens large values. */
  acceptsKey(key: Json): boolean {
    if (isExact(key)) return this.accepts(key);
    if (this.#isAny) return true;
    return typeof key === "string" && this.#texts?.max === Infinity && key.length >= this.#texts.min;
  }

  /** Whether it accepts each value of a kind that the catalog counts. */
  acceptsKind(kind: string): boolean {
    if (this.#isAny) return true;
    switch (kind) {
      case "null":
        return this.accepts(null);
      case "boolean":
        return this.accepts(true) && this.accepts(false);
      case "string":
        return this.#texts?.min === 0 && this.#texts.max === Infinity;
      case "number":
        return (
          this.#numbers?.above === -Infinity && this.#numbers.below === Infinity && !this.#numbers.isWhole
        );
      default:
        return false;
    }
  }

  #acceptsText(text: string): boolean {
    if (this.#hasRanks) return RANK.test(text);
    return this.#texts !== undefined && text.length >= this.#texts.min && text.length <= this.#texts.max;
  }

  #acceptsNumber(number: number): boolean {
    if (this.#numbers === undefined) return false;
    const { above, below, isWhole } = this.#numbers;
    return number > above && number < below && (!isWhole || Number.isSafeInteger(number));
  }
}

function objectIn(value: Json | undefined): JsonObject | undefined {
  return value !== undefined && isObject(value) ? value : undefined;
}

function numberIn(value: Json | undefined): number | undefined {
  return typeof value === "number" ? value : undefined;
}
