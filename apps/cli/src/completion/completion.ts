/**
 * Completes commands, methods, flags, fields, stores, types and keys, for the prompt and for shells.
 */
import { helpOf } from "@lattice/rpc/reflecting";
import type { daemon } from "@lattice/proto";
import type { FieldInfo } from "@protobuf-ts/runtime";
import { shortHex } from "@lattice/model/internal/short-form";
import { COMMANDS, findCommand } from "../commands/registry.ts";
import { lineFlagsOf, type Command } from "../commands/command.ts";
import { positionalFields, takesText } from "../fields/arguments.ts";
import { pairsFieldOf } from "../fields/json-words.ts";
import { isBool } from "../fields/message.ts";
import { kebabCase, valuesOptionOf } from "../fields/names.ts";
import { takeFlags, type Completes, type Flag } from "../line/flags.ts";
import { LINE_FLAGS } from "../line/invocation.ts";
import { isTypable, type Candidate, type TypedWords } from "./candidate.ts";
import { knownValues } from "./known-values.ts";
import { memberCandidates, type MemberKind } from "./member-candidates.ts";
import { COLOR_CHOICES } from "../print/paint.ts";
import { escapeText } from "../print/text.ts";
import type { Session } from "../session/session.ts";
import { SHELLS } from "./shell-scripts.ts";
import { ancestry } from "../session/store-family.ts";
import { storeKey } from "../session/store-key.ts";
import { methodSummary, type StoreMethod } from "../session/store-methods.ts";
import { fieldNamed, methodFlagsOf, variantFlagsOf } from "../line/method-flags.ts";
import { quoteWord } from "../line/quote.ts";
import { splitWords } from "../line/tokenizer.ts";

const ROLES = ["reader", "writer", "admin", "owner"];

/** Returns what readline needs: the complete words, and the part of the line that they replace. */
export async function complete(line: string, session: Session): Promise<[string[], string]> {
  const typed = typedWords(line);
  const found = await candidates(typed, session);
  const words = found.map(({ word, isStart }) => quoteWord(word) + (isStart === true ? "" : " "));
  return [words, line.slice(splitWords(line).lastStart)];
}

function typedWords(line: string): TypedWords {
  const { words, lastStart } = splitWords(line);
  const isNew = lastStart === line.length;
  return { before: isNew ? words : words.slice(0, -1), last: isNew ? "" : words.at(-1)! };
}

/** Returns the candidates that start with the typed text, sorted. None has a control character. */
export async function candidates(typed: TypedWords, session: Session): Promise<readonly Candidate[]> {
  const all = await new Completion(typed, session).candidates();
  const hits = new Map<string, Candidate>();
  for (const candidate of all) {
    const { word } = candidate;
    if (word !== "" && word.startsWith(typed.last) && escapeText(word) === word) hits.set(word, candidate);
  }
  return [...hits.values()].toSorted((a, b) => (a.word < b.word ? -1 : 1));
}

class Completion {
  readonly #typed: TypedWords;
  readonly #session: Session;
  /** The words typed so far, without known flags. */
  readonly #words: readonly string[];
  readonly #store: string | undefined;
  readonly #command: Command | undefined;
  /** The words after `--`; undefined without it. */
  readonly #literal: readonly string[] | undefined;

