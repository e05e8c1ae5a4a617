/** Reads the citations at the start of a write in a store with a window (pruning.md §2). */
import { readU64be, type Intention } from "@lattice/model";
import type { daemon } from "@lattice/proto";

const TAG = 0x22;
const HEAD_BYTES = 4;
/** author [32] ‖ seq u64 ‖ id [40] */
const CITATION_BYTES = 80;

/** Malformed citations count as none, as they do on a node. */
export function citationsOf({ ops }: Intention): daemon.ExportedTip[] {
  const [tag, low = 0, middle = 0, high = 0x80] = ops;
  const length = (low & 0x7f) | ((middle & 0x7f) << 7) | (high << 14);
  const hasHead = tag === TAG && low >= 0x80 && middle >= 0x80 && high < 0x80;
  if (!hasHead || length % CITATION_BYTES !== 0 || HEAD_BYTES + length > ops.length) return [];
  return Array.from({ length: length / CITATION_BYTES }, (_, index) => {
    const at = HEAD_BYTES + index * CITATION_BYTES;
    return {
      author: ops.slice(at, at + 32),
      seq: readU64be(ops, at + 32),
      id: ops.slice(at + 40, at + CITATION_BYTES),
    };
  });
}
