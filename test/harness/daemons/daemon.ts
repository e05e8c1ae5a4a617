/** A node, usually in a process of its own, and the commands that a user runs against it. It ends with this process. */
import { spawn, type ChildProcessWithoutNullStreams } from "node:child_process";
import { join } from "node:path";
import { LATTICE, NodeProcess, type Answer } from "../../../apps/cli/demo/node-process.ts";
import { connect, type LatticeClient } from "../../../packages/api/src/index.ts";
import { freePort } from "../free-port.ts";
import { InProcessCommand } from "./in-process-command.ts";

export { LATTICE };

export interface DaemonOptions {
  readonly directory: string;
  readonly env?: NodeJS.ProcessEnv | undefined;
  /** Flags of every start. */
  readonly flags?: readonly string[];
  /** Serves the web page, on the same port after each start, so that open pages find the node again. */
  readonly hasPage?: boolean;
  /** Another build of the command. */
  readonly program?: string | undefined;
  /** Goes in front of the command, such as `nsenter` or `prlimit` with its flags. */
  readonly wrapper?: readonly string[];
  /** JavaScript that each process runs before the command. */
  readonly preload?: string | undefined;
  /**
   * Runs the daemon from its sources in this process, with a real socket and disk. That costs a fraction of a process, but
   * leaves no process id, exit code, wrapper or preload. Every signal stops it cleanly.
   */
  readonly isInProcess?: boolean;
}

const running = new Set<Daemon>();
process.once("exit", () => {
  for (const daemon of running) void daemon.kill();
});

export class Daemon extends NodeProcess {
  readonly #options: DaemonOptions;
  #pagePort: number | undefined;
  /** The latest daemon that has run in this process. */
  #inProcess: InProcessCommand | undefined;

  constructor(options: DaemonOptions) {
    super(options.directory, options.env, options.program);
    this.#options = options;
  }

  get isInProcess(): boolean {
    return this.#options.isInProcess === true;
  }

  override get errors(): Promise<string> {
    return this.#inProcess?.answer.then(({ err }) => err) ?? super.errors;
  }

  override async start(...more: string[]): Promise<string> {
    const { flags = [], hasPage = false } = this.#options;
    const page = hasPage ? ["--web", `${(this.#pagePort ??= await freePort())}`] : [];
    const allFlags = [...page, ...flags, ...more];
    if (this.isInProcess) return await this.#startInProcess(allFlags);
    running.add(this);
    return await super.start(...allFlags);
  }

  override async end(signal: NodeJS.Signals): Promise<void> {
    this.#inProcess?.terminate();
    await super.end(signal);
    // The pipe closes only when the processes inside a wrapper have ended too.
    await this.errors;
    running.delete(this);
  }

  override spawn(...words: string[]): ChildProcessWithoutNullStreams {
    const { wrapper = [], preload } = this.#options;
    const imports = preload ? [`--import=data:text/javascript,${encodeURIComponent(preload)}`] : [];
    const [command, ...rest] = [...wrapper, process.execPath, ...imports, this.program, ...words];
    return spawn(command!, rest, { env: this.env });
  }

  /** Today's commands run in this process, because starting one takes much longer than most commands do. */
  override run(words: readonly string[], input = ""): Promise<Answer> {
    const opensNode = words.includes("--embedded") || words.includes("--daemon");
    if ((opensNode && !this.isInProcess) || this.program !== LATTICE) return this.runProcess(words, input);
    return new InProcessCommand(words, { env: this.env, input }).answer;
  }

  runProcess(words: readonly string[], input = ""): Promise<Answer> {
    return super.run(words, input);
  }

  connect(): Promise<LatticeClient> {
    return connect(join(this.dataDirectory, "lattice.sock"));
  }

  async json<Output>(...words: string[]): Promise<Output> {
    return JSON.parse(await this.answer(...words, "--json")) as Output;
  }

  async digest(): Promise<string> {
    return (await this.json<{ digest: string }>("debug", "digest")).digest;
  }

  /** Creates a root as a program can, so that the node gets no account and no phrase. */
  async createWithoutAccount(name = ""): Promise<void> {
    await this.#withClient(({ store }) => store.create({ name }));
  }

  /** Joins as a program can, so that the node gets no account and no phrase. That is also much cheaper. */
  async joinWithoutAccount(token: string): Promise<void> {
    // A client talks only to a node of its own version, and the previous release has a command for this.
    if (this.program !== LATTICE) return void (await this.answer("join", token));
    await this.#withClient(async ({ node }) => {
      for await (const _ of node.join({ token }));
    });
  }

  /** The guest joins the current store without an account, with an invite that has these flags. */
  async admit(guest: Daemon, ...flags: string[]): Promise<void> {
    await guest.joinWithoutAccount(await this.answer("peer", "invite", ...flags));
  }

  async #startInProcess(flags: readonly string[]): Promise<string> {
    if (this.#inProcess?.isRunning === true) throw new Error("the daemon runs already");
    this.#inProcess = new InProcessCommand([this.mode, ...flags], { env: this.env });
    return await this.#inProcess.ready();
  }

  async #withClient(use: (client: LatticeClient) => Promise<unknown>): Promise<void> {
    const client = await this.connect();
    try {
      await use(client);
    } finally {
      await client.close();
    }
  }
}
