/**
 * Makes this node's `Stamp`, from which a peer learns in one request whether earlier answers about files still hold.
 *
 * Invariant: a stamp repeats an `epoch` only if each file that was reported as held in that epoch is still kept and on disk.
 */
import { toHex } from "@lattice/model";
import type { Stock } from "../copies/stock.ts";
import type { Blobs } from "../disk/blobs.ts";
import type { StoreHost } from "../store-host.ts";
import { EPOCH_BYTES, type Stamp } from "./protocol.ts";

interface StamperOptions {
  readonly host: StoreHost;
  readonly blobs: Blobs;
  readonly stock: Stock;
  readonly isReleasing: (key: string) => boolean;
}

export class Stamper {
  readonly #options: StamperOptions;
  /** The files that any peer was told are held, by `keyOf`. */
  readonly #reported = new Set<string>();
  /** It is random and never saved, so that no restart or restore can repeat it. */
  #epoch: string | undefined;
  /** The version of the stock in which all reported files were found. */
  #checkedVersion: number | undefined;

  constructor(options: StamperOptions) {
    this.#options = options;
  }

  /** Must be called with each answer about a file. */
  noteAnswer(key: string, isHeld: boolean): void {
    // The stock must notice even a state that passes before the next stamp, such as a short withdrawal.
    this.#options.stock.version();
    if (!isHeld || this.#reported.has(key)) return;
    this.#reported.add(key);
    this.#checkedVersion = undefined;
  }

  async stamp(): Promise<Stamp> {
    const { host, blobs, stock, isReleasing } = this.#options;
    await blobs.lookForAll();
    const { version, complete } = await stock.list();
    const isHeld = (key: string): boolean => complete.has(key) && !isReleasing(key);
    if (version !== this.#checkedVersion && !this.#reported.values().every(isHeld)) {
      this.#reported.clear();
      this.#epoch = undefined;
    }
    this.#checkedVersion = version;
    const epoch = (this.#epoch ??= toHex(host.random.bytes(EPOCH_BYTES)));
    // A file may have been lost and fetched again since it was reported.
    await blobs.flush();
    return { epoch, version: BigInt(version) };
  }
}
