/** Reports the writes whose key this node lacks, and gives them their effect when it comes (encryption.md §4). Service. */
import type { Store } from "@lattice/kernel";
import { blockReason, cipherOf, lockedWrites, unlock, type BlockOf } from "@lattice/kernel/internal";
import type { RootCipher } from "@lattice/keyring";
import {
  bytesKey,
  coded,
  equalBytes,
  LatticeError,
  steadyNow,
  type Clock,
  type PubKey,
  type Reason,
} from "@lattice/model";
import type { Logged } from "../../../error-log.ts";
import type { NodeFeature } from "../../../feature.ts";
import { UNLOCK_PAUSE_MS_MAX, UNLOCK_PAUSE_MS_MIN } from "../../../limits.ts";
import type { Membership } from "../../../stores/membership.ts";

export interface LocksOptions {
  readonly clock: Clock;
  readonly membership: Membership;
  readonly logged: Logged;
}

interface Lock {
  /** The authors of the locked writes, for one version of the poison. */
  found?: { readonly version: Uint8Array; readonly authors: readonly PubKey[] };
  /** A member can force rebuilds by giving its keys late, so the pause between two of them grows. */
  pauseMs: number;
  rebuiltMs: number;
  cancel?: (() => void) | undefined;
}

export class Locks implements NodeFeature {
  readonly #options: LocksOptions;
  readonly #locks = new Map<Store, Lock>();

  constructor(options: LocksOptions) {
    this.#options = options;
  }

  /** Resolves when the state shows all writes whose keys this node has. */
  async unlock(store: Store): Promise<void> {
    const lock = this.#locks.get(store);
    if (lock === undefined || !store.isOpen) return;
    const nowMs = steadyNow(this.#options.clock);
    const { rebuiltMs, pauseMs } = lock;
    if (await unlock(store).catch((error: unknown) => failIfBroken(store, error))) {
      const isRare = nowMs - rebuiltMs > 2 * UNLOCK_PAUSE_MS_MAX;
      lock.pauseMs = isRare ? UNLOCK_PAUSE_MS_MIN : Math.min(UNLOCK_PAUSE_MS_MAX, 2 * pauseMs);
      lock.rebuiltMs = nowMs;
    }
    await store.state?.rebuilt();
  }

  attach(store: Store): void {
    if (cipherOf(store) === undefined) return;
    const lock: Lock = { pauseMs: 0, rebuiltMs: -Infinity };
    this.#locks.set(store, lock);
    store.gate.set("locked", () => this.#block(store, lock));
    this.onSystemChanged(store);
  }

  detach(store: Store): void {
    this.#locks.get(store)?.cancel?.();
    this.#locks.delete(store);
  }

  stop(): void {
    for (const store of this.#locks.keys()) this.detach(store);
  }

  onSystemChanged(store: Store): void {
    const { clock, logged } = this.#options;
    const lock = this.#locks.get(store);
    if (lock === undefined || lock.cancel !== undefined) return;
    const run = (): void => {
      lock.cancel = undefined;
      this.unlock(store).catch((error: unknown) => store.isOpen && logged("unlock writes")(error));
    };
    const waitMs = Math.min(lock.pauseMs, lock.rebuiltMs + lock.pauseMs - steadyNow(clock));
    if (waitMs > 0) lock.cancel = clock.after(waitMs, run);
    else run();
  }

  onImported(store: Store): Promise<void> {
    return this.unlock(store);
  }

  warnings({ gate }: Store): Reason[] {
    const block = gate.find("locked");
    return block === undefined ? [] : [coded("keys-missing", {}, blockReason(block))];
  }

  findings(store: Store): Reason[] {
    return this.warnings(store);
  }

  /** Anybody can invent the id of a key, so nothing waits for the writes of readers and removed members. */
  #block(store: Store, lock: Lock): BlockOf<"locked"> | undefined {
    if (!store.isOpen) return undefined;
    if (store.parent === undefined && (cipherOf(store) as RootCipher).keyring.lacksFirstKey())
      return { kind: "locked", authors: [] };
    const version = store.state?.cutWrites()?.version;
    if (version === undefined) return undefined;
    if (lock.found === undefined || !equalBytes(version, lock.found.version)) {
      const authors = new Map<string, PubKey>();
      for (const { author } of lockedWrites(store)) authors.set(bytesKey(author), author.slice() as PubKey);
      lock.found = { version, authors: [...authors.values()] };
    }
    const authors = lock.found.authors
      .filter((author) => store.roster.can(author, "write"))
      .map((author) => this.#options.membership.labelOf(store, author));
    return authors.length === 0 ? undefined : { kind: "locked", authors };
  }
}

/** If the cipher itself fails, the locked writes would stay hidden, and the store would look empty. */
export function failIfBroken(store: Store, cause: unknown): never {
  if (cause instanceof LatticeError && "cipher" in cause.details) store.fail(cause);
  throw cause;
}
