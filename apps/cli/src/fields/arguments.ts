/**
 * Parses the arguments of a method into its request, by reflection:
 *
 *   WORD           the next positional field; a repeated field takes all words that later fields do not need
 *   name=WORD      any field; only if `name` is a field, so that values may contain "="
 *   --name WORD    the same, and --name=WORD
 *   --name         a bool; --no-name for false
 *   --             all following words are positional
 *   NAME=VALUE     a value in the request's JSON object. In a command, all such words are, whatever their name
 *
 * Bools, maps, members of a oneof, and fields marked as named in the .proto are never positional.
 */
import { hasPresence, isRepeated, setValue } from "@lattice/rpc/reflecting";
import type { FieldInfo } from "@protobuf-ts/runtime";
import { UsageError } from "../errors.ts";
import { unknownFlag } from "../line/flags.ts";
import { LINE_FLAGS } from "../line/invocation.ts";
import { fileFieldsOf } from "./file-field.ts";
import { Pairs, pairsFieldOf } from "./json-words.ts";
import { isBool, oneofMember, type MessageType } from "./message.ts";
import { fieldSpellings, isNamedOnly, kebabCase } from "./names.ts";
import { parseBool, parseElements, parseEntry, parseValue } from "./value.ts";

export interface ArgumentWords {
  readonly words: readonly string[];
  /** Words after `--`. */
  readonly literal?: readonly string[] | undefined;
}

export interface ArgumentOptions {
  /**
   * Whether positional fields are required if their absence looks like an empty value. Each given named field
   * whose absence can be detected replaces a missing positional one.
   */
  readonly isComplete: boolean;
  /** The value of the word "-" in a field of bytes. */
  readonly input?: Uint8Array | undefined;
  /** Is offered the word of each single field. If it returns true, the field stays empty, for the caller to fill. */
  readonly defers?: ((field: FieldInfo, word: string) => boolean) | undefined;
}

export function parseArguments(type: MessageType, given: ArgumentWords, options: ArgumentOptions): object {
  return new ArgumentParser(type, options).parse(given);
}

export function positionalFields(type: MessageType): readonly FieldInfo[] {
  return typedFields(type).filter((field) => !isNamed(field));
}

export function namedFields(type: MessageType): readonly FieldInfo[] {
  return typedFields(type).filter(isNamed);
}

/** Nobody types the reference to a file. It comes from `@FILE` for the value. */
export function typedFields(type: MessageType): readonly FieldInfo[] {
  const file = fileFieldsOf(type)?.file;
  return file === undefined ? type.fields : type.fields.filter((field) => field !== file);
}

function isNamed(field: FieldInfo): boolean {
  return isNamedOnly(field) || isBool(field) || field.kind === "map" || field.oneof !== undefined;
}

class ArgumentParser {
  readonly #type: MessageType;
  readonly #message: Record<string, unknown>;
  readonly #given = new Set<FieldInfo>();

  readonly #input: Uint8Array | undefined;
  readonly #defers: ArgumentOptions["defers"];
  readonly #isComplete: boolean;
  readonly #pairs = new Pairs();

  constructor(type: MessageType, { input, defers, isComplete }: ArgumentOptions) {
    this.#isComplete = isComplete;
    this.#type = type;
    this.#input = input;
    this.#defers = defers;
    this.#message = type.create();
  }

