/** What a node must remember while it moves to another account, so that it can finish or go back after a crash. */
import type { Inventory } from "../../../../stores/inventory.ts";

export interface PendingMove {
  /** The settings of the old account: its genesis hash and public phrase key in hex, and its phrase if that was on the device. */
  readonly account: string;
  readonly phraseKey: string;
  readonly unsavedPhrase: string;
  /** The old phrase, sealed to the new one, in hex. Empty if it is lost. */
  readonly sealed: string;
}

export function pendingMove(inventory: Inventory): PendingMove | undefined {
  const text = inventory.setting("account-move");
  return text ? (JSON.parse(text) as PendingMove) : undefined;
}

export function setPendingMove(inventory: Inventory, move: PendingMove | undefined): Promise<void> {
  return inventory.putSetting("account-move", move ? JSON.stringify(move) : "");
}
