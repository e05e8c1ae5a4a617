/** Asks each connected keeper to keep the files that the state refers to, which it cannot see itself. */
import { equalBytes, type FileRef, type PubKey } from "@lattice/model";
import type { Copies } from "./copies.ts";
import { POLL_MS, RETRY_MS_MAX } from "./limits.ts";
import type { Prefetcher } from "./prefetcher.ts";
import type { StoreHost } from "./store-host.ts";
import { Timer } from "./timers.ts";

interface DepositorOptions {
  readonly host: StoreHost;
  readonly copies: Copies;
  readonly prefetcher: Prefetcher;
  readonly closing: AbortSignal;
}

export class Depositor {
  readonly #options: DepositorOptions;
  readonly #timer: Timer;
  #pauseMs = POLL_MS;

  constructor(options: DepositorOptions) {
    this.#options = options;
    // An error means that the store has closed or failed, which it reports itself.
    this.#timer = new Timer(options.host.clock, () => void this.#deposit().catch(() => undefined));
    options.closing.addEventListener("abort", () => this.#timer.stop());
  }

  /** To be called when there may be new files or keepers. */
  wake(): void {
    const { host, closing } = this.#options;
    if (closing.aborted || !host.keepers?.().length) return;
    this.#pauseMs = POLL_MS;
    this.#timer.restart(0);
  }

  /** Asks again, ever more rarely, until each keeper says that it has them all. */
  async #deposit(): Promise<void> {
    const { host, copies, closing } = this.#options;
    // The order of the state would tell that of the keys.
    const files = [...host.references()].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, { file }]) => file);
    const asking = host.keepers!().map(async (keeper) => {
      const only = [keeper];
      const lacked = files.filter((file) => copies.holdersOf(file, only).length === 0);
      const answers = lacked.length === 0 ? undefined : await copies.ask(keeper, lacked, { keep: true });
      host.onUnfit?.(keeper, answers?.unfit.length ?? 0);
      if (answers === undefined || answers.held.length === lacked.length) return true;
      const unfit = new Set(answers.unfit);
      await this.#carry(
        answers.lacked.filter((file) => !unfit.has(file)),
        keeper,
      );
      return false;
    });
    if (!(await Promise.all(asking)).includes(false) || closing.aborted) return;
    this.#timer.start(this.#pauseMs);
    this.#pauseMs = Math.min(RETRY_MS_MAX, 1.5 * this.#pauseMs);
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
