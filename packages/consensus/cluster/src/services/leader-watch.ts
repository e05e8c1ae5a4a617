/**
 * Ends streams: those that require a leader when there has been none for too long, and all when the member
 * stops.
 */
import { EtcdError } from "@lattice/etcd-proto";

export interface LeaderWatchOptions {
  readonly graceMs: number;
  /** Calls back once. The returned function cancels it. */
  readonly after: (ms: number, callback: () => void) => () => void;
}

interface Listener {
  readonly wantsLeader: boolean;
  readonly end: (why: EtcdError) => void;
}

export class LeaderWatch {
  readonly #options: LeaderWatchOptions;
  readonly #listeners = new Set<Listener>();
  #cancel: (() => void) | undefined;

  constructor(options: LeaderWatchOptions) {
    this.#options = options;
  }

  /** To be called when this member learns of a leader or loses it. */
  changed(hasLeader: boolean): void {
    if (hasLeader) {
      this.#cancel?.();
      this.#cancel = undefined;
      return;
    }
    this.#cancel ??= this.#options.after(this.#options.graceMs, () => {
      this.#tell(({ wantsLeader }) => wantsLeader, EtcdError.of("noLeader"));
    });
  }

  /** Runs `run`, and rejects as soon as the stream must end. */
  async during(wantsLeader: boolean, run: () => Promise<void>): Promise<void> {
    const ended = Promise.withResolvers<never>();
    // The rejection may come while nothing waits for it.
    ended.promise.catch(() => {});
    const listener = { wantsLeader, end: ended.reject };
    this.#listeners.add(listener);
    try {
      await Promise.race([run(), ended.promise]);
    } finally {
      this.#listeners.delete(listener);
    }
  }

  close(): void {
    this.#cancel?.();
    this.#tell(() => true, EtcdError.of("stopped"));
  }

  #tell(isMeant: (listener: Listener) => boolean, why: EtcdError): void {
    for (const listener of [...this.#listeners].filter(isMeant)) listener.end(why);
  }
}
