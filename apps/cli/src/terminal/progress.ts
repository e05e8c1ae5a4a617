/** Shows what a command is doing if it takes longer than a second. */
import type { Console } from "./console.ts";
import { oneLine } from "../print/text.ts";

const SHOWN_AFTER_MS = 1_000;
const REDRAWN_EVERY_MS = 250;

export class Progress implements Disposable {
  readonly #console: Console;
  readonly #startMs = performance.now();
  #timer: NodeJS.Timeout | undefined;
  #text: string;
  #isHidden = false;

  /** `text` describes the work, such as the command. */
  constructor(console: Console, text: string) {
    this.#console = console;
    this.#text = text;
    this.#timer = setTimeout(() => this.#run(), SHOWN_AFTER_MS).unref();
  }

  /** Changes the text. */
  tell(text: string): void {
    this.#text = text;
  }

  /** Hides the progress until `work` has ended. */
  async hiddenDuring<T>(work: () => Promise<T>): Promise<T> {
    this.#isHidden = true;
    this.#console.progress(undefined);
    try {
      return await work();
    } finally {
      this.#isHidden = false;
    }
  }

  /** Hides the progress permanently. */
  stop(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
    this.#console.progress(undefined);
  }

  [Symbol.dispose](): void {
    this.stop();
  }

  #run(): void {
    if (this.#timer === undefined) return;
    this.#draw();
    this.#timer = setInterval(() => this.#draw(), REDRAWN_EVERY_MS).unref();
  }

  #draw(): void {
    if (this.#isHidden) return;
    const seconds = Math.floor((performance.now() - this.#startMs) / 1_000);
    this.#console.progress(`${oneLine(this.#text)} … ${seconds} s`);
  }
}
