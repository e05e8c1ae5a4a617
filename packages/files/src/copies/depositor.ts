/** Asks each connected keeper to keep the files that the state refers to, which it cannot see itself. */
import { equalBytes, type FileRef, type PubKey } from "@lattice/model";
import type { Copies } from "./copies.ts";
import { keyOf } from "../disk/chunk-list.ts";
import { POLL_MS, RETRY_MS_MAX } from "../limits.ts";
import type { Prefetcher } from "../prefetcher.ts";
import type { StoreHost } from "../store-host.ts";
import type { Tasks } from "../tasks.ts";
import type { Timer } from "../timers.ts";

interface DepositorOptions {
  readonly host: StoreHost;
  readonly copies: Copies;
  readonly prefetcher: Prefetcher;
  readonly tasks: Tasks;
  readonly closing: AbortSignal;
}

export class Depositor {
  readonly #options: DepositorOptions;
  readonly #timer: Timer;
  #pauseMs = POLL_MS;
  #isRunning = false;
  #isDue = false;

  constructor(options: DepositorOptions) {
    this.#options = options;
    this.#timer = options.tasks.timer("deposit files", () => this.#run());
  }

  /** To be called when there may be new files or keepers. */
  wake(): void {
    const { host, closing } = this.#options;
    if (closing.aborted || !host.keepers?.().length) return;
    this.#pauseMs = POLL_MS;
    if (this.#isRunning) this.#isDue = true;
    else this.#timer.restart(0);
  }

  /** Each file that arrives wakes this, and each round asks about all the others. So rounds never overlap, and get ever rarer. */
  async #run(): Promise<void> {
    this.#isRunning = true;
    this.#isDue = false;
    const isDone = await this.#deposit().finally(() => (this.#isRunning = false));
    if ((isDone && !this.#isDue) || this.#options.closing.aborted) return;
    this.#timer.start(this.#pauseMs);
    this.#pauseMs = Math.min(RETRY_MS_MAX, 1.5 * this.#pauseMs);
  }

  /** Returns whether each keeper has said that it has them all. */
  async #deposit(): Promise<boolean> {
    const { host, copies } = this.#options;
    // The order of the state would tell that of the keys.
    const files = [...host.references()].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, { file }]) => file);
    const asking = host.keepers!().map(async (keeper) => {
      const lacked = copies.lackedBy(keeper, files);
      const answers = lacked.length === 0 ? undefined : await copies.ask(keeper, lacked, { keep: true });
      host.onUnfit?.(
        keeper,
        (answers?.unfit ?? []).flatMap((file) => host.references().get(keyOf(file)) ?? []),
      );
      if (answers === undefined || answers.held.length === lacked.length) return true;
      const unfit = new Set(answers.unfit);
      await this.#carry(
        answers.lacked.filter((file) => !unfit.has(file)),
        keeper,
      );
      return false;
    });
    return !(await Promise.all(asking)).includes(false);
  }

  /** Keepers never talk to each other. So this fetches the files that only another keeper can supply now. */
  async #carry(lacked: readonly FileRef[], to: PubKey): Promise<void> {
    const { host, copies, prefetcher } = this.#options;
    const keepers = host.keepers!();
    if (keepers.length < 2 || host.isCarrier?.() !== true) return;
    const absent: FileRef[] = [];
    for (const file of lacked) if (!(await copies.isHere(file))) absent.push(file);
    const wanted = await copies.unconfirmed(absent, { attest: false, except: keepers });
    for (const from of keepers.filter((each) => !equalBytes(each, to)))
      for (const file of (await copies.ask(from, wanted)).held) await prefetcher.keep(file);
  }
}
