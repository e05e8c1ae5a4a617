/** Presence: short-lived values, such as cursors, that reach the members who are online and are never stored. */
import { LatticeError, utf8, type PubKey } from "@lattice/model";

/** A value ends after this time, unless it is set again. */
export const PRESENCE_LIFE_MS = 30_000;
const PRESENCE_KEY_BYTES_MAX = 64;
export const PRESENCE_VALUE_BYTES_MAX = 8 << 10;
/** For each member. */
export const PRESENCE_KEYS_MAX = 64;

export interface PresenceEntry {
  /** The member that has signed the value. */
  readonly author: PubKey;
  /** Separates the values of one member, such as its tabs. */
  readonly key: string;
  /** Any member may have made these bytes. */
  readonly value: Uint8Array;
}

export interface Presence {
  /** Replaces this node's value for a key, or ends it. Others may miss a value that is soon replaced. */
  readonly set: (key: string, value: Uint8Array | undefined) => void;
  /** The current values of all members, including this node. */
  readonly list: () => readonly PresenceEntry[];
  /** Yields after changes of the list, from this call on. A slow consumer gets one item for many changes. */
  readonly changes: (signal: AbortSignal) => AsyncIterable<unknown>;
}

/** Throws `too-large` if a key or value is over its limit. */
export function checkPresence(key: string, value: Uint8Array | undefined): void {
  const tooLarge = (what: string, bytes: number, max: number): LatticeError =>
    new LatticeError("too-large", `a presence ${what} of ${bytes} bytes is over the limit of ${max}`);
  const { length } = utf8(key);
  if (length > PRESENCE_KEY_BYTES_MAX) throw tooLarge("key", length, PRESENCE_KEY_BYTES_MAX);
  if (value !== undefined && value.length > PRESENCE_VALUE_BYTES_MAX)
    throw tooLarge("value", value.length, PRESENCE_VALUE_BYTES_MAX);
}
