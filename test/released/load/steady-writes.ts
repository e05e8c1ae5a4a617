import { setTimeout as delay } from "node:timers/promises";
import { effort } from "../../harness/effort.ts";
import { until } from "../../harness/until.ts";

/** Without a pace, the load takes the processors from the member that is starting. */
const INTERVAL_MS = effort(200, 50);

/** Writes one new key after another, at a steady pace, and remembers the acknowledged writes. */
export class SteadyWrites {
  readonly acknowledged: string[] = [];
  readonly #write: (key: string) => Promise<unknown>;
  readonly #prefix: string;
  #count = 0;
  #isStopped = true;
  #running: Promise<void> = Promise.resolve();

  /** `write` is not retried. It rejects if the outcome is unknown. */
  constructor(prefix: string, write: (key: string) => Promise<unknown>) {
    this.#prefix = prefix;
    this.#write = write;
  }

  start(): void {
    this.#isStopped = false;
    this.#running = this.#run();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
  }

  /** Resolves after `count` more acknowledged writes. */
  async more(count: number): Promise<void> {
    const enough = this.acknowledged.length + count;
    await until(() => this.acknowledged.length >= enough);
  }

  async #run(): Promise<void> {
    while (!this.#isStopped) {
      const key = `${this.#prefix}${++this.#count}`;
      const turn = delay(INTERVAL_MS);
      const isAcknowledged = await this.#write(key).then(
        () => true,
        () => false,
      );
      if (isAcknowledged) this.acknowledged.push(key);
      await turn;
    }
  }
}
