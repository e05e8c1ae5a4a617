/** Prints the result of a command as text or JSON. */
import { isBytes, isRepeated, valueOf } from "@lattice/rpc/reflecting";
import { daemon } from "@lattice/proto";
import { LatticeError } from "@lattice/model";
import type { Console } from "./console.ts";
import { UsageError } from "../errors.ts";
import { fileFieldsOf } from "../fields/file-field.ts";
import { isMark, type MessageType } from "../fields/message.ts";
import { isTokenField } from "../fields/names.ts";
import type { Paint } from "../print/paint.ts";
import { jsonText, oneLine } from "../print/text.ts";
import type { BytesForm } from "../print/value.ts";
import { toJson, type Json } from "../fields/json.ts";
import { renderReply, type Rendering } from "../print/reply.ts";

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
}

export class Output {
  readonly json: boolean;
  readonly verbose: boolean;
  readonly bytes: BytesForm;
  readonly isRaw: boolean;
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
    const isCut = console.isTerminal && !options.verbose && !options.json;
    this.onShortened = isCut ? () => void (this.#hasShortened = true) : undefined;
    this.paint = console.paint;
  }

  line(text: string): void {
    this.#console.out(text);
  }

  /** Prints the whole result. */
  lines(lines: Iterable<string>): void {
    for (const line of lines) this.line(line);
    this.noteShortened();
  }

  /** Prints a note on stderr. Omitted with `--json`, because the JSON already contains it. */
  note(text: string): void {
    if (!this.json) this.#console.err(`${this.#console.paintError("faint", "note:")} ${text}`);
  }

  /** Prints a warning on stderr, also with `--json`: the command succeeded, but something needs attention. */
  warn(text: string): void {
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
  const file = fileFieldsOf(type)?.file;
  const [field, ...others] = type.fields.filter(
    (each) => !isMark(each) && !isTokenField(each) && each !== file,
  );
  if (field === undefined || others.length > 0 || !isBytes(field) || isRepeated(field)) {
    throw new UsageError("--raw works only for an answer with a single value");
  }
  return valueOf(message, field) as Uint8Array | undefined;
}
