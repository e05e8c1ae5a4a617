/** A node in its own process, controlled with the built `lattice` command. */
import { spawn, type ChildProcess, type ChildProcessWithoutNullStreams } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";

export const LATTICE = fileURLToPath(new URL("../dist/lattice.js", import.meta.url));

export interface Answer {
  /** The exit code, or the signal that ended the command. */
  readonly code: number | string;
  readonly out: string;
  readonly err: string;
}

export class NodeProcess {
  readonly dataDirectory: string;
  readonly env: Readonly<NodeJS.ProcessEnv>;
  protected readonly program: string;
  /** The word that starts the daemon. */
  protected readonly mode: string = "--daemon";
  #daemon: ChildProcess | undefined;
  #errors = Promise.resolve("");

  /** `program` is the built command; it may be another version. */
  constructor(dataDirectory: string, env: NodeJS.ProcessEnv = {}, program: string = LATTICE) {
    this.dataDirectory = dataDirectory;
    this.program = program;
    this.env = {
      ...process.env,
      LATTICE_DATA: dataDirectory,
      LATTICE_LISTEN: "127.0.0.1",
      LATTICE_STORE: "",
      LATTICE_WEB: "off",
      LATTICE_LOG_LEVEL: "warn",
      ...env,
    };
  }

  /** Process id of the latest daemon. */
  get pid(): number {
    return this.#daemon!.pid!;
  }

  get isRunning(): boolean {
    return this.#daemon !== undefined && this.#daemon.exitCode === null && this.#daemon.signalCode === null;
  }

  /** Null while the latest daemon runs, and if a signal has killed it. */
  get exitCode(): number | null {
    return this.#daemon!.exitCode;
  }

  /** Resolves when the daemon is ready, with the line it prints. Rejects with its errors if it ends first. */
  async start(...flags: string[]): Promise<string> {
    if (this.isRunning) throw new Error("the daemon runs already");
    const daemon = this.spawn(this.mode, ...flags);
    daemon.stdin.end();
    this.#daemon = daemon;
    this.#errors = text(daemon.stderr);
    const ended = this.#errors.then((errors) => {
      throw new Error(`the daemon did not start: ${errors.trim()}`);
    });
    return await Promise.race([this.nextOutput(), ended]);
  }

  /** Resolves with what the latest daemon prints next. */
  async nextOutput(): Promise<string> {
    return String(await once(this.#daemon!.stdout!, "data")).trimEnd();
  }

  /** Resolves when the latest daemon has ended, with everything it wrote to stderr. */
  get errors(): Promise<string> {
    return this.#errors;
  }

  async stop(): Promise<void> {
    await this.end("SIGTERM");
  }

  async kill(): Promise<void> {
    await this.end("SIGKILL");
  }

  /** Sends the signal immediately and resolves when the daemon has ended. */
  async end(signal: NodeJS.Signals): Promise<void> {
    const daemon = this.#daemon;
    if (daemon === undefined || !this.isRunning) return;
    const exited = once(daemon, "exit");
    daemon.kill(signal);
    await exited;
  }

  /** Starts `lattice` and does not wait for it. */
  spawn(...words: string[]): ChildProcessWithoutNullStreams {
    return spawn(process.execPath, [this.program, ...words], { env: this.env });
  }

  /** Runs a command, or a script passed as `input`. */
  async run(words: readonly string[], input = ""): Promise<Answer> {
    const child = this.spawn(...words);
    // A command may end before it has read its input.
    child.stdin.on("error", () => undefined);
    child.stdin.end(input);
    const ended = once(child, "close") as Promise<[number | null, NodeJS.Signals | null]>;
    const [out, err, [code, signal]] = await Promise.all([text(child.stdout), text(child.stderr), ended]);
    return { code: code ?? signal ?? "?", out, err };
  }

  /** Runs a command that must succeed, and returns its output without the last line break. */
  async answer(...words: string[]): Promise<string> {
    const { code, out, err } = await this.run(words);
    if (code !== 0) throw new Error(`lattice ${words.join(" ")}: ${code}\n${err}`);
    return out.trimEnd();
  }
}
