/** A terminal in tmux: types keys and reads the screen. */
import { spawnSync } from "node:child_process";
import { onTestFinished } from "vitest";
import { until } from "../harness/until.ts";

export const hasTmux = spawnSync("tmux", ["-V"]).status === 0;

export interface ScreenOptions {
  readonly command: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly columns?: number;
  readonly rows?: number;
}

let count = 0;

export class Screen {
  /** A separate server, which does not affect other terminals. */
  readonly #server = `lattice-test-${process.pid}-${++count}`;

  constructor({ command, env, columns = 80, rows = 30 }: ScreenOptions) {
    const size = ["-x", String(columns), "-y", String(rows)];
    const words = command.map((word) => `'${word.replaceAll("'", "'\\''")}'`).join(" ");
    const started = spawnSync(
      "tmux",
      ["-L", this.#server, "-f", "/dev/null", "new-session", "-d", ...size, words],
      {
        env,
        encoding: "utf8",
      },
    );
    if (started.status !== 0) throw new Error(`tmux has failed: ${started.stderr}`);
    onTestFinished(() => this.close());
  }

  /** Keys have tmux names, such as `Tab`, `C-c` or `Enter`. */
  press(...keys: readonly string[]): void {
    this.#tmux("send-keys", ...keys);
  }

  type(text: string): void {
    this.#tmux("send-keys", "-l", text);
  }

  enter(line: string): void {
    this.type(line);
    this.press("Enter");
  }

  /** Without colors and the empty lines at the end. */
  text(): string {
    return this.#tmux("capture-pane", "-p").trimEnd();
  }

  /** Resolves with the text of the screen when it fits. */
  until(fits: (text: string) => boolean): Promise<string> {
    return until(() => {
      const text = this.text();
      if (!fits(text)) throw new Error(`the screen has stayed at:\n${text}`);
      return text;
    });
  }

  close(): void {
    spawnSync("tmux", ["-L", this.#server, "kill-server"]);
  }

  #tmux(...args: readonly string[]): string {
    return spawnSync("tmux", ["-L", this.#server, ...args], { encoding: "utf8" }).stdout;
  }
}
