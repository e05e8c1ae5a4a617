/**
 * Separates known flags from other words, with the parser of yargs.
 *
 * Invariants
 *  1. Words that are not known flags stay unchanged and in order. The parser alone would treat `-5` as a
 *     flag, use `false` as the value of a preceding flag, and strip quotes. It therefore gets placeholders
 *     instead of the user's words.
 *  2. Words after `--` are never flags.
 */
import { didYouMean } from "@lattice/model";
import { Parser } from "yargs/helpers";
import { UsageError } from "../errors.ts";

export interface Flag {
  readonly name: string;
  /** Name of the value in help; undefined for a switch. */
  readonly value?: string;
  readonly help: string;
  /** Whether the flag can be repeated. */
  readonly repeated?: boolean;
  /** The kind of value, for completion. */
  readonly completes?: Completes;
}

/** Kinds of values that can be completed. */
export type Completes =
  | "store"
  | "type"
  | "role"
  | "member"
  | "former-member"
  | "device"
  | "keeper"
  | "children"
  | "color"
  | "shell"
  | "command"
  | "method"
  | "stream"
  | "subject";

export interface FlagValues {
  readonly switches: ReadonlySet<string>;
  /** In the given order. */
  readonly values: ReadonlyMap<string, readonly string[]>;
  /** Words before `--` that are not known flags. */
  readonly words: readonly string[];
  /** Words after `--`; undefined without `--`. */
  readonly literal: readonly string[] | undefined;
}

const CONFIGURATION = {
  "unknown-options-as-args": true,
  "populate--": true,
  "parse-numbers": false,
  "parse-positional-numbers": false,
  "camel-case-expansion": false,
  "dot-notation": false,
  "boolean-negation": false,
  "greedy-arrays": false,
  "short-option-groups": false,
};

const PLACEHOLDER = "\u0000";

export function takeFlags(words: readonly string[], flags: readonly Flag[]): FlagValues {
  const end = words.indexOf("--");
  const before = end < 0 ? words : words.slice(0, end);
  const literal = end < 0 ? undefined : words.slice(end + 1);
  // The parser takes much memory for each word, and a line of a script can have millions.
  if (!before.some((word) => word.startsWith("--")))
    return { switches: new Set(), values: new Map(), words: before, literal };
  const kept: string[] = [];
  const shape = before.flatMap((word) => shapeOf(word, flags, kept));
  const { argv, error } = Parser.detailed(shape, {
    boolean: flags.filter((flag) => flag.value === undefined).map((flag) => flag.name),
    string: flags.filter((flag) => flag.value !== undefined).map((flag) => flag.name),
    configuration: CONFIGURATION,
  });
  if (error !== null) throw new UsageError(error.message);
  const restore = (word: string) => kept[Number(word.slice(PLACEHOLDER.length))]!;
  return {
    switches: new Set(flags.filter((flag) => argv[flag.name] === true).map((flag) => flag.name)),
    values: valuesOf(argv, flags, restore),
    words: (argv["_"] as string[]).map(restore),
    literal,
  };
}

interface UnknownFlag {
  /** Names of the known flags. */
  readonly known: readonly string[];
  readonly usage?: string;
  /** Appended to the message if there is no similar flag. */
  readonly otherwise?: string;
}

export function unknownFlag(word: string, { known, usage, otherwise = "" }: UnknownFlag): UsageError {
  const [name = ""] = word.split("=", 1);
  rejectJoinedWords(name);
  const names = known.map((each) => `--${each}`);
  return new UsageError(`unknown flag ${name}${didYouMean(name, names) || otherwise}`, usage);
}

/** Rejects names with a space. Pasted text may contain a non-breaking space, at which shells do not split. */
export function rejectJoinedWords(name: string): void {
  const [first = ""] = name.trim().split(/\s/, 1);
  if (first === name) return;
  throw new UsageError(
    `"${first}" and the next argument are one word: type a normal space between them, and no quotes around both`,
  );
}

function shapeOf(word: string, flags: readonly Flag[], kept: string[]): string[] {
  const keep = (text: string) => PLACEHOLDER + (kept.push(text) - 1);
  const match = /^--([^=]+)(?:=([^]*))?$/.exec(word);
  const flag = match === null ? undefined : flags.find((candidate) => candidate.name === match[1]);
  if (flag === undefined) return [keep(word)];
  const value = match![2];
  if (value === undefined) return [word];
  if (flag.value === undefined) throw new UsageError(`--${flag.name} takes no value`);
  return [`--${flag.name}`, keep(value)];
}

function valuesOf(
  argv: Readonly<Record<string, unknown>>,
  flags: readonly Flag[],
  restore: (word: string) => string,
): ReadonlyMap<string, readonly string[]> {
  const values = new Map<string, readonly string[]>();
  for (const flag of flags) {
    if (flag.value === undefined || argv[flag.name] === undefined) continue;
    const placeholders = [argv[flag.name]].flat() as string[];
    const given = placeholders.map((word) => (word === "" ? "" : restore(word)));
    // `--flag ""` often comes from an unset variable in a script.
    if (given.includes(""))
      throw new UsageError(`--${flag.name} needs a value: --${flag.name} ${flag.value}`);
    if (given.length > 1 && flag.repeated !== true) throw new UsageError(`--${flag.name} is given twice`);
    values.set(flag.name, given);
  }
  return values;
}
