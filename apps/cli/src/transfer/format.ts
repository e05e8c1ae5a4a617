/**
 * Chooses the format of a file for `store import` and `store export`, and refuses flags that do not apply to
 * it.
 *
 * "lattice" is a signed export, which holds a store's signed writes. The other formats are called plain: they
 * are text, and hold only current values.
 */
import { extname } from "node:path";
import type { CommandArguments } from "../commands/command.ts";
import { UsageError } from "../errors.ts";
import type { InputFile } from "./input-file.ts";

const FORMATS = ["lattice", "jsonl", "csv", "tsv"] as const;

export type Format = (typeof FORMATS)[number];
export type PlainFormat = Exclude<Format, "lattice">;

export interface PlainFile {
  readonly file: InputFile;
  readonly format: PlainFormat;
}

const FORMAT_BY_EXTENSION: Readonly<Record<string, Format>> = {
  ".lattice": "lattice",
  ".jsonl": "jsonl",
  ".ndjson": "jsonl",
  ".csv": "csv",
  ".tsv": "tsv",
};

/** The flags that work only for some formats. `text` names those formats in the error. */
const SPECIAL_FLAGS: readonly { flags: readonly string[]; formats: readonly Format[]; text: string }[] = [
  { flags: ["since", "accept-ahead"], formats: ["lattice"], text: "signed exports" },
  {
    flags: [
      "key",
      "value",
      "prefix",
      "encoding",
      "skip-invalid",
      "table",
      "circle",
      "new",
      "add-all",
      "delete-others",
      "overwrite",
      "prefer-file",
      "bare",
    ],
    formats: ["jsonl", "csv", "tsv"],
    text: "JSON Lines and CSV",
  },
  {
    flags: [
      "converted",
      "delimiter",
      "header",
      "decimal",
      "date-order",
      "years-from",
      "text",
      "number",
      "skip-line",
      "missing",
    ],
    formats: ["csv", "tsv"],
    text: "CSV",
  },
];

/** Returns the format that `--format` or the extension names. */
export function namedFormat(path: string, args: CommandArguments): Format | undefined {
  const word = args.value("format");
  if (word === undefined) return FORMAT_BY_EXTENSION[extname(path).toLowerCase()];
  const format = FORMATS.find((each) => each === word.toLowerCase());
  if (format === undefined) throw new UsageError(`--format: "${word}" is not one of: ${FORMATS.join(", ")}`);
  return format;
}

export function checkFlags(format: Format, args: CommandArguments): void {
  for (const { flags, formats, text } of SPECIAL_FLAGS) {
    const given = givenFlag(args, flags);
    if (given !== undefined && !formats.includes(format))
      throw new UsageError(`--${given} works only for ${text}`);
  }
}

/** Returns the first of the flags that the user has given, with or without a value. */
export function givenFlag(args: CommandArguments, flags: readonly string[]): string | undefined {
  return flags.find((flag) => args.has(flag) || args.value(flag) !== undefined);
}
