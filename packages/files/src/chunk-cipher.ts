/** Encrypts the chunks of an encrypted store (encryption.md §5). A chunk list has the hashes of the results. */
import type { Store } from "@lattice/kernel";
import { cipherOf, SEALED_EXTRA_BYTES, type Origin } from "@lattice/kernel/internal";
import { LatticeError } from "@lattice/model";
import { invalidFile } from "./disk/chunk-list.ts";
import type { ChunkCipher } from "./store-host.ts";

/** Undefined for a plain store. */
export function chunkCipherOf(store: Store): ChunkCipher | undefined {
  const cipher = cipherOf(store);
  if (cipher === undefined) return undefined;
  const origin: Origin = { storeId: store.id, purpose: "file" };
  return {
    extraBytes: SEALED_EXTRA_BYTES,
    seal: (chunk) => cipher.sealWhenReady(chunk, origin),
    open(sealed) {
      const chunk = cipher.open(sealed, origin);
      if (chunk !== undefined) return chunk;
      if (!cipher.isLocked(sealed)) throw invalidFile();
      throw new LatticeError(
        "unavailable",
        "this node lacks the key of the file: it comes when a member that has it is online",
      );
    },
  };
}
