/** Chooses the citations of this node's next write in a store with a window. Core. */
import { bytesKey, equalBytes, type IntentionId } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import type { StoreType } from "@lattice/store";
import { CUT_TIPS_MAX, isLevel } from "@lattice/systemstore";
import type { Origin } from "../base/cipher.ts";
import type { Tip } from "../base/tips.ts";
import type { WitnessLog } from "../log/log.ts";
import { decodePayload, openPayload } from "../state/payload.ts";

interface OwnOp {
  readonly ops: weaver.Ops;
  readonly origin: Origin;
  /** The message that the op encodes. It saves decrypting and decoding the op again. */
  readonly message: object | undefined;
}

/** Whether `apply` may ask what the author of this op had seen. */
export function asksSeen(type: StoreType, { ops: { op }, origin, message }: OwnOp): boolean {
  if (type.tracksSeen !== true || op.oneofKind !== "app" || isLevel(op.app.schema)) return false;
  if (message !== undefined) return type.asksSeen?.(message) ?? true;
  const plain = type.asksSeen && openPayload(type, op.app, origin);
  const payload = plain && decodePayload(type, plain);
  return payload === undefined || type.asksSeen!(payload);
}

/** Returns the conditions, and with `listsSeen` also the tips of all authors, except the write that the next one continues. */
export function cite(
  log: WitnessLog,
  { prev, condition, listsSeen }: { prev: Tip; condition: readonly IntentionId[]; listsSeen: boolean },
): Tip[] {
  const cited = condition.map((id) => log.numbered(id));
  if (!listsSeen) return cited;
  const named = new Set(condition.map(bytesKey));
  const tips = log
    .tips()
    .filter(({ id, seq }) => seq > 0 && !equalBytes(id, prev.id) && !named.has(bytesKey(id)));
  // The tips of one author are sorted by time.
  const byAuthor = Map.groupBy(tips, ({ author }) => bytesKey(author));
  return [...cited, ...byAuthor.values().flatMap((own) => own.slice(-CUT_TIPS_MAX))];
}