  constructor(typed: TypedWords, session: Session) {
    this.#typed = typed;
    this.#session = session;
    const common = [...LINE_FLAGS, ...(typed.flags ?? [])];
    const first = takeKnown(typed.before, common);
    this.#command = findCommand(first.words);
    const all = [...common, ...(this.#command?.flags ?? [])];
    const given = this.#command === undefined ? first : takeKnown(typed.before, all);
    this.#words = given.words;
    this.#store = given.store;
    const end = typed.before.indexOf("--");
    this.#literal = end < 0 ? undefined : typed.before.slice(end + 1);
  }

  async candidates(): Promise<readonly Candidate[]> {
    const { before, last } = this.#typed;
    if (this.#literal !== undefined) return this.#afterDashes();
    const awaited = this.#flags().find(
      (flag) => `--${flag.name}` === before.at(-1) && flag.value !== undefined,
    );
    if (awaited !== undefined) return this.#values(awaited.completes);
    const begun = this.#flags().find(
      (flag) => flag.value !== undefined && last.startsWith(`--${flag.name}=`),
    );
    if (begun !== undefined) {
      const found = await this.#values(begun.completes);
      return found.map(({ word, help }) => ({ word: `--${begun.name}=${word}`, help }));
    }
    if (this.#command !== undefined) return this.#ofCommand(this.#command);
    return this.#words.length === 0 ? this.#firstWords() : this.#later();
  }

  /** After `--`, a word means its own text, so a key has no other form there. */
  async #afterDashes(): Promise<readonly Candidate[]> {
    const found = await (this.#command === undefined ? this.#later() : this.#ofCommand(this.#command));
    return found.filter(({ word, isStart }) => isStart !== true && !/^(text:|hex:|--)/.test(word));
  }

  #flags(): readonly Flag[] {
    const command = this.#command;
    const own = command === undefined ? LINE_FLAGS : [...lineFlagsOf(command), ...(command.flags ?? [])];
    return [...own, ...(this.#typed.flags ?? [])];
  }

  #flagCandidates(): readonly Candidate[] {
    return this.#flags().map(({ name, help }) => ({ word: `--${name}`, help }));
  }

  async #ofCommand(command: Command): Promise<readonly Candidate[]> {
    if (this.#typed.last.startsWith("-")) return this.#flagCandidates();
    const positionals = command.positionals ?? [];
    const given = this.#words.length - command.path.length + (this.#literal?.length ?? 0);
    const next = positionals[given] ?? positionals.find((positional) => positional.rest === true);
    if (next?.rest === true && given > 0 && command.group !== "cluster") {
      // The command takes a method and its arguments.
      const method = (await this.#methods()).get(this.#words[command.path.length]!);
      return method === undefined ? [] : this.#ofMethod(method, this.#words.slice(command.path.length + 1));
    }
    return this.#values(next?.completes);
  }

  async #firstWords(): Promise<readonly Candidate[]> {
    if (this.#typed.last.startsWith("-")) return this.#flagCandidates();
    return [...nextWords([]), ...(await this.#methodCandidates())];
  }

  async #later(): Promise<readonly Candidate[]> {
    const next = nextWords(this.#words);
    if (next.length > 0) return next;
    const [name = "", ...given] = this.#words;
    const method = (await this.#methods()).get(name);
    return method === undefined ? [] : this.#ofMethod(method, given);
  }

  async #ofMethod(method: StoreMethod, given: readonly string[]): Promise<readonly Candidate[]> {
    const { last } = this.#typed;
    const { fields } = method.request;
    if (last.startsWith("-")) {
      const own = fields.map((field) => ({ word: `--${kebabCase(field.name)}`, help: helpOf(field) }));
      const others = [...variantFlagsOf(method), ...methodFlagsOf(method)].map(({ name, help }) => ({
        word: `--${name}`,
        help,
      }));
      return [...own, ...others, ...this.#flagCandidates()];
    }
    const { typed, next } = placeOf(method, given, this.#literal);
    const valuesOf = (field: FieldInfo | undefined, start: string): Promise<readonly Candidate[]> =>
      this.#knownValues(field && valuesOptionOf(field), start, typed);
    const named = this.#literal === undefined ? assignedField(method, last, next) : undefined;
    if (named !== undefined) {
      const at = last.indexOf("=") + 1;
      const found = await valuesOf(named, last.slice(at));
      return found.map(({ word, help }) => ({ word: last.slice(0, at) + word, help }));
    }
    const pairs = pairsFieldOf(method.request);
    if (pairs !== undefined && (next ?? pairs) === pairs)
      return (await valuesOf(pairs, last)).map(({ word, help }) => ({
        word: `${word}=`,
        help,
        isStart: true,
      }));
    const names = fields
      .filter((field) => !isBool(field) && last !== "" && pairs === undefined)
      .filter((field) => assignedField(method, `${field.name}=`, next) !== undefined)
      .map((field) => ({ word: `${kebabCase(field.name)}=`, help: helpOf(field), isStart: true }));
    const values = await valuesOf(next, last);
    return [...values.filter(({ word }) => isPositional(method, word, next)), ...names];
  }

  async #knownValues(
    option: string | undefined,
    typed: string,
    given?: ReadonlyMap<string, string>,
  ): Promise<readonly Candidate[]> {
    // A word with "@" names a file, which Tab must not read.
    if (option === undefined || typed.startsWith("@")) return [];
    const store = await this.#currentStore();
    return store === undefined ? [] : knownValues(this.#session, { store, option, typed, given });
  }

  async #values(kind: Completes | undefined): Promise<readonly Candidate[]> {
    switch (kind) {
      case "store":
        return (await this.#client()).store
          .list({})
          .then(({ stores }) => stores.flatMap((store) => storeCandidates(store, stores)));
      case "type": {
        const { types } = await (await this.#client()).node.listTypes({});
        return types.map(({ type }) => ({ word: type, help: "" }));
      }
      case "method":
        return await this.#methodCandidates();
      case "command":
        return this.#firstWords();
      case "stream":
        return [
          { word: "all", help: "" },
          ...this.#session.subscriptions.list().map(({ id, label }) => ({ word: String(id), help: label })),
        ];
      case "subject":
        return this.#subjects();
      case "role":
        return plain(ROLES);
      case "member":
      case "former-member":
      case "device":
      case "keeper":
        return this.#members(kind);
      case "children":
        return this.#children();
      case "color":
        return plain(COLOR_CHOICES);
      case "shell":
        return plain(SHELLS);
      case undefined:
        return [];
    }
  }

  async #members(kind: MemberKind): Promise<readonly Candidate[]> {
    const store = await this.#currentStore();
    if (store === undefined) return [];
    return memberCandidates(await (await this.#client()).store.listPeers({ store: storeKey(store) }), kind);
  }

  async #children(): Promise<readonly Candidate[]> {
    const store = await this.#currentStore();
    const reply = store && (await (await this.#client()).store.syncChildren({ store: storeKey(store) }));
    const names = reply?.children.map(({ name }) => name) ?? [];
    // A pattern has no way to escape its commas and stars.
    return plain(["all", "none", ...names.filter((name) => isTypable(name) && !/[,*]/.test(name))]);
  }

  /** Uses the first field of any method that describes where its values are found. */
  async #subjects(): Promise<readonly Candidate[]> {
    const fields = [...(await this.#methods()).values()].flatMap(({ request }) => request.fields);
    const option = fields.map(valuesOptionOf).find((each) => each !== undefined);
    return this.#knownValues(option, this.#typed.last);
  }

  #client() {
    return this.#session.client();
  }

  async #currentStore(): Promise<daemon.Store | undefined> {
    if (this.#store !== undefined) return (await this.#client()).store.resolve({ store: this.#store });
    return this.#session.seekStore(new AbortController().signal);
  }

  /** Offers only the methods that this node may call. */
  async #methodCandidates(): Promise<readonly Candidate[]> {
    try {
      const store = await this.#currentStore();
      if (store === undefined) return [];
      const { allowed } = await this.#session.methodsByPermission(store, new AbortController().signal);
      return allowed.map((method) => ({ word: method.name, help: methodSummary(method) }));
    } catch {
      return [];
    }
  }

  async #methods(): Promise<ReadonlyMap<string, StoreMethod>> {
    try {
      const store = await this.#currentStore();
      if (store === undefined) return new Map();
      return await this.#session.methodsOf(store, new AbortController().signal);
    } catch {
      return new Map();
    }
  }
}

/** Returns the words that the method's fields have so far, and the field that takes the next word. */
function placeOf(
  method: StoreMethod,
  words: readonly string[],
  literal: readonly string[] = [],
): { typed: ReadonlyMap<string, string>; next: FieldInfo | undefined } {
  const typed = new Map<string, string>();
  const bare: string[] = [];
  const free = (): FieldInfo[] => positionalFields(method.request).filter(({ name }) => !typed.has(name));
  let awaited: FieldInfo | undefined;
  for (const word of words) {
    const due = word.startsWith("--") ? undefined : free()[bare.length];
    const field = awaited ?? assignedField(method, word.replace(/^--/, ""), due);
    if (field !== undefined) typed.set(field.name, word.slice(awaited ? 0 : word.indexOf("=") + 1));
    else if (isPositional(method, word, due)) bare.push(word);
    const flag = word.startsWith("--") ? fieldNamed(method, word.slice(2)) : undefined;
    awaited = flag && !isBool(flag) ? flag : undefined;
  }
  bare.push(...literal);
  const fields = free();
  for (const [at, { name }] of fields.slice(0, bare.length).entries()) typed.set(name, bare[at]!);
  return { typed, next: awaited ?? fields[bare.length] };
}

/** Returns the field that a word `name=…` names, if `due` is the next position. `fields/arguments.ts` has the rule. */
function assignedField(method: StoreMethod, word: string, due: FieldInfo | undefined): FieldInfo | undefined {
  const field = fieldNamed(method, word.slice(0, Math.max(0, word.indexOf("="))));
  if (field === undefined || !isText(due)) return field;
  return method.kind === "command" || positionalFields(method.request).includes(field) ? undefined : field;
}

/** Whether the word fills the position, instead of being read as a flag, a field or a condition. */
function isPositional(method: StoreMethod, word: string, due: FieldInfo | undefined): boolean {
  if (word.startsWith("--") || assignedField(method, word, due) !== undefined) return false;
  const isPair = word.includes("=") && pairsFieldOf(method.request) !== undefined;
  return !isPair || (method.kind === "command" && isText(due));
}

function isText(field: FieldInfo | undefined): boolean {
  return field !== undefined && takesText(field);
}

/** Returns the words that can follow in the name of a command. */
function nextWords(words: readonly string[]): readonly Candidate[] {
  const found = new Map<string, Candidate>();
  for (const { path, summary } of COMMANDS) {
    const word = path[words.length];
    if (word === undefined || !words.every((each, index) => path[index] === each)) continue;
    found.set(word, { word, help: path.length === words.length + 1 ? summary : "" });
  }
  return [...found.values()];
}

/** Never throws, because an unfinished line may be invalid. */
function takeKnown(before: readonly string[], flags: readonly Flag[]) {
  try {
    const { words, values } = takeFlags(before, flags);
    return { words, store: values.get("store")?.[0] };
  } catch {
    // The value of a flag is still missing.
    return { words: before.filter((word) => !word.startsWith("--")), store: undefined };
  }
}

/** Offers the path instead of a name that several stores have. */
function storeCandidates(store: daemon.Store, all: readonly daemon.Store[]): readonly Candidate[] {
  const id = { word: shortHex(store.id), help: store.type };
  if (!isTypable(store.name)) return [id];
  const isShared = all.some((other) => other !== store && other.name === store.name);
  const parts = (isShared ? ancestry(store, all) : [store]).map(({ name, id }) =>
    isTypable(name) ? name : shortHex(id),
  );
  return [{ word: parts.toReversed().join("/"), help: store.type }, id];
}

function plain(words: readonly string[]): readonly Candidate[] {
  return words.map((word) => ({ word, help: "" }));
}
