/**
 * Lets an interrupted import into a key-value store continue where it stopped. It keeps the number of the last imported
 * line in the data directory, as `imports/<hash>`, until the import is complete.
 *
 * The number is written after the entries are on disk, so it is never ahead of the store. The file is not synced, and
 * errors are ignored: without the number, an import only starts earlier than necessary.
 */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { sha256, toHex, utf8 } from "@lattice/model";

/** With a fixed width, the file is overwritten in place and is never empty in between. */
const DIGIT_COUNT = 15;

export class ResumePoint {
  readonly #path: string;

  /**
   * `identity` distinguishes this import from others. It has the store, a hash of the file, and how the file is read.
   */
  constructor(dataDirectory: string, identity: readonly unknown[]) {
    this.#path = join(dataDirectory, "imports", toHex(sha256(utf8(JSON.stringify(identity)))));
  }

  /** Returns 0 if no such import was interrupted, or if the saved number is damaged. */
  read(): number {
    const text = attempt(() => readFileSync(this.#path, "utf8")) ?? "";
    return text.length === DIGIT_COUNT && /^\d+$/.test(text) ? Number(text) : 0;
  }

  write(line: number): void {
    attempt(() => {
      const exists = existsSync(this.#path);
      if (!exists) mkdirSync(dirname(this.#path), { recursive: true, mode: 0o700 });
      // Unlike "w", "r+" does not empty the file first.
      const flag = exists ? "r+" : "w";
      writeFileSync(this.#path, String(line).padStart(DIGIT_COUNT, "0"), { flag, mode: 0o600 });
    });
  }

  remove(): void {
    attempt(() => rmSync(this.#path));
  }
}

function attempt<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch {
    // A resume point only saves work. Without it, an import starts at the first line.
    return undefined;
  }
}
