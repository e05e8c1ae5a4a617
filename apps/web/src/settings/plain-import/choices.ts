/** The options of an import that the page offers. It shows only those that a message names, and those that are chosen. */
import type { ImportOptions, OptionName } from "@lattice/transfer";

/** A choice has no value if its option is a switch, or if the user has yet to type one. */
export interface Choice {
  readonly option: OptionName;
  readonly value?: string | undefined;
}

/** The user can type any value of a "text" or a "number". Several values of a "list" can be chosen at once. */
type Kind = "switch" | "word" | "text" | "number" | "list";

const OPTIONS: Readonly<Record<Exclude<OptionName, "format">, readonly [label: string, Kind]>> = {
  encoding: ["Encoding", "text"],
  delimiter: ["Delimiter", "text"],
  header: ["Line of the header", "number"],
  skipLine: ["Skip line", "list"],
  skipInvalid: ["Skip invalid lines", "switch"],
  decimal: ["Decimal sign", "word"],
  dateOrder: ["Order of dates", "word"],
  yearsFrom: ["Years from", "number"],
  text: ["Text column", "list"],
  number: ["Number column", "list"],
  missing: ["No value", "list"],
  converted: ["Converted cells", "word"],
  key: ["Key column", "text"],
  value: ["Value column", "text"],
  prefix: ["Prefix", "text"],
  new: ["Allow new tables and fields", "switch"],
  addAll: ["Add all lines", "switch"],
  overwrite: ["Overwrite", "switch"],
  preferFile: ["Prefer the file", "switch"],
  deleteOthers: ["Delete other rows", "switch"],
};

export function labelOf({ option, value }: Choice): string {
  const [label] = entryOf(option);
  return value === undefined ? label : `${label}: ${value}`;
}

/** Names a choice inside a message. */
export function mentionOf(choice: Choice): string {
  return `“${labelOf(choice)}”`;
}

export function takesTyping({ option }: Choice): boolean {
  return ["text", "number"].includes(entryOf(option)[1]);
}

/** Adds a choice, in place of any that it excludes. */
export function withChoice(chosen: readonly Choice[], choice: Choice): Choice[] {
  const isList = entryOf(choice.option)[1] === "list";
  return [...chosen.filter(({ option }) => isList || option !== choice.option), choice];
}

export function optionsOf(chosen: readonly Choice[]): Partial<ImportOptions> {
  const groups = Map.groupBy(chosen, ({ option }) => option);
  const entries = Array.from(groups, ([option, choices]) => {
    const [, kind] = entryOf(option);
    const isNumber = kind === "number" || option === "skipLine";
    const values = choices.map(({ value }) => (isNumber ? Number(value) : (value ?? true)));
    return [option, kind === "list" ? values : values[0]] as const;
  });
  return Object.fromEntries(entries);
}

export function needsNumber({ option }: Choice): boolean {
  return entryOf(option)[1] === "number";
}

function entryOf(option: OptionName): readonly [string, Kind] {
  return option === "format" ? ["Format", "word"] : OPTIONS[option];
}
