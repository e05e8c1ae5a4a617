/** Runs `lattice` on a fake node with test streams. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough, Writable } from "node:stream";
import { onTestFinished } from "vitest";
import { main } from "../src/main.ts";
import type { SignalName, World } from "../src/world.ts";
import { FakeNode } from "./fake-node.ts";

export class Sink extends Writable {
  text = "";
  isTTY = false;
  columns = 80;
  readonly #watchers = new Set<() => void>();

  override _write(chunk: Buffer | string, _encoding: string, done: () => void): void {
    this.text += String(chunk);
    for (const watcher of this.#watchers) watcher();
    done();
  }

  /** Resolves when the text fits. */
  async until(fits: (text: string) => boolean): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const check = () => {
      if (fits(this.text)) resolve();
    };
    this.#watchers.add(check);
    check();
    await promise;
    this.#watchers.delete(check);
  }
}

export class Input extends PassThrough {
  isTTY = false;
}

export interface RunOptions {
  readonly node?: FakeNode;
  /** Replaces the access to the fake node. */
  readonly access?: World["node"];
  readonly env?: World["env"];
  /** The whole standard input. */
  readonly input?: string | Uint8Array;
  /** Simulates a terminal instead of fixed input. */
  readonly terminal?: "dumb" | "full";
  /** Combines stdout and stderr, like a terminal. */
  readonly merge?: boolean;
}

export interface Run {
  readonly node: FakeNode;
  readonly input: Input;
  readonly output: Sink;
  readonly errors: Sink;
  readonly dataDirectory: string;
  readonly exit: Promise<number>;
  signal(name: SignalName): void;
  /** Closes the output, like `| head`. */
  stopReading(): void;
}

export function temporaryDirectory(): string {
  const path = mkdtempSync(join(tmpdir(), "lattice-cli-"));
  onTestFinished(() => rmSync(path, { recursive: true }));
  return path;
}

/** Starts the command; `exit` resolves with its exit code. */
export function start(argv: readonly string[], options: RunOptions = {}): Run {
  const node = options.node ?? new FakeNode();
  const dataDirectory = options.env?.["LATTICE_DATA"] ?? temporaryDirectory();
  const input = new Input();
  const output = new Sink();
  const errors = options.merge === true ? output : new Sink();
  const handlers = new Map<SignalName, Set<() => void>>();
  if (options.terminal === undefined) input.end(options.input ?? "");
  input.isTTY = options.terminal !== undefined;
  output.isTTY = options.terminal === "full";
  const unread = new AbortController();
  const signal = (name: SignalName) => {
    for (const handler of [...(handlers.get(name) ?? [])]) handler();
  };
  const exit = main({
    argv,
    env: {
      LATTICE_DATA: dataDirectory,
      TERM: options.terminal === "dumb" ? "dumb" : "xterm",
      ...options.env,
    },
    input,
    output,
    errors,
    unread: unread.signal,
    outliveReader: () => {},
    node: options.access ?? node.access,
    onSignal: (name, handler) => {
      const own = handlers.get(name) ?? new Set();
      handlers.set(name, own.add(handler));
      return () => own.delete(handler);
    },
    interrupt: () => signal("SIGINT"),
  });
  const stopReading = () => unread.abort();
  return { node, input, output, errors, dataDirectory, exit, signal, stopReading };
}

export interface Result {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

/** Runs the command to its end. */
export async function run(argv: readonly string[], options: RunOptions = {}): Promise<Result> {
  const started = start(argv, options);
  const code = await started.exit;
  return { code, out: started.output.text, err: started.errors.text };
}
