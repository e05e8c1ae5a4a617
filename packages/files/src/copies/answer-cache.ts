/** What one member has said about each file, with the `Stamp` that tells for how long that holds. */
import type { Stamp } from "../wire/protocol.ts";

/** One request about a file, and its answer. */
interface Exchange {
  /** What this node has said about its own copy. */
  readonly holds: boolean;
  /** What the member has said about its copy. */
  readonly isHeld: boolean;
}

export class AnswerCache {
  /** The versions of both sides at which nothing was left to ask. */
  completeAt: string | undefined;
  /** The member's latest stamp; undefined if it has given none. */
  stamp: Stamp | undefined;
  /** By `keyOf`. */
  readonly #exchanges = new Map<string, Exchange & { readonly stamp: Stamp }>();

  /** The member must have given the stamp before the answer. */
  note(key: string, exchange: Exchange, stamp: Stamp | undefined): void {
    this.completeAt = undefined;
    if (stamp === undefined) this.#exchanges.delete(key);
    else this.#exchanges.set(key, { ...exchange, stamp });
  }

  /** Whether a new request would only repeat this exchange. */
  has(key: string, { holds, isHeld }: Exchange): boolean {
    const last = this.#exchanges.get(key);
    if (last?.holds !== holds || last.isHeld !== isHeld || last.stamp.epoch !== this.stamp?.epoch)
      return false;
    return isHeld || last.stamp.version === this.stamp.version;
  }

  keepOnly(files: ReadonlyMap<string, unknown>): void {
    for (const key of this.#exchanges.keys()) if (!files.has(key)) this.#exchanges.delete(key);
  }
}
