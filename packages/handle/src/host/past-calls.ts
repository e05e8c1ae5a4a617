/** Passes the calls of handles on the past of a store to the node's handlers. A page loads this file on first use. */
import { callAt, restoreStore, untilDataSynced } from "@lattice/api/internal";
import { idText, say } from "@lattice/model";
import type { PastCall, RestoreRequest } from "../calls.ts";
import type { RestoreResult } from "../types.ts";
import { openedStore } from "./find-store.ts";
import type { Host } from "./host.ts";
import { assertMember } from "./members.ts";
import { checkedMethod } from "./store-calls.ts";

export async function callMethodAt(host: Host, request: PastCall, signal: AbortSignal): Promise<Uint8Array> {
  checkedMethod(host, openedStore(host, request.store), request);
  await untilDataSynced(host.node, request.store);
  return (await callAt(host.node, { ...request, atMs: BigInt(request.atMs) }, signal)).message;
}

export async function restore(
  host: Host,
  request: RestoreRequest,
  signal: AbortSignal,
): Promise<RestoreResult> {
  await untilDataSynced(host.node, idText(openedStore(host, request.store).id));
  assertMember(host.node, openedStore(host, request.store));
  const reply = await restoreStore(host.node, { ...request, atMs: BigInt(request.atMs) }, signal);
  const { undoMs, warnings, changes, ...rest } = reply;
  return {
    ...rest,
    changes: changes as RestoreResult["changes"],
    warnings: warnings.map((warning) => say(warning)),
    undoMs: undoMs === 0n ? undefined : Number(undoMs),
  };
}
