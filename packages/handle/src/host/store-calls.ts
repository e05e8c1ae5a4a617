/** Passes the calls of handles to the node's handlers for the methods of a store. */
import { call, eventsOf, gapOf, hasDataMoved, methodOf } from "@lattice/api/internal";
import type { Store } from "@lattice/kernel";
import { LatticeError } from "@lattice/model";
import type { StoreMethod } from "@lattice/store";
import type { MethodCall, StreamEvent } from "../calls.ts";
import type { Host } from "./host.ts";
import { assertMember } from "./members.ts";
import { openedData } from "./team-data.ts";
import { explainEnd } from "./users/explain-end.ts";

const NONE = new Uint8Array(0);

export async function callMethod(host: Host, request: MethodCall, signal: AbortSignal): Promise<Uint8Array> {
  const { node } = host;
  const store = await openedData(host, request.store);
  if (checkedMethod(host, store, request).kind === "command") assertMember(node, store);
  const { message } = await call(node, { stale: false, resume: NONE, ...request }, signal).catch(
    (error: unknown) => Promise.reject(explainEnd(node, store, error)),
  );
  // The caller has its first answer, so the other stores may open.
  node.noteAnswer();
  return message;
}

/** Continues after a switch, and in a data child that appears. Fails with `closed` if the store stays closed, so that a watch does not end silently. */
export async function* streamMethod(
  host: Host,
  request: MethodCall,
  signal: AbortSignal,
): AsyncIterable<StreamEvent> {
  const { node } = host;
  let store = await openedData(host, request.store);
  const method = checkedMethod(host, store, request);
  let { first, resume = NONE } = request;
  for (;;) {
    if (first !== undefined) yield { message: first, resume: NONE };
    let hasBegun = false;
    let failure: unknown = new LatticeError("closed", "the store was forgotten or has failed: open it again");
    try {
      for await (const event of eventsOf(node, store, { stale: false, ...request, resume }, signal)) {
        if (!hasBegun) node.noteAnswer();
        hasBegun = true;
        if (event.resume.length > 0) resume = event.resume;
        yield event;
      }
    } catch (error) {
      if (hasDataMoved(error)) {
        store = await openedData(host, request.store);
        first = gapOf(method.info);
        resume = NONE;
        continue;
      }
      if (store.isOpen) throw explainEnd(node, store, error);
      failure = error;
    }
    if (store.isOpen || signal.aborted) return;
    const next = await node.reopened(store);
    if (next === undefined) throw failure;
    store = next;
    first = hasBegun && resume.length === 0 ? gapOf(method.info) : undefined;
  }
}

/** Throws if the method is missing. The caller took it from its own copy of the type, which may be newer. */
export function checkedMethod({ words }: Host, store: Store, { method }: MethodCall): StoreMethod {
  try {
    return methodOf(store, method);
  } catch (cause) {
    const text = words.unknownMethod(store.type.type, method);
    throw new LatticeError("unimplemented", text, { cause });
  }
}
