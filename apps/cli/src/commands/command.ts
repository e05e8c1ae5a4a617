/**
 * Describes a command of the table. Single commands, the prompt, completion and help all use the same
 * entries.
 */
import { literalWord } from "../fields/bytes.ts";
import type { Context } from "../line/context.ts";
import type { Completes, Flag, FlagValues } from "../line/flags.ts";
import { LINE_FLAGS, OUTPUT_FLAGS } from "../line/invocation.ts";
import type { DaemonMessage } from "../terminal/output.ts";

/** Describes the output of `--json`: one document, or each line of a stream. */
export type JsonAnswer = DaemonMessage | { readonly etcd: string } | { readonly text: string };

export type Group =
  | "team"
  | "account"
  | "node"
  | "store"
  | "peer"
  | "keeper"
  | "hosting"
  | "cluster"
  | "debug"
  | "shell";

export interface Positional {
  readonly name: string;
  readonly optional?: boolean;
  /** Takes all remaining words. */
  readonly rest?: boolean;
  /** The remaining words are plain values, so unknown flags among them are errors. */
  readonly plain?: boolean;
  readonly completes?: Completes;
}

export interface Command {
  /** The words of its name, such as `store create`. */
  readonly path: readonly string[];
  readonly group: Group;
  readonly summary: string;
  readonly positionals?: readonly Positional[];
  readonly flags?: readonly Flag[];
  /** The command parses its flags itself, and gets all its words as the list `words`. */
  readonly parsesItself?: boolean;
  /** The output of `--json`: the name of a message in daemon.proto or etcd's protos, or a description. */
  readonly json?: JsonAnswer;
  /** The command ends on its own after a signal and may take its time. */
  readonly endsItself?: boolean;
  /**
   * The command only affects later commands at a prompt or in a script. This tells users of a shell what to
   * do instead.
   */
  readonly insteadInShell?: string;
  /** The command only uses files in the data directory, so no node is opened. */
  readonly needsNoNode?: boolean;
  /** The command writes to the selected store, so it accepts `--wait`. */
  readonly writes?: boolean;
  /** Its arguments may be keys or values, so the history file does not get the line. */
  readonly isAboutData?: boolean;
  /** The line contains a secret, so it is not added to the history. */
  readonly secret?: boolean;
  run(context: Context, args: CommandArguments): Promise<void> | void;
}

/** The arguments of a call, checked against the command's description. */
export class CommandArguments {
  readonly #positionals: ReadonlyMap<string, readonly string[]>;
  readonly #values: ReadonlyMap<string, readonly string[]>;
  readonly #switches: ReadonlySet<string>;
  readonly #literalCount: number;

  constructor(given: {
    positionals: ReadonlyMap<string, readonly string[]>;
    values: ReadonlyMap<string, readonly string[]>;
    switches: ReadonlySet<string>;
    /** The last positional words, which came after `--`. */
    literal?: readonly string[] | undefined;
  }) {
    this.#literalCount = given.literal?.length ?? 0;
    this.#positionals = given.positionals;
    this.#values = given.values;
    this.#switches = given.switches;
  }

  /** Returns a required positional argument. */
  text(name: string): string {
    return this.#positionals.get(name)![0]!;
  }

  maybeText(name: string): string | undefined {
    return this.#positionals.get(name)?.[0];
  }

  /** Returns a positional argument as a word for `bytesOfWord`. After `--`, that means the text itself. */
  bytesWord(name: string): string | undefined {
    const word = this.maybeText(name);
    const names = [...this.#positionals].flatMap(([each, words]) => words.map(() => each));
    const isLiteral = names.indexOf(name) >= names.length - this.#literalCount;
    return word !== undefined && isLiteral ? literalWord(word) : word;
  }

  list(name: string): readonly string[] {
    return this.#positionals.get(name) ?? [];
  }

  /** Returns the value of a flag. */
  value(flag: string): string | undefined {
    return this.#values.get(flag)?.[0];
  }

  /** Returns all values of a repeated flag, in order. */
  values(flag: string): readonly string[] {
    return this.#values.get(flag) ?? [];
  }

  has(flag: string): boolean {
    return this.#switches.has(flag);
  }

  /** All flags, for the parsers that a command shares with the process. */
  get flags(): FlagValues {
    return { values: this.#values, switches: this.#switches, words: [], literal: undefined };
  }
}

/** Returns the flags that the command accepts in addition to its own. */
export function lineFlagsOf(command: Command): readonly Flag[] {
  return isOfNode(command) ? LINE_FLAGS : OUTPUT_FLAGS;
}

/** The other commands have their own flags for data directories and addresses. */
export function isOfNode({ group }: Command): boolean {
  return group !== "cluster" && group !== "hosting";
}

export function usageOf(command: Command): string {
  const positionals = (command.positionals ?? []).map((positional) => {
    const name = positional.name.toUpperCase() + (positional.rest === true ? "…" : "");
    return positional.optional === true ? `[${name}]` : name;
  });
  const flags = (command.flags ?? []).map((flag) =>
    flag.value === undefined
      ? `[--${flag.name}]`
      : `[--${flag.name} ${flag.value}]${flag.repeated === true ? "…" : ""}`,
  );
  return [...command.path, ...positionals, ...flags].join(" ");
}
