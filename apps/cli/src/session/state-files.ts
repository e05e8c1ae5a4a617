/**
 * Stores the history of the prompt and the last selected store in the data directory. Errors are ignored,
 * because neither is essential.
 */
import { chmodSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const FILE_MODE = 0o600;
export const HISTORY_COUNT_MAX = 1_000;

export class StateFiles {
  readonly #historyPath: string;
  readonly #statePath: string;

  constructor(dataDirectory: string) {
    this.#historyPath = join(dataDirectory, "history");
    this.#statePath = join(dataDirectory, "cli.json");
  }

  /** Returns the latest line first. */
  readHistory(): string[] {
    const text = readText(this.#historyPath) ?? "";
    const lines = text.split("\n").filter((line) => line !== "");
    return lines.reverse().slice(0, HISTORY_COUNT_MAX);
  }

  /** Takes the latest line first. */
  writeHistory(lines: readonly string[]): void {
    const kept = lines.slice(0, HISTORY_COUNT_MAX).toReversed();
    writePrivate(this.#historyPath, kept.map((line) => `${line}\n`).join(""));
  }

  /** Returns the id of the last selected store. */
  readLastStore(): string | undefined {
    try {
      const { store } = JSON.parse(readText(this.#statePath) ?? "{}") as { store?: unknown };
      return typeof store === "string" ? store : undefined;
    } catch {
      return undefined;
    }
  }

  writeLastStore(store: string): void {
    writePrivate(this.#statePath, `${JSON.stringify({ store })}\n`);
  }
}

function readText(path: string): string | undefined {
  try {
    return readFileSync(path, "utf8");
  } catch {
    // These files only hold conveniences, so a command works without them.
    return undefined;
  }
}

function writePrivate(path: string, text: string): void {
  try {
    writeFileSync(path, text, { mode: FILE_MODE });
    // `writeFileSync` does not change the mode of an existing file.
    chmodSync(path, FILE_MODE);
  } catch {
    // Not essential; see above.
  }
}
