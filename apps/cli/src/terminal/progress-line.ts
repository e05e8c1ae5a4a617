/**
 * A progress line at the bottom of the terminal. It disappears before other output.
 */
import { escapeText } from "../print/text.ts";
import type { World } from "../world.ts";

const COLUMNS_DEFAULT = 80;
const ERASE = "\r\u001b[K";

export class ProgressLine {
  readonly #stream: World["errors"];
  readonly #isShown: boolean;
  #isDrawn = false;

  constructor(world: Pick<World, "errors" | "env">) {
    this.#stream = world.errors;
    this.#isShown = world.errors.isTTY === true && world.env["TERM"] !== "dumb";
  }

  draw(text: string): void {
    if (!this.#isShown) return;
    const width = (this.#stream.columns ?? COLUMNS_DEFAULT) - 1;
    this.#stream.write(ERASE + escapeText(text).slice(0, width));
    this.#isDrawn = true;
  }

  erase(): void {
    if (this.#isDrawn) this.#stream.write(ERASE);
    this.#isDrawn = false;
  }
}
