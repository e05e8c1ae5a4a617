/** One reference to a running node. Each handle has a share, and the node stops with the last one. */
import { LatticeError } from "@lattice/model/errors";
import type { Calls } from "./calls.ts";
import type { CalledType } from "./store-service.ts";

export abstract class Share {
  readonly #closing = new AbortController();
  readonly #writes = new Set<Promise<unknown>>();
  #closed: Promise<void> | undefined;
  /** A share serves one handle, and so one store. */
  #firstSync: Promise<void> | undefined;
  abstract readonly calls: Calls;

  /** Returns a share that is closed on its own, of a node that knows the type. */
  abstract another(type: CalledType): Share;

  /** See `StoreHandle.firstSync`. */
  async firstSync(store: string): Promise<void> {
    this.#firstSync ??= this.calls.request("firstSync", store).catch((error: unknown) => {
      // The read that follows gets the error of a closed store.
      if (LatticeError.from(error).details["cause"] !== "partial") return;
      this.#firstSync = undefined;
      throw error;
    });
    await this.#firstSync;
  }

  /** Hears that this device has given up a store. */
  noteStoreGivenUp(): void {}

  /** Called once, when all writes have ended. */
  protected abstract release(store: string | undefined): Promise<void>;

  /** The event that a stream begins with if another node must start it again from the beginning. Default: none. */
  gapOf(_type: CalledType, _method: string): Uint8Array | undefined {
    return undefined;
  }

  /** Returns a signal for a read, which also aborts when this share closes. */
  until(signal: AbortSignal | undefined): AbortSignal {
    this.assertOpen();
    return signal === undefined ? this.#closing.signal : AbortSignal.any([this.#closing.signal, signal]);
  }

  /** Runs a write, which `close` waits for. */
  async writing<T>(write: () => Promise<T>): Promise<T> {
    this.assertOpen();
    const done = write();
    this.#writes.add(done);
    return await done.finally(() => this.#writes.delete(done));
  }

  assertOpen(): void {
    this.#closing.signal.throwIfAborted();
  }

  /** Can be called twice. A handle passes the id of its store. */
  close(store?: string): Promise<void> {
    this.#closed ??= this.#close(store);
    return this.#closed;
  }

  async #close(store: string | undefined): Promise<void> {
    this.#closing.abort(closedError());
    // The caller of each write gets its error.
    await Promise.allSettled(this.#writes);
    await this.release(store);
  }
}

export function closedError(): LatticeError {
  return new LatticeError("closed", "the store is closed: open it again");
}

/** Closes the share if `use` fails. */
export async function keeping<T>(share: Share, use: () => Promise<T>): Promise<T> {
  try {
    return await use();
  } catch (error) {
    await share.close();
    throw error;
  }
}
