/** Runs the methods of any store type on encoded messages, which can travel between tabs. */
import { positionOf, setPosition } from "@lattice/api/calling";
import type { Store } from "@lattice/kernel";
import { LatticeError } from "@lattice/model";
import type { Node } from "@lattice/node";
import type { StoreMethod } from "@lattice/store";
import { openedStore } from "./find-store.ts";

export interface MethodCall {
  readonly store: string;
  /** As in the `.proto`, such as `Put`. */
  readonly method: string;
  readonly message: Uint8Array;
  readonly stale?: boolean;
  /** The position after which a stream continues. */
  readonly resume?: Uint8Array;
  /** An event to send before those of the stream. */
  readonly first?: Uint8Array | undefined;
}

export interface StreamEvent {
  readonly message: Uint8Array;
  /** Empty if the stream cannot continue from here. */
  readonly resume: Uint8Array;
}

export async function callMethod(node: Node, call: MethodCall, signal: AbortSignal): Promise<Uint8Array> {
  const store = openedStore(node, call.store);
  const { info, kind } = methodOf(store, call.method);
  if (kind === "command") assertMember(node, store);
  await node.noticeClock();
  const options = { signal, stale: call.stale === true };
  const reply = await store.call(info.localName, info.I.fromBinary(call.message) as object, options);
  if (kind === "command") await node.settleTimes(store).catch(() => undefined);
  return info.O.toBinary(reply);
}

export async function* streamMethod(
  node: Node,
  call: MethodCall,
  signal: AbortSignal,
): AsyncIterable<StreamEvent> {
  const store = openedStore(node, call.store);
  const { info } = methodOf(store, call.method);
  const request = info.I.fromBinary(call.message) as object;
  if (call.resume !== undefined && call.resume.length > 0) setPosition(info.I, request, call.resume);
  if (call.first !== undefined) yield { message: call.first, resume: new Uint8Array(0) };
  for await (const event of store.subscribe(info.localName, request, { signal, stale: call.stale === true }))
    yield { message: info.O.toBinary(event), resume: positionOf(info.O, event) };
  if (!store.isOpen) throw new LatticeError("closed", "the store was forgotten or has failed: open it again");
}

/** A node accepts such writes with a warning, which the user of a page would not see. */
export function assertMember(node: Node, store: Store): void {
  const state = node.departures.stateOf(store);
  const isOutside =
    state?.kind === "left" || (state?.kind === "removed" && node.livePeers(store).length === 0);
  if (isOutside) throw new LatticeError("permission-denied", `${state.text}; ask for a new invite`);
}

function methodOf({ type }: Store, name: string): StoreMethod {
  for (const method of type.methods.values()) if (method.info.name === name) return method;
  throw new LatticeError(
    "unimplemented",
    `another tab of this site has a ${type.type} without the method ${name}: reload all tabs`,
  );
}
