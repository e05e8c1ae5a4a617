/**
 * Parses the arguments of a method into its request, by reflection:
 *
 *   WORD           the next positional field; a repeated field takes all words that later fields do not need
 *   --name WORD    any field, and --name=WORD
 *   name=WORD      the same, unless the next position takes text: users' text may contain "="
 *   --name         a bool; --no-name for false
 *   --             all following words are positional, and bytes are their text. So is the VALUE of a pair; see `jsonFields`
 *   NAME=VALUE     a value in the request's JSON object. In a command, all such words are, whatever their name
 *
 * Bools, maps, members of a oneof, and fields marked as named in the .proto are never positional. A query needs no
 * position, so `name=WORD` always names such a field there, as in `list limit=5`.
 */
import { hasPresence, isBytes, isIdField, isRepeated, jsonFormOf, setValue } from "@lattice/rpc/reflecting";
import { ScalarType, type FieldInfo } from "@protobuf-ts/runtime";
import { UsageError } from "../errors.ts";
import { unknownFlag } from "../line/flags.ts";
import { LINE_FLAGS } from "../line/invocation.ts";
import { literalWord, type ByteSources } from "./bytes.ts";
import { fileFieldsOf } from "./file-field.ts";
import { Pairs, pairsFieldOf } from "./json-words.ts";
import { isBool, oneofMember, type Message, type MessageType } from "./message.ts";
import { fieldSpellings, isNamedOnly, kebabCase } from "./names.ts";
import { parseElements, parseEntry, parseValue } from "./value.ts";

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
  /** The names of the pairs after `--` whose values are read as JSON. Default: none. */
  readonly jsonFields?: ReadonlySet<string>;
}

export interface FieldWord {
  readonly field: FieldInfo;
  readonly word: string;
}

export function parseArguments(type: MessageType, given: ArgumentWords, options: ArgumentOptions): Message {
  return messageOf(type, matchWords(type, given, options));
}

/** Finds the field of each word. It reads neither files nor standard input. */
export function matchWords(
  type: MessageType,
  given: ArgumentWords,
  options: ArgumentOptions,
): readonly FieldWord[] {
  return new WordMatcher(type, options).match(given);
}