  parse({ words, literal = [] }: ArgumentWords): object {
    const positional = [...this.#takeNamed(words), ...literal];
    if (!this.#pairs.isEmpty) this.#set(pairsFieldOf(this.#type)!, this.#pairs.text());
    const standIns = namedFields(this.#type).filter(
      (field) => this.#given.has(field) && hasPresence(field),
    ).length;
    const missing = this.#takePositional(positional);
    if (this.#isComplete && missing.length > standIns) {
      throw new UsageError(`${missing[0]!.name.toUpperCase()} is missing`);
    }
    return this.#message;
  }

  #takeNamed(words: readonly string[]): readonly string[] {
    const positional: string[] = [];
    for (let at = 0; at < words.length; at++) {
      const word = words[at]!;
      const flag = /^--([^=]+)(?:=([^]*))?$/.exec(word);
      if (flag === null) {
        if (!this.#takeAssignment(word)) positional.push(word);
        continue;
      }
      const [, name = "", value] = flag;
      if (this.#takeSwitch(name, value)) continue;
      const field = this.#fieldOf(name) ?? this.#unknownFlag(name);
      const next = value ?? words[++at];
      if (next === undefined) throw new UsageError(`--${name} needs a value`);
      this.#assign(field, next);
    }
    return positional;
  }

  #takeAssignment(word: string): boolean {
    const at = word.indexOf("=");
    const field = at < 0 ? undefined : this.#fieldOf(word.slice(0, at));
    const isPair = pairsFieldOf(this.#type) !== undefined && at > 0 && !/^\s*\{/.test(word);
    // A write replaces a whole value, so a path into one would lose the rest of it.
    if (isPair && this.#isComplete) this.#pairs.set(word.slice(0, at), word.slice(at + 1));
    else if (field !== undefined) this.#assign(field, word.slice(at + 1));
    else if (isPair) this.#pairs.setPath(word.slice(0, at), word.slice(at + 1));
    return isPair || field !== undefined;
  }

  #takeSwitch(name: string, value: string | undefined): boolean {
    const field = this.#fieldOf(name);
    if (field !== undefined && isBool(field) && !isRepeated(field)) {
      this.#set(field, value === undefined || parseBool(value, field.name));
      return true;
    }
    const negated = name.startsWith("no-") && field === undefined ? this.#fieldOf(name.slice(3)) : undefined;
    if (negated === undefined || !isBool(negated) || value !== undefined) return false;
    this.#set(negated, false);
    return true;
  }

  #fieldOf(name: string): FieldInfo | undefined {
    return typedFields(this.#type).find((field) => fieldSpellings(field).includes(name));
  }

  #unknownFlag(name: string): never {
    const fields = typedFields(this.#type).map((field) => kebabCase(field.name));
    throw unknownFlag(`--${name}`, { known: [...fields, ...LINE_FLAGS.map((flag) => flag.name)] });
  }

  #assign(field: FieldInfo, word: string): void {
    if (field.kind === "map") {
      const [key, value] = parseEntry(field, word, this.#input);
      const entries = this.#message[field.localName] as object;
      Object.defineProperty(entries, key, { value, enumerable: true, configurable: true, writable: true });
      this.#given.add(field);
    } else if (isRepeated(field)) {
      (this.#message[field.localName] as unknown[]).push(...parseElements(field, word, this.#input));
      this.#given.add(field);
    } else if (this.#defers?.(field, word) === true) {
      this.#set(field, field.kind === "message" ? field.T().create() : new Uint8Array());
    } else {
      this.#set(field, parseValue(field, word, this.#input));
    }
  }

  #set(field: FieldInfo, value: unknown): void {
    if (this.#given.has(field)) throw new UsageError(`${field.name} is given twice`);
    if (oneofMember(this.#message, field) !== undefined) {
      throw new UsageError(`only one ${field.oneof} can be given`);
    }
    setValue(this.#message, field, value);
    this.#given.add(field);
  }

  /** Returns the fields for which there was no word. */
  #takePositional(words: readonly string[]): readonly FieldInfo[] {
    const fields = positionalFields(this.#type).filter((field) => !this.#given.has(field));
    const missing: FieldInfo[] = [];
    let at = 0;
    fields.forEach((field, index) => {
      const later = isRepeated(field) ? fields.length - index - 1 : 0;
      const count = isRepeated(field) ? Math.max(0, words.length - at - later) : 1;
      const taken = words.slice(at, at + count);
      for (const word of taken) this.#assign(field, word);
      at += taken.length;
      if (taken.length === 0 && !hasPresence(field) && field !== pairsFieldOf(this.#type))
        missing.push(field);
    });
    if (at < words.length) throw new UsageError(`"${words[at]}" is an unexpected argument`);
    return missing;
  }
}
