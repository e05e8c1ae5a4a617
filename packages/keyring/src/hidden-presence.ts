/**
 * The presence values of an encrypted store (encryption.md §5). Driver.
 *
 * On the board, each value has a number for its key, and holds the real key and value encrypted:
 *
 *   length of the key u8 ‖ key ‖ value
 */
import { SEALED_EXTRA_BYTES, type Cipher } from "@lattice/kernel/internal";
import { concatBytes, equalBytes, LatticeError, utf8 } from "@lattice/model";
import { checkPresence, PRESENCE_VALUE_BYTES_MAX, type Presence, type PresenceEntry } from "@lattice/store";

interface HiddenPresenceOptions {
  readonly cipher: Pick<Cipher, "whenReady" | "seal" | "open">;
  readonly storeId: Uint8Array;
  readonly author: Uint8Array;
  readonly mayWriteKey: (() => boolean) | undefined;
}

export function hiddenPresence(board: Presence, options: HiddenPresenceOptions): Presence {
  const { cipher, storeId, author: self, mayWriteKey } = options;
  const opened = new WeakMap<Uint8Array, PresenceEntry>();
  /** The values that wait for a key. */
  const waiting = new Map<string, Uint8Array>();

  const open = ({ author, value: sealed }: PresenceEntry): PresenceEntry | undefined => {
    if (opened.has(sealed)) return opened.get(sealed);
    const plain = cipher.open(sealed, { storeId, author, purpose: "presence" });
    if (plain === undefined || plain.length === 0) return undefined;
    const end = 1 + plain[0]!;
    const entry = { author, key: new TextDecoder().decode(plain.subarray(1, end)), value: plain.slice(end) };
    opened.set(sealed, entry);
    return entry;
  };

  /** The number under which this node shows the key, or else a free one. */
  const slotOf = (key: string): string => {
    const own = board.list().filter(({ author }) => equalBytes(author, self));
    let free = 0;
    while (own.some((entry) => entry.key === String(free))) free++;
    return own.find((entry) => open(entry)?.key === key)?.key ?? String(free);
  };

  const set: Presence["set"] = (key, value) => {
    checkPresence(key, value);
    waiting.delete(key);
    if (value === undefined) return board.set(slotOf(key), undefined);
    const plain = concatBytes(Uint8Array.of(utf8(key).length), utf8(key), value);
    assertFits(plain, value);
    if (mayWriteKey?.() === false) return;
    const keying = cipher.whenReady();
    if (keying === undefined)
      return board.set(slotOf(key), cipher.seal(plain, { storeId, author: self, purpose: "presence" }));
    const kept = value.slice();
    waiting.set(key, kept);
    // Others may miss a value. Its owner renews it soon, and then gets the error.
    keying.then(() => waiting.get(key) === kept && set(key, kept)).catch(() => waiting.delete(key));
  };

  return { set, list: () => board.list().flatMap((entry) => open(entry) ?? []), changes: board.changes };
}

function assertFits(plain: Uint8Array, value: Uint8Array): void {
  const excess = plain.length + SEALED_EXTRA_BYTES - PRESENCE_VALUE_BYTES_MAX;
  if (excess <= 0) return;
  throw new LatticeError(
    "too-large",
    `a presence value of ${value.length} bytes is over the limit of ${value.length - excess}`,
  );
}
