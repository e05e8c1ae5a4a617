/**
 * Decides when this tab leads: when it gets the Web Lock, or when the leader does not answer. Insecure origins have no
 * locks, and a frozen tab keeps its lock. Two tabs may lead for a moment, which `Lease` makes harmless.
 */
import { FIRST_PING_MS, MISSED_PINGS_MAX, PING_MS } from "../limits.ts";

export interface ElectionOptions {
  readonly name: string;
  readonly ping: () => void;
  /** Leads until the signal aborts or it has a reason of its own. Never rejects. */
  readonly lead: (deposed: AbortSignal) => Promise<void>;
}

export class Election {
  readonly #options: ElectionOptions;
  #locks = navigator.locks as LockManager | undefined;
  /** Ends the wait for the lock. */
  #waiting: AbortController | undefined;
  #leading: { readonly deposed: AbortController; readonly done: Promise<void> } | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #missedCount = 0;
  /** Doubles whenever this tab is deposed, so that two slow tabs do not depose each other endlessly. */
  #missedMax = MISSED_PINGS_MAX;
  #isSettled = false;
  #isClosed = false;

  constructor(options: ElectionOptions) {
    this.#options = options;
  }

  start(): void {
    if (this.#isClosed) return;
    // The tab may have taken over already, because it knows more types than the leader.
    if (this.#waiting === undefined) this.#request({ steal: false });
    this.#tick();
  }

  noteLeader(): void {
    this.#missedCount = 0;
    this.#isSettled = true;
  }

  /** The leading tab has announced that it closes. If there are locks, the tab that gets its lock follows it. */
  noteVacancy(): void {
    if (this.#locks === undefined) this.takeOver();
  }

  takeOver(): void {
    if (this.#leading !== undefined || this.#isClosed) return;
    this.#missedCount = 0;
    if (this.#locks === undefined) void this.#lead(new AbortController());
    else this.#request({ steal: true });
  }

  stepDown(): void {
    this.#leading?.deposed.abort();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#waiting?.abort();
    this.stepDown();
    await this.#leading?.done;
  }

  #tick(): void {
    if (this.#leading === undefined && ++this.#missedCount > this.#missedMax) this.takeOver();
    this.#options.ping();
    const isHurried = !this.#isSettled && this.#locks === undefined;
    this.#timer = setTimeout(() => this.#tick(), isHurried ? FIRST_PING_MS : PING_MS);
  }

  #request({ steal }: { steal: boolean }): void {
    if (this.#locks === undefined || this.#isClosed) return;
    this.#waiting?.abort();
    const waiting = new AbortController();
    const deposed = new AbortController();
    this.#waiting = waiting;
    const options = steal ? { steal } : { signal: waiting.signal };
    this.#locks
      .request(this.#options.name, options, () => (waiting.signal.aborted ? undefined : this.#lead(deposed)))
      .catch(({ name }: Error) => {
        // The wait was ended, or another tab has stolen the lock.
        if (name === "AbortError") return deposed.abort();
        // The browser refuses locks, mostly along with all site data. The leader finds out, and says why.
        this.#locks = undefined;
        return this.takeOver();
      });
  }

  #lead(deposed: AbortController): Promise<void> {
    this.#isSettled = true;
    const done = this.#options.lead(deposed.signal).then(() => {
      this.#leading = undefined;
      this.#missedCount = 0;
      if (deposed.signal.aborted) this.#missedMax *= 2;
      this.#request({ steal: false });
    });
    this.#leading = { deposed, done };
    return done;
  }
}
