/** Chooses and sorts the rows of a table. The address has the choice. */
import type { ReactNode } from "react";
import { SelectField } from "../inputs/select-field.tsx";
import { TextField } from "../inputs/text-field.tsx";
import { useParam } from "../routing/navigation.tsx";
import { roundingMistake } from "../text/rounding.ts";
import { shownText } from "../text/shown-text.ts";
import { kindsOf, parsed, valueOfText } from "./field-text.ts";
import type { Table } from "./row-messages.ts";

export interface RowFilter {
  /** The fields of a request for a list. */
  readonly request: { readonly where: string; readonly orderBy: readonly string[] };
  /** The text to find in any field. Empty if one field has a condition instead. */
  readonly sought: string;
  readonly controls: ReactNode;
}

const EQUAL = [
  { value: "in", label: "is" },
  { value: "not", label: "is not" },
];
const CONTAINS = [{ value: "search", label: "contains" }];
const HAS = [{ value: "has", label: "has" }];
const OPERATORS: Readonly<Record<string, readonly { readonly value: string; readonly label: string }[]>> = {
  string: [...CONTAINS, ...EQUAL],
  number: [...EQUAL, { value: "gte", label: "is at least" }, { value: "lte", label: "is at most" }],
  boolean: EQUAL,
  set: HAS,
  array: HAS,
};
const TIME_ORDERS = [
  { value: "-$updated", label: "last changed first" },
  { value: "-$created", label: "newest first" },
  { value: "$created", label: "oldest first" },
];

export function useRowFilter(table: Table): RowFilter {
  const [wantedField, setField] = useParam("field");
  const [wantedOperator, setOperator] = useParam("is");
  const [text, setText] = useParam("q");
  const [wantedOrder, setOrder] = useParam("sort");
  const kinds = new Map(
    [...kindsOf(table), ["id", "string"] as const].filter(([, kind]) => kind in OPERATORS),
  );
  const field = kinds.has(wantedField) ? wantedField : "";
  const kind = kinds.get(field) ?? "string";
  const operators = field === "" ? CONTAINS : OPERATORS[kind]!;
  const { value: operator } = operators.find(({ value }) => value === wantedOperator) ?? operators[0]!;
  const { value, mistake } = operator === "has" ? elementOf(text) : valueOfText(text, kind);
  const orders = [
    { value: "", label: "id" },
    ...[...kinds]
      .filter(([name, kind]) => name !== "id" && OPERATORS[kind] !== HAS)
      .flatMap(([name, kind]) => [
        ...(kind === "string" ? alphabeticalOrders(name) : []),
        { value: name, label: `${shownText(name)}, ascending` },
        { value: `-${name}`, label: `${shownText(name)}, descending` },
      ]),
    ...TIME_ORDERS,
  ];
  const order = orders.some((each) => each.value === wantedOrder) ? wantedOrder : "";
  const isSet = field !== "" && text !== "" && value !== undefined;
  return {
    request: {
      where: isSet ? JSON.stringify({ [field]: { [operator]: operator === "in" ? [value] : value } }) : "",
      orderBy: order === "" ? [] : [order],
    },
    sought: field === "" ? text : "",
    controls: (
      <div className="row-filter" role="search" aria-label="Rows">
        <SelectField
          label="Field"
          value={field}
          options={["", ...kinds.keys()].map((name) => ({
            value: name,
            label: shownText(name) || "any field",
          }))}
          onChange={setField}
        />
        <SelectField label="Condition" value={operator} options={operators} onChange={setOperator} />
        <TextField
          label="Value"
          type="search"
          dir="auto"
          data-search=""
          value={text}
          onChange={setText}
          mistake={mistake}
        />
        <SelectField label="Sort by" value={order} options={orders} onChange={setOrder} />
      </div>
    ),
  };
}

/** Sorts by the rules of the browser's language. */
function alphabeticalOrders(name: string): { value: string; label: string }[] {
  const [language] = new Intl.Collator().resolvedOptions().locale.split("-");
  return [
    { value: `${name}@${language}`, label: `${shownText(name)}, A to Z` },
    { value: `-${name}@${language}`, label: `${shownText(name)}, Z to A` },
  ];
}

/** As on the command line, an element is JSON if it looks like that. */
function elementOf(text: string): ReturnType<typeof valueOfText> {
  const value = parsed(text);
  if (value === undefined || typeof value === "object") return { value: text };
  const mistake = roundingMistake(text);
  return mistake === undefined ? { value } : { mistake };
}
