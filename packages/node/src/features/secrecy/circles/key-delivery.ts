/** Waits until the peer of a child's session has the keys of circles that this node has written (circles.md §5). Driver. */
import type { Store } from "@lattice/kernel";
import { loadedCirclesOf } from "@lattice/keyring";
import { equalBytes, type IntentionId } from "@lattice/model";
import type { SessionPort } from "@lattice/sync";
import { KEY_WAIT_MS } from "../../../limits.ts";
import type { SessionPorts } from "../../../sessions/session-ports.ts";
import { confirms } from "../../copies/receipts/receipt-counts.ts";
import type { Receipts } from "../../copies/receipts/receipts.ts";

export interface KeyDeliveryOptions extends SessionPorts {
  readonly receipts: Receipts;
}

export class KeyDelivery {
  readonly #session: SessionPort;
  readonly #options: KeyDeliveryOptions;
  /** A session waits only once for a note, so that a peer that cannot get it still gets the writes. */
  #awaited: IntentionId | undefined;

  constructor(session: SessionPort, options: KeyDeliveryOptions) {
    this.#session = session;
    this.#options = options;
  }

  /** The root's own sessions carry the note. A receipt proves that it is on the peer's disk, whichever way it has taken. */
  async wait(root: Store): Promise<void> {
    const note = root.isOpen ? loadedCirclesOf(root)?.lastOwnKeyNote() : undefined;
    if (note === undefined || (this.#awaited !== undefined && equalBytes(note, this.#awaited))) return;
    // The session drops the batch, so a later one must still wait.
    if (!this.#session.maySendBatch()) return;

    this.#awaited = note;
    const isOver = (): boolean => this.#isHopeless(root) || this.#isDelivered(root, note);
    await this.#options.receipts.until(root, isOver, { timeoutMs: KEY_WAIT_MS });
  }

  /** A full keeper takes no notes. */
  #isHopeless(root: Store): boolean {
    const { isClosed, peer } = this.#session;
    return isClosed || this.#options.connector.session(root, peer)?.maySendBatch() === false;
  }

  #isDelivered(root: Store, note: IntentionId): boolean {
    const { local } = root.history;
    const write = local.get(note);
    const receipt = this.#options.receipts.of(root, this.#session.peer);
    return write === undefined || (receipt !== undefined && confirms(local, receipt, [write.intention]));
  }
}
