/** Passes the calls of handles to the node's handlers for the methods of a store. */
import { call, methodOf, subscribe } from "@lattice/api/internal";
import type { Store } from "@lattice/kernel";
import { LatticeError } from "@lattice/model";
import type { StoreMethod } from "@lattice/store";
import type { MethodCall, StreamEvent } from "../calls.ts";
import { openedStore } from "./find-store.ts";
import type { Host } from "./host.ts";
import { assertMember } from "./members.ts";

const NONE = new Uint8Array(0);

export async function callMethod(host: Host, request: MethodCall, signal: AbortSignal): Promise<Uint8Array> {
  const { node } = host;
  const store = openedStore(host, request.store);
  if (checkedMethod(host, store, request).kind === "command") assertMember(node, store);
  return (await call(node, { stale: false, resume: NONE, ...request }, signal)).message;
}

/** Fails with `closed` if the store closes, so that a watch does not end silently. */
export async function* streamMethod(
  host: Host,
  request: MethodCall,
  signal: AbortSignal,
): AsyncIterable<StreamEvent> {
  const { node } = host;
  const store = openedStore(host, request.store);
  checkedMethod(host, store, request);
  if (request.first !== undefined) yield { message: request.first, resume: NONE };
  try {
    yield* subscribe(node, { stale: false, resume: NONE, ...request }, signal);
  } catch (error) {
    // The node looks for a closed store again, and does not find one that was forgotten.
    if (store.isOpen || LatticeError.from(error).code !== "not-found") throw error;
  }
  if (!store.isOpen) throw new LatticeError("closed", "the store was forgotten or has failed: open it again");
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
