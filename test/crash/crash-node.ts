/** A daemon in a round of a scenario: its kills are counted, and whatever else goes wrong with it is a fault. */
import type { LatticeClient } from "../../packages/api/src/index.ts";
import { Daemon } from "../harness/daemons/daemon.ts";
import { CrashFault } from "./fault.ts";
import type { Figures } from "./figures.ts";
import { KillSwitch, type Account, type Moment } from "./kill-switch.ts";

interface World extends Account {
  readonly figures: Figures;
}

/** Only a node that hangs takes this long. */
const ANSWER_MS_MAX = 180_000;
const KIND_FORK = 6;

export class CrashNode {
  readonly name: string;
  readonly directory: string;
  readonly forksTold: string[] = [];
  readonly #world: World;
  readonly #allowedErrors: string[] = [];
  readonly #process: Daemon;
  #client: LatticeClient | undefined;
  #ending: Promise<void> | undefined;

  constructor(world: World, { name, directory }: { name: string; directory: string }) {
    this.name = name;
    this.directory = directory;
    this.#world = world;
    this.#process = new Daemon({ directory });
  }

  get isRunning(): boolean {
    return this.#process.isRunning;
  }

  get client(): LatticeClient {
    if (this.#client === undefined) throw new Error(`${this.name} is not running`);
    return this.#client;
  }

  async start(): Promise<void> {
    await this.#ending;
    try {
      await inTime(`${this.name} does not become ready`, this.#process.start());
      this.#client = await this.#process.connect();
    } catch (error) {
      throw new CrashFault(`${this.name} does not start`, [String(error)]);
    }
    void this.#watchEvents(this.#client);
  }

  /** Kills the node during or right after its start. */
  async startKilled(moment: Moment): Promise<void> {
    await this.#ending;
    const kill = new KillSwitch(this.#world, { victims: [this], moment, what: "its start" });
    const starting = this.#process.start();
    kill.arm();
    const [{ status }] = await Promise.allSettled([starting]);
    if (status === "rejected" && !kill.isFired) {
      throw new CrashFault(`${this.name} does not start`, [await this.#process.errors]);
    }
    if (status === "rejected") this.#world.figures.killsAtStart += 1;
    await kill.done();
  }

  /** Sends the signal before it returns. Resolves when the process has ended. */
  kill(): Promise<void> {
    this.#ending ??= this.#kill().finally(() => (this.#ending = undefined));
    return this.#ending;
  }

  async stop(): Promise<void> {
    this.#world.note(`${this.name} stopped`);
    await this.#client?.close();
    this.#client = undefined;
    await inTime(`${this.name} does not stop`, this.#process.stop());
  }

  /** Works in any state, and does not count as a kill. */
  async end(): Promise<void> {
    await this.#ending;
    await this.#client?.close();
    this.#client = undefined;
    await this.#process.kill();
  }

  /** It is a fault if there is no answer. */
  async answer<T>(
    what: string,
    call: (client: LatticeClient, signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const signal = AbortSignal.timeout(ANSWER_MS_MAX);
    return await inTime(`${this.name} does not answer the request: ${what}`, call(this.client, signal));
  }

  async #kill(): Promise<void> {
    if (!this.#process.isRunning) {
      throw new CrashFault(`${this.name} exited before it was killed`, [await this.#process.errors]);
    }
    this.#world.figures.kills += 1;
    await this.#process.kill();
    await this.#client?.close();
    this.#client = undefined;
    const errors = (await this.#process.errors)
      .split("\n")
      .filter((line) => line !== "" && !this.#allowedErrors.some((text) => line.includes(text)));
    if (errors.length > 0) throw new CrashFault(`${this.name} printed errors before it was killed`, errors);
  }

  /** A line of the node's log with this text is no fault. */
  allowError(text: string): void {
    this.#allowedErrors.push(text);
  }

  async #watchEvents(client: LatticeClient): Promise<void> {
    try {
      for await (const { kind, text } of client.node.events({})) {
        if (Number(kind) === KIND_FORK) this.forksTold.push(text);
      }
    } catch {
      // The stream ends with the node.
    }
  }
}

async function inTime<T>(otherwise: string, work: Promise<T>): Promise<T> {
  const { promise, reject } = Promise.withResolvers<never>();
  const timer = setTimeout(() => reject(new CrashFault(otherwise)), ANSWER_MS_MAX);
  try {
    return await Promise.race([work, promise]);
  } finally {
    clearTimeout(timer);
  }
}
