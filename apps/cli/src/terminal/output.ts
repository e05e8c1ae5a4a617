/** Prints the result of a command as text or JSON. */
import { isBytes, isIdField, isRepeated, jsonFormOf, valueOf } from "@lattice/rpc/reflecting";
import { daemon } from "@lattice/proto";
import { concatBytes, LatticeError, utf8 } from "@lattice/model";
import { decodeUtf8 } from "@lattice/model/internal/untrusted-text";
import type { FieldInfo } from "@protobuf-ts/runtime";
import type { Console } from "./console.ts";
import { UsageError } from "../errors.ts";
import { fileFieldsOf } from "../fields/file-field.ts";
import { isMark, type MessageType } from "../fields/message.ts";
import { isTokenField } from "../fields/names.ts";
import { escapePainted, type Paint } from "../print/paint.ts";
import { escapeText, jsonText, oneLine } from "../print/text.ts";
import type { BytesForm } from "../print/value.ts";
import { toJson, type Json } from "../fields/json.ts";
import { markNotes, renderReply, type Rendering } from "../print/reply.ts";

/** Names of messages in the node's API. */
export type DaemonMessage = {
  [Name in keyof typeof daemon]: (typeof daemon)[Name] extends { readonly typeName: string; create(): object }
    ? Name
    : never;
}[keyof typeof daemon];

export interface OutputOptions {
  readonly json: boolean;
  readonly verbose: boolean;
  readonly bytes: BytesForm;
  /** Prints only the stored value, unchanged. */
  readonly raw: boolean;
  /** Whether the result of a single command goes to a pipe or a file. */
  readonly isPiped?: boolean;
}

export class Output {
  readonly json: boolean;
  readonly verbose: boolean;
  readonly bytes: BytesForm;
  readonly isRaw: boolean;
  readonly isPiped: boolean;
  /** See `ValueOptions`. Undefined if the output must be complete: for programs, and with `--verbose`. */
  readonly onShortened: (() => void) | undefined;
  readonly paint: Paint;
  readonly #console: Console;
  #hasShortened = false;
  #hasReportedShortening = false;

  constructor(console: Console, options: OutputOptions) {
    this.#console = console;
    this.json = options.json;
    this.verbose = options.verbose;
    this.bytes = options.bytes;
    this.isRaw = options.raw;
    this.isPiped = options.isPiped === true;
    const isCut = console.isTerminal && !options.verbose && !options.json;
    this.onShortened = isCut ? () => void (this.#hasShortened = true) : undefined;
    this.paint = console.paint;
  }

  /** Escapes control characters, so that no command depends on its own care. */
  line(text: string): void {
    this.#console.out(escapePainted(text));
  }

  /** Prints the whole result. */
  lines(lines: Iterable<string>): void {
    for (const line of lines) this.line(line);
    this.noteShortened();
  }

  /** Prints a note on stderr. Omitted with `--json`, because the JSON already contains it. */
  note(text: string): void {
    if (!this.json) this.#console.err(`${this.#console.paintError("faint", "note:")} ${escapeText(text)}`);
  }

  /** Prints a warning on stderr, also with `--json`: the command succeeded, but something needs attention. */
  warn(text: string): void {
    this.#console.warned?.add(text);
    if (this.json) this.#console.err(jsonText({ warning: text }));
    else this.#console.err(`${this.#console.paintError("warning", "warning:")} ${oneLine(text)}`);
  }

  /** Says that a list is incomplete, also with `--json`, because a script may not look at `next`. */
  noteMore(text: string): void {
    if (this.json) this.warn(text);
    else this.note(text);
  }

  /** After shortened values, explains once how to see them in full. */
  noteShortened(): void {
    if (!this.#hasShortened || this.#hasReportedShortening) return;
    this.#hasReportedShortening = true;
    this.note("long values are shortened; --verbose shows everything");
  }

  /** Throws if the message does not consist of a single value of bytes. */
  raw(type: MessageType, message: object): void {
    const bytes = onlyBytes(type, message);
    if (bytes === undefined) throw new LatticeError("not-found", "not found");
    this.content(bytes);
  }

  /** Like `pipeValue`, for a reply that may consist of a single value. */
  pipeReply(type: MessageType, message: object): boolean {
    const field = onlyField(type);
    if (field === undefined || isIdField(field) || jsonFormOf(field) !== undefined) return false;
    const value = valueOf(message, field);
    const bytes = typeof value === "string" ? utf8(value) : value;
    if (!(bytes instanceof Uint8Array) || bytes.length === 0 || !this.pipeValue(bytes)) return false;
    for (const note of markNotes(type, message)) this.note(note);
    return true;
  }

  /**
   * Gives a program a single value as it is, and ends text with a line break. It needs no escapes, because there is no other
   * output that it could imitate. Returns false if the value needs formatting instead.
   */
  pipeValue(bytes: Uint8Array): boolean {
    if (!this.isPiped || this.json || this.bytes !== "text") return false;
    const isText = !bytes.includes(0) && decodeUtf8(bytes) !== undefined;
    this.content(isText ? concatBytes(bytes, utf8("\n")) : bytes);
    return true;
  }

  /** Prints bytes unchanged, without a line break. */
  content(bytes: Uint8Array): void {
    this.#console.bytes(bytes);
  }

  /** Prints a line on stderr, except with `--json`. */
  aside(line: string): void {
    if (!this.json) this.#console.err(line);
  }

  document(json: Json): void {
    this.#console.out(jsonText(json));
  }

  /** Prints a reply of the node's API. `lines` replaces the text that reflection would generate. */
  show(name: DaemonMessage, message: object, lines?: () => Iterable<string>): void {
    const type = daemon[name] as unknown as MessageType;
    if (this.json) this.document(toJson(type, message));
    else if (lines !== undefined) this.lines(lines());
    else this.rendering(renderReply(type, message, this));
  }

  rendering({ lines, notes, missing }: Rendering): void {
    if (missing) throw new LatticeError("not-found", "not found");
    this.lines(lines);
    for (const note of notes) this.note(note);
  }
}

/** Returns undefined if the value is absent. */
function onlyBytes(type: MessageType, message: object): Uint8Array | undefined {
  const field = onlyField(type);
  if (field === undefined || !isBytes(field))
    throw new UsageError("--raw works only for an answer with a single value");
  return valueOf(message, field) as Uint8Array | undefined;
}

/** Returns undefined unless the message consists of a single value. */
function onlyField(type: MessageType): FieldInfo | undefined {
  const file = fileFieldsOf(type)?.file;
  const [field, ...others] = type.fields.filter(
    (each) => !isMark(each) && !isTokenField(each) && each !== file,
  );
  return field === undefined || others.length > 0 || isRepeated(field) ? undefined : field;
}
