/** Where a new log gets the parts of its snapshot from: a peer, an export, an archive, or the old log. Driver. */
import { equalBytes, LatticeError, sha256 } from "@lattice/model";
import { checkpoint } from "@lattice/proto";
import type { CheckpointRef } from "../log/snapshot.ts";
import { decodeMessage } from "../state/decode-ops.ts";

/** Parts that are asked for ahead, so that a transfer does not wait for each round trip. */
const AHEAD_COUNT = 8;

/** Puts all parts, in any order, and resolves with their checkpoint. */
export type SnapshotSource = (
  put: (index: number, part: Uint8Array) => Promise<void>,
) => Promise<CheckpointRef>;

/** Asks `get` for each part in order. Throws `invalid-argument` at the first one that the checkpoint does not name. */
export function copiedSnapshot(
  ref: CheckpointRef,
  get: (index: number) => Uint8Array | Promise<Uint8Array>,
  onPut?: (partCount: number) => void,
): SnapshotSource {
  const ask = (index: number, hash: Uint8Array): Promise<Uint8Array> => {
    const asked = (async () => {
      const part = await get(index);
      if (equalBytes(sha256(part), hash)) return part;
      throw new LatticeError(
        "invalid-argument",
        `part ${index} of the snapshot is not the one that its checkpoint names`,
      );
    })();
    // An earlier part may fail first, and then nobody waits for this one.
    asked.catch(() => undefined);
    return asked;
  };
  return async (put) => {
    const first = await ask(0, ref.snapshot);
    const manifest = decodeMessage(checkpoint.Manifest, first);
    if (manifest === undefined)
      throw new LatticeError("invalid-argument", "the snapshot's manifest is malformed");
    await put(0, first);
    const { parts } = manifest;
    const asked: Promise<Uint8Array>[] = [];
    for (let done = 0, next = 0; done < parts.length; done++) {
      for (; next < Math.min(parts.length, done + AHEAD_COUNT); next++)
        asked.push(ask(next + 1, parts[next]!.hash));
      await put(done + 1, await asked.shift()!);
      onPut?.(parts.length);
    }
    return ref;
  };
}
