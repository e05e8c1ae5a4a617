/**
 * The terminal of the prompt. Lines can be printed at any time.
 *
 * Invariants
 *  1. While a prompt is shown, lines appear above it, and the typed text is redrawn below them.
 *  2. While a question is open, notes and errors wait for its answer.
 *  3. After `close`, lines go directly to the streams.
 */
import { createInterface, cursorTo, moveCursor, clearScreenDown, type Interface } from "node:readline";
import { askUser, type AskOptions } from "../terminal/ask-user.ts";
import { paints, writeLine, type Console } from "../terminal/console.ts";
import type { ColorChoice, Paint } from "../print/paint.ts";
import { ProgressLine } from "../terminal/progress-line.ts";
import type { World } from "../world.ts";
import { HISTORY_COUNT_MAX } from "../session/state-files.ts";

export interface ReplHandlers {
  line(text: string): void;
  /** Called on Ctrl-C. */
  interrupt(): void;
  /** Called on Ctrl-D or at the end of the input. */
  close(): void;
  complete(line: string): Promise<[string[], string]>;
  /** Called with the typed lines, latest first. May remove lines. */
  history(lines: string[]): void;
}

export class ReplConsole implements Console {
  readonly #world: Pick<World, "input" | "output" | "errors">;
  /** Whether the terminal can move its cursor, so that the prompt can be redrawn. */
  readonly #hasCursor: boolean;
  readonly isTerminal: boolean;
  readonly paint: Paint;
  readonly paintError: Paint;
  readonly #progress: ProgressLine;
  #interface: Interface | undefined;
  #opened: { handlers: ReplHandlers; history: string[] } | undefined;
  #isPrompting = false;
  #isAsking = false;
  readonly #heldLines: string[] = [];

  constructor(world: Pick<World, "input" | "output" | "errors" | "env">, color: ColorChoice = "auto") {
    this.#world = world;
    this.#progress = new ProgressLine(world);
    ({ paint: this.paint, paintError: this.paintError } = paints(world, color));
    this.isTerminal = world.output.isTTY === true;
    this.#hasCursor = this.isTerminal && world.env["TERM"] !== "dumb";
  }

  open(handlers: ReplHandlers, history: string[]): void {
    const opened = (this.#opened = { handlers, history });
    const reader = createInterface({
      input: this.#world.input,
      output: this.#world.output,
      terminal: this.#hasCursor,
      history,
      historySize: HISTORY_COUNT_MAX,
      removeHistoryDuplicates: true,
      completer: (line: string, done: (error: Error | null, result: [string[], string]) => void) => {
        handlers.complete(line).then(
          (result) => done(null, result),
          () => done(null, [[], line]),
        );
      },
    });
    reader.on("line", (line) => {
      this.#isPrompting = false;
      handlers.line(line);
    });
    reader.on("SIGINT", () => handlers.interrupt());
    reader.on("close", () => {
      if (!this.#isAsking) handlers.close();
    });
    reader.on("history", (lines: string[]) => {
      opened.history = lines;
      handlers.history(lines);
    });
    this.#interface = reader;
  }

  /** Closes the prompt's reader meanwhile, because it would show the answers and add them to the history. */
  async askUser(prompts: readonly string[], options: AskOptions): Promise<readonly string[]> {
    const { handlers, history } = this.#opened!;
    const { input, errors } = this.#world;
    this.#isAsking = true;
    this.#interface?.close();
    try {
      return await askUser({ input, errors, interrupt: () => handlers.interrupt() }, prompts, options);
    } finally {
      this.#isAsking = false;
      for (const line of this.#heldLines.splice(0)) this.err(line);
      if (input.readableEnded) handlers.close();
      else if (this.#interface !== undefined) this.open(handlers, history);
    }
  }

  /** Forgets the other lines. readline uses the same array, so it changes in place. */
  filterHistory(isKept: (line: string) => boolean): void {
    const { history } = this.#opened!;
    history.splice(0, history.length, ...history.filter(isKept));
  }

  prompt(text: string): void {
    const reader = this.#interface;
    if (reader === undefined) return;
    this.#isPrompting = true;
    reader.setPrompt(text);
    reader.prompt();
  }

  /** The text of the line that is not entered yet. */
  get typed(): string {
    return this.#interface?.line ?? "";
  }

  /** Discards the typed text and shows a new prompt. Returns whether there was any text. */
  discardTyped(): boolean {
    const reader = this.#interface;
    if (reader === undefined) return false;
    const hadText = reader.line !== "";
    // Leaves the text visible, like a shell. Ctrl-E moves to its end, so that the new prompt appears below
    // all its rows; Ctrl-U then clears readline's copy.
    if (this.#hasCursor) reader.write(null, { ctrl: true, name: "e" });
    this.#world.output.write("\n");
    if (this.#hasCursor) {
      startBelow(reader);
      reader.write(null, { ctrl: true, name: "u" });
    }
    return hadText;
  }

  /** Ends the line with the prompt. */
  leavePrompt(): void {
    if (this.#isPrompting) this.#world.output.write("\n");
    this.#isPrompting = false;
  }

  close(): void {
    const reader = this.#interface;
    this.#interface = undefined;
    this.#isPrompting = false;
    reader?.close();
  }

  out(line: string): void {
    this.#progress.erase();
    if (this.#isPrompting) this.#above(line);
    else this.#world.output.write(`${line}\n`);
  }

  /** Only a running command calls this, so there is no prompt to keep. */
  outAndWait(line: string): Promise<boolean> {
    this.#progress.erase();
    return writeLine(this.#world.output, line);
  }

  err(line: string): void {
    this.#progress.erase();
    if (this.#isAsking) this.#heldLines.push(line);
    else if (this.#isPrompting) this.#above(line);
    else this.#world.errors.write(`${line}\n`);
  }

  bytes(content: Uint8Array): void {
    this.#progress.erase();
    this.#world.output.write(content);
  }

  progress(text: string | undefined): void {
    // Progress is not shown below a prompt.
    if (text === undefined || this.#isPrompting) this.#progress.erase();
    else this.#progress.draw(text);
  }

  #above(line: string): void {
    const { output } = this.#world;
    const reader = this.#interface!;
    if (!this.#hasCursor) {
      output.write(`\n${line}\n${reader.getPrompt()}${reader.line}`);
      return;
    }
    moveCursor(output, 0, -reader.getCursorPos().rows);
    cursorTo(output, 0);
    clearScreenDown(output);
    output.write(`${line}\n`);
    startBelow(reader);
    reader.prompt(true);
  }
}

/**
 * Makes readline draw from the current row. Otherwise, it would first move up by the rows that it drew
 * before.
 */
function startBelow(reader: Interface): void {
  (reader as unknown as { prevRows: number }).prevRows = 0;
}
