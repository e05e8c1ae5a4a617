/** Gathers the writes that an import makes, and finds out whether `StoreService.Revert` can take them back. */
import { LatticeError } from "@lattice/model/errors";
import { MINUTE_MS } from "@lattice/model/internal/time-units";
import { shortHash } from "@lattice/model/internal/short-form";
import type { LatticeClient } from "@lattice/rpc/calling";

/** As in daemon.proto. */
interface OwnWrite {
  readonly seq: bigint;
  readonly hash: Uint8Array;
}

/** With less time than this, nobody could read the advice and follow it. */
const USEFUL_MS_MIN = MINUTE_MS;

export type WayBack =
  /** `windowMs` is how long the store surely keeps the writes. Undefined if it keeps them all. */
  | { readonly kind: "revert"; readonly writes: readonly string[]; readonly windowMs: number | undefined }
  /** A checkpoint may replace the writes at any moment. */
  | { readonly kind: "short-window"; readonly windowMs: number }
  /** The node is too old, or the store's type cannot take writes back. */
  | { readonly kind: "unsupported" };

export class ImportWrites {
  readonly #writes: OwnWrite[] = [];
  #firstMs = 0;

  /** Takes the `writes` of a reply. */
  add(writes: readonly OwnWrite[]): void {
    if (this.#writes.length === 0) this.#firstMs = Date.now();
    this.#writes.push(...writes);
  }

  /**
   * Names the writes as a revert takes them. A range ends wherever another program has written on the same node, so it
   * has only writes of this import.
   */
  get names(): string[] {
    const ranges: { first: OwnWrite; last: OwnWrite }[] = [];
    for (const write of this.#writes.toSorted((a, b) => Number(a.seq - b.seq))) {
      const range = ranges.at(-1);
      if (range?.last.seq === write.seq - 1n) range.last = write;
      else ranges.push({ first: write, last: write });
    }
    return ranges.map(({ first, last }) =>
      first === last ? shortHash(first.hash) : `${shortHash(first.hash)}..${shortHash(last.hash)}`,
    );
  }

  async wayBack(client: LatticeClient, store: string): Promise<WayBack> {
    if (this.#writes.length === 0) return { kind: "unsupported" };
    let windowMs: number | undefined;
    try {
      // A revert of no writes does nothing, but fails if the store's type has no such thing.
      await client.store.revert({ store, writes: [], dryRun: true });
      const { window } = await client.store.status({ store });
      windowMs = window && Number(window.windowMs);
    } catch (error) {
      // After any other error, such as the one that has interrupted the import, the advice is still the best there is.
      if (LatticeError.from(error).code === "unimplemented") return { kind: "unsupported" };
    }
    if (windowMs !== undefined && this.#firstMs + windowMs - Date.now() < USEFUL_MS_MIN)
      return { kind: "short-window", windowMs };
    return { kind: "revert", writes: this.names, windowMs };
  }
}
