/** Turns the flags of `store import` into the options of `@lattice/transfer`, and refuses invalid values. */
import type { ImportOptions } from "@lattice/transfer";
import type { CommandArguments } from "../../commands/command.ts";
import { UsageError } from "../../errors.ts";
import { kebabCase } from "../../fields/names.ts";
import { quoteWord } from "../../line/quote.ts";
import type { PlainFormat } from "../format.ts";

const NEEDS_LINE = "a line number";

export function importOptions(args: CommandArguments, format: PlainFormat): ImportOptions {
  return {
    format,
    ...layoutOptions(args),
    ...cellOptions(args),
    ...rowOptions(args),
    nameOption: (option, value) =>
      `--${kebabCase(option)}${value === undefined ? "" : ` ${wordOf(String(value))}`}`,
  };
}

function layoutOptions(args: CommandArguments): Partial<ImportOptions> {
  const needsHeader = `${NEEDS_LINE}, or 0 if the file has no header`;
  return {
    encoding: encodingOf(args),
    delimiter: delimiterOf(args),
    header: numbersOf(args, "header", /^\d+$/, needsHeader)[0],
    skipLine: numbersOf(args, "skip-line", /^\d+$/, NEEDS_LINE),
    skipInvalid: args.has("skip-invalid"),
  };
}

function cellOptions(args: CommandArguments): Partial<ImportOptions> {
  return {
    decimal: choiceOf(args, "decimal", ["comma", "point", "keep"]),
    dateOrder: choiceOf(args, "date-order", ["dmy", "mdy", "ymd", "ydm"]),
    yearsFrom: numbersOf(args, "years-from", /^[1-8]\d{3}$/, "a year, such as 1950")[0],
    text: args.values("text"),
    number: args.values("number"),
    missing: args.values("missing"),
    converted: choiceOf(args, "converted", ["keep", "store"]),
  };
}

function rowOptions(args: CommandArguments): Partial<ImportOptions> {
  return {
    key: args.value("key"),
    value: args.value("value"),
    prefix: args.value("prefix"),
    new: args.has("new"),
    addAll: args.has("add-all"),
    overwrite: args.has("overwrite"),
    preferFile: args.has("prefer-file"),
    deleteOthers: args.has("delete-others"),
  };
}

function encodingOf(args: CommandArguments): string | undefined {
  const name = args.value("encoding");
  try {
    return name && new TextDecoder(name).encoding;
  } catch {
    throw new UsageError(
      `--encoding: "${name}" is unknown; examples: utf-8, windows-1250, macintosh, shift_jis`,
    );
  }
}

/** A tab is hard to type in a shell, so "tab" and `\t` mean one. */
function delimiterOf(args: CommandArguments): string | undefined {
  const delimiter = args.value("delimiter")?.replace(/^(tab|\\t)$/i, "\t");
  if (delimiter !== undefined && !/^[^"\r\n]$/u.test(delimiter))
    throw new UsageError('--delimiter needs one character other than a quote, or "tab"');
  return delimiter;
}

function wordOf(value: string): string {
  return value === "\t" ? "tab" : quoteWord(value);
}

function numbersOf(args: CommandArguments, flag: string, pattern: RegExp, needs: string): number[] {
  const words = args.values(flag);
  if (words.some((word) => !pattern.test(word))) throw new UsageError(`--${flag} needs ${needs}`);
  return words.map(Number);
}

function choiceOf<const Choice extends string>(
  args: CommandArguments,
  flag: string,
  choices: readonly Choice[],
): Choice | undefined {
  const word = args.value(flag);
  const choice = choices.find((each) => each === word);
  if (word !== undefined && choice === undefined)
    throw new UsageError(`--${flag}: "${word}" is not one of: ${choices.join(", ")}`);
  return choice;
}
