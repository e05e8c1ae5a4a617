/** Asks a peer whether it would sync a store with this node, before this node has a copy. */
import { HASH_BYTES, LatticeError, SET_SUM_BYTES, type Hash } from "@lattice/model";
import { VERSION } from "@lattice/model/internal/version";
import { STORE_LEVEL } from "@lattice/kernel";
import { sync } from "@lattice/proto";
import type { SyncChannel } from "./channel.ts";
import { decodeFrame, encodeFrame } from "./frames.ts";
import { PROTOCOL_VERSION } from "./limits.ts";

/** Begins a session and ends it after the first answer. */
export async function probeMembership(
  channel: SyncChannel,
  genesisHash: Hash,
  signal: AbortSignal,
): Promise<"accepted" | "refused" | "closed"> {
  const abort = (): void => channel.abort();
  signal.addEventListener("abort", abort);
  try {
    signal.throwIfAborted();
    await channel.send(encodeFrame({ oneofKind: "hello", hello: bareHello(genesisHash) }));
    for await (const frame of channel.frames)
      return decodeFrame(frame).oneofKind === "hello" ? "accepted" : "refused";
    return "closed";
  } catch (error) {
    if (LatticeError.from(error).code === "closed") return "closed";
    throw error;
  } finally {
    signal.removeEventListener("abort", abort);
    abort();
  }
}

/** A hello that names a store, and says nothing about its writes. */
export function bareHello(genesisHash: Hash): sync.Hello {
  return sync.Hello.create({
    version: PROTOCOL_VERSION,
    genesisHash,
    fingerprint: new Uint8Array(SET_SUM_BYTES),
    frontierDigest: new Uint8Array(HASH_BYTES),
    level: STORE_LEVEL,
    software: VERSION,
  });
}
