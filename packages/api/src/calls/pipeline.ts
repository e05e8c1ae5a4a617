/** Implements `StoreService.Pipeline`. */
import { idText, reasonOf } from "@lattice/model";
import type { PipelinedCall, Store } from "@lattice/kernel";
import { stateOf } from "@lattice/kernel/internal";
import type { Node } from "@lattice/node";
import type { daemon } from "@lattice/proto";
import { decodeStoreRequest } from "@lattice/rpc/decoding";
import type { WithReasons } from "@lattice/rpc";
import { PIPELINE_REPLY_BYTES } from "../limits.ts";
import { openData } from "../teams/resolve-team.ts";
import { isRepaired, methodOf, untilDataSynced } from "./call-handlers.ts";

export async function pipeline(
  node: Node,
  { store, calls, stale }: daemon.PipelineRequest,
  signal: AbortSignal,
): Promise<WithReasons<daemon.PipelineReply>> {
  const first = untilDataSynced(node, store);
  if (first !== undefined) await first;
  const opened = openData(node, store);
  await node.noticeClock();
  const { replies, error } = await stateOf(opened).pipeline(decodeCalls(opened, calls), { signal, stale });
  const failed = calls[replies.length];
  const isRepeated =
    error?.code === "closed" ||
    (error?.code === "corrupt" && isRepaired(error, methodOf(opened, failed!.method).kind));
  const switched = isRepeated ? node.whenSwitched(idText(opened.id)) : undefined;
  if (switched !== undefined) {
    // A rebuild has closed the store between two calls, so the others run on the new one.
    await switched;
    const rest = await pipeline(node, { store, calls: calls.slice(replies.length), stale }, signal);
    return { ...rest, messages: [...replies, ...rest.messages] };
  }
  await node.settleTimes(opened);
  return {
    messages: replies,
    errorCode: error?.code ?? "",
    errorMessage: error === undefined ? "" : reasonOf(error),
    warnings: opened.isOpen ? node.storeWarnings(opened) : [],
  };
}

/** Decodes each call when its turn comes, so that an invalid one fails after the calls before it have run. */
function* decodeCalls(
  store: Store,
  calls: readonly daemon.PipelineCall[],
): Iterable<PipelinedCall<Uint8Array>> {
  let replyBytes = 0;
  for (const { method, message } of calls) {
    if (replyBytes > PIPELINE_REPLY_BYTES) return;
    const { info } = methodOf(store, method);
    const toReply = (reply: object): Uint8Array => {
      const bytes = info.O.toBinary(reply);
      replyBytes += bytes.length;
      return bytes;
    };
    yield { name: info.localName, request: decodeStoreRequest(info.I, message, method), toReply };
  }
}