export function messageOf(
  type: MessageType,
  words: readonly FieldWord[],
  sources: ByteSources = {},
): Message {
  const message: Record<string, unknown> = type.create();
  for (const { field, word } of words) {
    if (field.kind === "map") {
      const [key, value] = parseEntry(field, word, sources);
      const entries = message[field.localName] as object;
      Object.defineProperty(entries, key, { value, enumerable: true, configurable: true, writable: true });
    } else if (isRepeated(field)) {
      for (const each of parseElements(field, word, sources))
        (message[field.localName] as unknown[]).push(each);
    } else {
      if (oneofMember(message, field) !== undefined)
        throw new UsageError(`only one ${field.oneof} can be given`);
      setValue(message, field, parseValue(field, word, sources));
    }
  }
  return message;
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

/** Whether any text is a value of the field, unlike for a number, an id or JSON. */
export function takesText(field: FieldInfo): boolean {
  if (isBytes(field)) return !isIdField(field);
  return field.kind === "scalar" && field.T === ScalarType.STRING && jsonFormOf(field) === undefined;
}

function isNamed(field: FieldInfo): boolean {
  return isNamedOnly(field) || isBool(field) || field.kind === "map" || field.oneof !== undefined;
}

class WordMatcher {
  readonly #type: MessageType;
  readonly #isComplete: boolean;
  readonly #jsonFields: ReadonlySet<string>;
  readonly #matched: FieldWord[] = [];
  readonly #given = new Set<FieldInfo>();
  readonly #pairs = new Pairs();

  constructor(type: MessageType, { isComplete, jsonFields = new Set() }: ArgumentOptions) {
    this.#jsonFields = jsonFields;
    this.#isComplete = isComplete;
    this.#type = type;
  }

  match({ words, literal = [] }: ArgumentWords): readonly FieldWord[] {
    const plain: string[] = [];
    for (const word of this.#takeFlags(words)) {
      const isAssignment =
        word.includes("=") && this.#takeAssignment(word, this.#isTextDue(plain.length, literal.length));
      if (!isAssignment) plain.push(word);
    }
    const positional = [...plain];
    for (const word of literal) if (!this.#takeLiteralPair(word, positional.length)) positional.push(word);
    if (!this.#pairs.isEmpty) this.#add(pairsFieldOf(this.#type)!, this.#pairs.text());
    const standIns = namedFields(this.#type).filter(
      (field) => this.#given.has(field) && hasPresence(field),
    ).length;
    const missing = this.#takePositional(positional, plain.length);
    if (this.#isComplete && missing.length > standIns) {
      throw new UsageError(`${missing[0]!.name.toUpperCase()} is missing`);
    }
    return this.#matched;
  }

  /** Returns the other words. */
  #takeFlags(words: readonly string[]): readonly string[] {
    const others: string[] = [];
    for (let at = 0; at < words.length; at++) {
      const word = words[at]!;
      const flag = /^--([^=]+)(?:=([^]*))?$/.exec(word);
      if (flag === null) {
        others.push(word);
        continue;
      }
      const [, name = "", value] = flag;
      if (this.#takeSwitch(name, value)) continue;
      const field = this.#fieldOf(name) ?? this.#unknownFlag(name);
      const next = value ?? words[++at];
      if (next === undefined) throw new UsageError(`--${name} needs a value`);
      this.#add(field, next);
    }
    return others;
  }

  /** Whether the position after `filledCount` words takes text, and the words after `--` leave it open. */
  #isTextDue(filledCount: number, literalCount: number): boolean {
    const fields = this.#openFields();
    const repeatedAt = fields.findIndex(isRepeated);
    if (repeatedAt >= 0 && filledCount >= repeatedAt) return fields.slice(repeatedAt).some(takesText);
    const isOpen = repeatedAt >= 0 || filledCount + literalCount < this.#positionsBeforePairs();
    return isOpen && takesText(fields[filledCount]!);
  }

  #positionsBeforePairs(): number {
    const fields = this.#openFields();
    const pairsAt = fields.findIndex((field) => field === pairsFieldOf(this.#type));
    return pairsAt < 0 ? fields.length : pairsAt;
  }

  #takeLiteralPair(word: string, filledCount: number): boolean {
    if (!this.#isPair(word) || filledCount < this.#positionsBeforePairs()) return false;
    const at = word.indexOf("=");
    const name = word.slice(0, at);
    const value = word.slice(at + 1);
    // A condition may have an operator after the name of its field.
    const isJson = this.#jsonFields.has(this.#isComplete ? name : name.replace(/\.[^.]*$/, ""));
    this.#addPair(name, isJson ? value : JSON.stringify(value));
    return true;
  }

  #isPair(word: string): boolean {
    return pairsFieldOf(this.#type) !== undefined && word.indexOf("=") > 0 && !/^\s*\{/.test(word);
  }

  #addPair(name: string, word: string): void {
    // A write replaces a whole value, so a path into one would lose the rest of it.
    if (this.#isComplete) this.#pairs.set(name, word);
    else this.#pairs.setPath(name, word);
  }

  #takeAssignment(word: string, isTextDue: boolean): boolean {
    const at = word.indexOf("=");
    const name = word.slice(0, at);
    const value = word.slice(at + 1);
    const field = this.#fieldOf(name);
    if (isTextDue && (this.#isComplete || (field !== undefined && !isNamed(field)))) return false;
    const isPair = this.#isPair(word);
    if (isPair && (this.#isComplete || field === undefined)) this.#addPair(name, value);
    else if (field !== undefined) this.#add(field, value);
    return isPair || field !== undefined;
  }

  #takeSwitch(name: string, value: string | undefined): boolean {
    const field = this.#fieldOf(name);
    if (field !== undefined && isBool(field) && !isRepeated(field)) {
      this.#add(field, value ?? "true");
      return true;
    }
    const negated = name.startsWith("no-") && field === undefined ? this.#fieldOf(name.slice(3)) : undefined;
    if (negated === undefined || !isBool(negated) || value !== undefined) return false;
    this.#add(negated, "false");
    return true;
  }

  #fieldOf(name: string): FieldInfo | undefined {
    return typedFields(this.#type).find((field) => fieldSpellings(field).includes(name));
  }

  #unknownFlag(name: string): never {
    const fields = typedFields(this.#type).map((field) => kebabCase(field.name));
    throw unknownFlag(`--${name}`, { known: [...fields, ...LINE_FLAGS.map((flag) => flag.name)] });
  }

  #add(field: FieldInfo, word: string): void {
    if (this.#given.has(field) && field.kind !== "map" && !isRepeated(field))
      throw new UsageError(`${field.name} is given twice`);
    this.#matched.push({ field, word });
    this.#given.add(field);
  }

  #openFields(): readonly FieldInfo[] {
    return positionalFields(this.#type).filter((field) => !this.#given.has(field));
  }

  /** Returns the fields for which there was no word. */
  #takePositional(words: readonly string[], literalFrom: number): readonly FieldInfo[] {
    const fields = this.#openFields();
    const missing: FieldInfo[] = [];
    let at = 0;
    fields.forEach((field, index) => {
      const later = fields.length - index - 1;
      const end = isRepeated(field) ? words.length - later : Math.min(at + 1, words.length);
      if (at >= end && !hasPresence(field) && field !== pairsFieldOf(this.#type)) missing.push(field);
      const hasForms = isBytes(field) && takesText(field);
      for (; at < end; at++)
        this.#add(field, hasForms && at >= literalFrom ? literalWord(words[at]!) : words[at]!);
    });
    if (at < words.length) throw new UsageError(`"${words[at]}" is an unexpected argument`);
    return missing;
  }
}
