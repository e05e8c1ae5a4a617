/**
 * Keeps the receipts of other members across restarts, in the inventory. Writes are delayed and shared, because members
 * send their receipts again after a crash.
 *
 * A row is: format u8 (1) ‖ arrival in ms u64 ‖ signature [64] ‖ body.
 */
import {
  bytesKey,
  concatBytes,
  readSeqBe,
  SIGNATURE_BYTES,
  u64be,
  type Clock,
  type PubKey,
  type StoreId,
} from "@lattice/model";
import { decodeReceipt, type Receipt } from "@lattice/sync";
import type { Inventory } from "../../../stores/inventory.ts";
import { RECEIPTS_SAVE_MS } from "../../../limits.ts";
import type { Logged } from "../../../error-log.ts";

const FORMAT = 1;
const ARRIVAL_AT = 1;
const SIGNATURE_AT = 9;
const BODY_AT = SIGNATURE_AT + SIGNATURE_BYTES;

export class SavedReceipts {
  readonly #inventory: Inventory;
  readonly #clock: Clock;
  readonly #logged: Logged;
  readonly #delayMs: number;
  readonly #arrivedMs = new WeakMap<Receipt, number>();
  readonly #unsaved = new Map<string, { store: StoreId; receipt: Receipt }>();
  #cancelTimer: (() => void) | undefined;

  constructor(options: {
    inventory: Inventory;
    clock: Clock;
    logged: Logged;
    receiptsSaveMs?: number | undefined;
  }) {
    this.#delayMs = options.receiptsSaveMs ?? RECEIPTS_SAVE_MS;
    this.#inventory = options.inventory;
    this.#clock = options.clock;
    this.#logged = options.logged;
  }

  /** Skips damaged rows. If a member occurs twice, its second receipt is the later one. */
  load(store: StoreId): Receipt[] {
    const unsaved = [...this.#unsaved.values()].filter((each) => bytesKey(each.store) === bytesKey(store));
    const saved = this.#inventory.receipts(store).flatMap((row) => this.#decode(row) ?? []);
    return [...saved, ...unsaved.map(({ receipt }) => receipt)];
  }

  add(store: StoreId, receipt: Receipt): void {
    this.#arrivedMs.set(receipt, Math.max(0, Math.floor(this.#clock.now())));
    this.#unsaved.set(bytesKey(store) + bytesKey(receipt.member), { store, receipt });
    this.#cancelTimer ??= this.#clock.after(this.#delayMs, () => this.save());
  }

  remove(store: StoreId, member: PubKey): void {
    this.#unsaved.delete(bytesKey(store) + bytesKey(member));
    this.#inventory.removeReceipt(store, member);
  }

  /** When the receipt was signed. A member whose clock is ahead cannot date it after its arrival. */
  signedMs(receipt: Receipt): number {
    return Math.min(receipt.timeMs, this.#arrivedMs.get(receipt) ?? 0);
  }

  save(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    if (this.#unsaved.size === 0) return;
    const rows = [...this.#unsaved.values()].map(({ store, receipt }) => ({
      store,
      ...this.#encode(receipt),
    }));
    this.#unsaved.clear();
    this.#inventory.putReceipts(rows).catch(this.#logged("save receipts"));
  }

  #encode(receipt: Receipt): { member: PubKey; row: Uint8Array } {
    const { member, signature, body } = receipt;
    return {
      member,
      row: concatBytes(Uint8Array.of(FORMAT), u64be(this.#arrivedMs.get(receipt)!), signature, body),
    };
  }

  #decode(row: Uint8Array): Receipt | undefined {
    if (row[0] !== FORMAT) return undefined;
    const receipt = decodeReceipt({
      signature: row.subarray(SIGNATURE_AT, BODY_AT),
      body: row.subarray(BODY_AT),
    });
    if (receipt !== undefined) this.#arrivedMs.set(receipt, readSeqBe(row, ARRIVAL_AT));
    return receipt;
  }
}
