import { LatticeError } from "@lattice/model/errors";
import { toHex } from "@lattice/model/internal/bytes";
import type { StoreMethods } from "../data/store-methods.ts";
import { readHistory, versionBefore } from "./ancestry.ts";
import type { PutReply } from "./kv-messages.ts";

interface UndoneWrite {
  readonly methods: Pick<StoreMethods, "call">;
  readonly key: Uint8Array;
  readonly hash: Uint8Array;
}

/** Undoes a write of a key, unless somebody has written the key since. Returns the hash of the new write. */
export async function restoreBefore({ methods, key, hash }: UndoneWrite): Promise<Uint8Array> {
  const name = toHex(hash);
  const before = await versionBefore(readHistory(methods, key), name);
  if (before === undefined)
    throw new LatticeError(
      "not-found",
      "the earlier version was not found: open the key and choose a version",
    );
  const written =
    before === "none"
      ? methods.call<PutReply>("Delete", { key, if: [name] })
      : methods.call<PutReply>("Restore", { key, version: toHex(before.hash), if: [name] });
  return (await inPlainWords(written)).hash;
}

/** The node names hashes when it refuses a write whose key has changed. */
export async function inPlainWords<Reply>(write: Promise<Reply>): Promise<Reply> {
  try {
    return await write;
  } catch (error) {
    if (!(error instanceof LatticeError) || error.code !== "conflict") throw error;
    const text = "somebody has changed this key in the meantime: look at the new version first";
    throw new LatticeError("conflict", text, { cause: error });
  }
}
