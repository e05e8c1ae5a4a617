/** Implements `StoreService.Holders`. `Custody` judges; this finds the write and names the members. */
import type { Store } from "@lattice/kernel";
import {
  concatBytes,
  equalBytes,
  idHash,
  isFileRef,
  LatticeError,
  u64be,
  type Intention,
  type IntentionId,
} from "@lattice/model";
import type { Node } from "@lattice/node";
import type { daemon } from "@lattice/proto";
import { memberLabel } from "../members/find-member.ts";
import { openBoth } from "../teams/resolve-team.ts";

const HASH_BYTES = 32;

export async function listHolders(
  node: Node,
  request: daemon.HoldersRequest,
  signal: AbortSignal,
): Promise<daemon.HoldersReply> {
  const stores = openBoth(node, request.store);
  const { file } = request;
  if (file !== undefined && !isFileRef(file)) throw new LatticeError("invalid-argument", "invalid file");
  for (const store of stores.toReversed()) {
    const write = await findWrite(store, request, signal);
    if (write === undefined) continue;
    const { have, lack } = await node.custody.holdersOf(store, write, file);
    return { have: have.map(memberLabel), lack: lack.map(memberLabel) };
  }
  throw new LatticeError("not-found", "this node has no write with this hash");
}

async function findWrite(
  { history: { local } }: Store,
  { hash, timestamp }: daemon.HoldersRequest,
  signal: AbortSignal,
): Promise<Intention | undefined> {
  if (hash.length !== HASH_BYTES)
    throw new LatticeError(
      "invalid-argument",
      `the hash of a write has ${HASH_BYTES} bytes, not ${hash.length}`,
    );
  const id =
    timestamp > 0n
      ? (concatBytes(u64be(timestamp), hash) as IntentionId)
      : (await local.search(hash, signal)).find((each) => equalBytes(idHash(each), hash));
  return id && local.get(id)?.intention;
}
