/**
 * The hook for a person's private tables, which all devices of their account share.
 *
 * Each call of `account.open()` returns tables that the caller must close. So all components share one live
 * value for each account, which opens the tables for the first component and closes them a moment after the
 * last. It also follows the account: the tables open when the device gets an account, close when it loses it,
 * and open again if they fail, as after a move to another account.
 */
import {
  LatticeError,
  type Account,
  type AppSchema,
  type Live,
  type PrivateTables,
  type Snapshot,
} from "@lattice/app";
import { Watchers } from "@lattice/model/internal/watchers";
import { PRIVATE_LINGER_MS } from "./limits.ts";
import { useLive } from "./use-live.ts";

/** Undefined while the device has no account. */
type MaybeTables<Schema extends AppSchema> = PrivateTables<Schema> | undefined;

const liveByAccount = new WeakMap<object, unknown>();

/**
 * Returns the person's private tables. Suspends until they are open. Undefined while the device has no
 * account.
 */
export function usePrivate<Schema extends AppSchema>(
  account: Account<Schema>,
): PrivateTables<Schema> | undefined {
  if (!liveByAccount.has(account)) liveByAccount.set(account, new LivePrivateTables(account));
  return useLive(liveByAccount.get(account) as Live<MaybeTables<Schema>>);
}

/** The members of `Live` are arrow functions, because React calls them without `this`. */
class LivePrivateTables<Schema extends AppSchema> implements Live<MaybeTables<Schema>> {
  readonly #account: Account<Schema>;
  readonly #listeners = new Set<(snapshot: Snapshot<MaybeTables<Schema>>) => void>();
  readonly #watchers = new Watchers({
    lingerMs: PRIVATE_LINGER_MS,
    release: () => this.#release(),
    startTimer: startReferencedTimer,
  });
  #snapshot: Snapshot<MaybeTables<Schema>> = { value: undefined, isReady: false, error: undefined };
  /** Set while the value is in use: from the first subscriber until the release. */
  #stopFollowingAccount: (() => void) | undefined;
  /**
   * The end of the queue of updates. They run one at a time, so that two of them never both open the tables.
   */
  #lastUpdate = Promise.resolve();

  constructor(account: Account<Schema>) {
    this.#account = account;
  }

  readonly getSnapshot = (): Snapshot<MaybeTables<Schema>> => this.#snapshot;

  /**
   * Resolves after the queued updates, also if they fail. `useLive` then renders again, and finds the error
   * in the snapshot.
   */
  readonly ready = (): Promise<MaybeTables<Schema>> => this.#lastUpdate.then(() => this.#snapshot.value);

  readonly subscribe = (listener: (snapshot: Snapshot<MaybeTables<Schema>>) => void): (() => void) => {
    this.#listeners.add(listener);
    const stop = this.#watchers.add(() => this.#listeners.delete(listener));
    if (this.#stopFollowingAccount === undefined) {
      this.#queueUpdate();
      this.#stopFollowingAccount = this.#account.status.subscribe(() => this.#queueUpdate());
    }
    return stop;
  };

  #release(): void {
    this.#stopFollowingAccount?.();
    this.#stopFollowingAccount = undefined;
    this.#queueUpdate();
  }

  #queueUpdate(): void {
    this.#lastUpdate = this.#lastUpdate
      .then(() => this.#update())
      .catch((error: unknown) => this.#publish({ ...this.#snapshot, error: LatticeError.from(error) }));
  }

  /**
   * Opens or closes the tables, by what is needed now. The reason for which the update was queued may have
   * passed.
   */
  async #update(): Promise<void> {
    const before = this.#snapshot.value;
    const isUsed = this.#stopFollowingAccount !== undefined;
    const shouldBeOpen = isUsed && (await this.#account.status.ready()).state === "active";
    // Tables have no event for their end. But their live values, such as `history`, then get an error.
    if (shouldBeOpen && before !== undefined && before.history.getSnapshot().error === undefined) return;

    const tables = shouldBeOpen ? await this.#account.open() : undefined;
    tables?.history.subscribe(({ error }) => {
      if (error !== undefined) this.#queueUpdate();
    });
    this.#publish({ value: tables, isReady: isUsed, error: undefined });
    await before?.close();
  }

  #publish(snapshot: Snapshot<MaybeTables<Schema>>): void {
    this.#snapshot = snapshot;
    // The set is copied, because a listener may subscribe or unsubscribe.
    for (const listener of Array.from(this.#listeners)) listener(snapshot);
  }
}

/**
 * Unlike the default timer of `Watchers`, this one keeps a program in Node alive until the release has run.
 */
function startReferencedTimer(delayMs: number, callback: () => void): () => void {
  const timer = setTimeout(callback, delayMs);
  return () => clearTimeout(timer);
}
