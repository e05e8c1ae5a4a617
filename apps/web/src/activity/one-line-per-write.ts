import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";

/** Keeps the first change of each batch, and counts the others in its `moreCount`. */
export function oneLinePerWrite(changes: readonly daemon.Change[]): daemon.Change[] {
  const lines = new Map<string, daemon.Change>();
  for (const change of changes) {
    const write = toHex(change.hash);
    const first = lines.get(write);
    lines.set(write, first ? { ...first, moreCount: first.moreCount + 1 + change.moreCount } : change);
  }
  return [...lines.values()];
}
