/** A node in a process of its own, and the commands that a user runs against it. It ends with this process. */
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
  /** Runs commands with today's code, which is much cheaper, although the daemon is another build. */
  readonly hasTodaysCommands?: boolean;
  /** Goes in front of the command, such as `nsenter` or `prlimit` with its flags. */
  readonly wrapper?: readonly string[];
  /** JavaScript that each process runs before the command. */
  readonly preload?: string | undefined;
}

const running = new Set<Daemon>();
process.once("exit", () => {
  for (const daemon of running) void daemon.kill();
});

export class Daemon extends NodeProcess {
  readonly #options: DaemonOptions;
  #pagePort: number | undefined;

  constructor(options: DaemonOptions) {
    super(options.directory, options.env, options.program);
    this.#options = options;
  }

  override async start(...more: string[]): Promise<string> {
    const { flags = [], hasPage = false } = this.#options;
    const page = hasPage ? ["--web", `${(this.#pagePort ??= await freePort())}`] : [];
    running.add(this);
    return await super.start(...page, ...flags, ...more);
  }

  override async end(signal: NodeJS.Signals): Promise<void> {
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
    const { hasTodaysCommands = this.program === LATTICE } = this.#options;
    if (opensNode || !hasTodaysCommands) return this.runProcess(words, input);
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

  /** The guest joins the current store, with an invite that has these flags. */
  async admit(guest: Daemon, ...flags: string[]): Promise<void> {
    await guest.answer("join", await this.answer("peer", "invite", ...flags));
  }
}
