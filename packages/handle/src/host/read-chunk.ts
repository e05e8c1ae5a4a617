import { filesOf, openData, readFile } from "@lattice/api/internal";
import { advice, CHUNK_BYTES, LatticeError, reason, type PubKey } from "@lattice/model";
import type { ChunkRequest } from "../calls.ts";
import { fileTooLarge } from "../file-too-large.ts";
import { NODE_FETCH_MS } from "../limits.ts";
import type { Host } from "./host.ts";

/** A device may reach only some members. So if its nodes lack the chunk, it asks one of them to fetch the file. */
export async function readChunk(
  { node, words }: Host,
  { store, file, start }: ChunkRequest,
  signal: AbortSignal,
): Promise<Uint8Array> {
  const read = async (): Promise<Uint8Array> => {
    const request = { store, file, offset: BigInt(start), length: BigInt(CHUNK_BYTES) };
    for await (const { data } of readFile(node, request, signal)) return data;
    return new Uint8Array(0);
  };
  try {
    return await read();
  } catch (error) {
    if (!isUnavailable(error)) throw error;
    if (node.livePeers(openData(node, store)).length === 0) throw notHere(words, error);
  }
  const opened = openData(node, store);
  const { replicator, copies } = await filesOf(node, opened);
  const { quotas } = await node.keepers();
  const peers = node.livePeers(opened);
  let fullCount = 0;
  for (const keeper of peers.filter((peer) => quotas.isForSize(opened, peer, file)))
    fullCount += (await copies.ask(keeper, [file], { keep: true })).unfit.length;
  if (fullCount === 0 || fullCount < peers.length)
    await replicator.replicate([file], { shortfall: lacksOne, timeoutMs: NODE_FETCH_MS, signal });
  return await read().catch((error: unknown) => {
    if (!isUnavailable(error)) throw error;
    if (fullCount === 0) throw notHere(words, error);
    throw new LatticeError("unavailable", fileTooLarge({ file: "", sizeBytes: Number(file.size) }));
  });
}

export function lacksOne(holders: readonly PubKey[]): number {
  return holders.length === 0 ? 1 : 0;
}

function isUnavailable(error: unknown): boolean {
  return LatticeError.from(error).code === "unavailable";
}

function notHere({ here }: Host["words"], cause: unknown): LatticeError {
  const text = reason`the file is not complete ${here}, and no member that is online has the rest: ${advice("retry", "try again")} when one that has it is online`;
  return new LatticeError("unavailable", text, { cause });
}
