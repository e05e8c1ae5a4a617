import type { IntentionId } from "@lattice/model";
import { answer, type PeerList, type Side } from "./answer.ts";
import { boundBetween, type Bound } from "./bound.ts";
import type { ItemSource } from "./item-source.ts";
import { messageVersion, VERSION } from "./message.ts";
import { MessageWriter } from "./message-writer.ts";

export interface ReconcileOptions {
  /** Longest message to send, in bytes: `FRAME_BYTES_MIN` to `MESSAGE_BYTES_MAX`. */
  readonly frameBytesMax: number;
  /** Parts into which this side splits a range: 2 to `BUCKET_COUNT`. Fewer take fewer bytes, but more rounds. */
  readonly bucketCount?: number;
}

/**
 * Returns the answer to an initiator's message. Keeps no state between messages. If the message has another
 * protocol version, the answer is only this node's version byte. Throws `invalid-argument` if the message is
 * malformed, and no other error.
 */
export function respond(source: ItemSource, message: Uint8Array, options: ReconcileOptions): Uint8Array {
  const out = new MessageWriter(options.frameBytesMax, options.bucketCount);
  if (messageVersion(message) === VERSION) answer(source, new Responder(source), message, out);
  return out.finish();
}

/** Answers a list with its own list. The initiator compares them. */
class Responder implements Side {
  readonly hasRoom = true;
  readonly #source: ItemSource;

  constructor(source: ItemSource) {
    this.#source = source;
  }

  takeList({ from, to }: PeerList, out: MessageWriter): Bound {
    const countMax = out.listCountMax;
    const ids: IntentionId[] = [];
    for (const id of this.#source.ids(from, to)) {
      if (ids.length === countMax) {
        const cut = boundBetween(ids.at(-1)!, id);
        out.list(cut, ids);
        return cut;
      }
      ids.push(id);
    }
    out.list(to, ids);
    return undefined;
  }
}
