/** Calls the methods of any store type with encoded messages. Pages serve these handlers too; see `internal.ts`. */
import type { Store } from "@lattice/kernel";
import { stateOf } from "@lattice/kernel/internal";
import { LatticeError } from "@lattice/model";
import type { Node } from "@lattice/node";
import type { daemon } from "@lattice/proto";
import { positionOf, setPosition } from "@lattice/rpc/calling";
import { decodeStoreRequest } from "@lattice/rpc/decoding";
import type { StoreMethod } from "@lattice/store";
import type { WithReasons } from "@lattice/rpc";

export async function call(
  node: Node,
  request: daemon.CallRequest,
  signal: AbortSignal,
): Promise<WithReasons<Pick<daemon.CallReply, "message" | "warnings">>> {
  const { store, method: name, message, stale } = request;
  const opened = node.open(store);
  const { info, kind } = methodOf(opened, name);
  await node.noticeClock();
  const wasOpen = opened.isOpen;
  let reply: object;
  try {
    reply = await stateOf(opened).call(info.localName, decodeStoreRequest(info.I, message, name), {
      signal,
      stale,
    });
  } catch (error) {
    const known = LatticeError.from(error);
    const isUntouched = known.code === "closed" && (kind === "query" || !wasOpen);
    const switched = (isUntouched || isRepaired(known, kind)) && node.whenSwitched(store);
    if (!switched) throw error;
    await switched;
    return await call(node, request, signal);
  }
  // Otherwise, the reply could include a warning that no longer applies a moment later.
  if (kind === "command") await node.settleTimes(opened);
  return { message: info.O.toBinary(reply), warnings: opened.isOpen ? node.storeWarnings(opened) : [] };
}

/** Whether a call has met a damaged state, and can run again on the new one. A command may have written already. */
export function isRepaired({ details }: LatticeError, kind: StoreMethod["kind"]): boolean {
  return kind === "query" && "remedy" in details;
}

export async function* subscribe(
  node: Node,
  { store, method: name, message, resume, stale }: daemon.CallRequest,
  signal: AbortSignal,
): AsyncIterable<Pick<daemon.CallReply, "message" | "resume">> {
  for (let position = resume; ;) {
    await node.whenSwitched(store);
    const opened = node.open(store);
    const { info } = methodOf(opened, name);
    const request = decodeStoreRequest(info.I, message, name);
    if (position.length > 0) setPosition(info.I, request, position);
    for await (const event of stateOf(opened).subscribe(info.localName, request, { signal, stale })) {
      const reply = { message: info.O.toBinary(event), resume: positionOf(info.O, event) };
      if (reply.resume.length > 0) position = reply.resume;
      yield reply;
    }
    // If a rebuild has closed the store, the stream continues on the new one, as after a lost connection.
    if (opened.isOpen || position.length === 0 || signal.aborted) return;
    await node.whenSwitched(store);
    if (node.resolve(store).store?.isOpen !== true) return;
  }
}

export function methodOf(store: Store, name: string): StoreMethod {
  const method = [...store.type.methods.values()].find(
    ({ info }) => info.name === name || info.localName === name,
  );
  if (method !== undefined) return method;
  const known = [...store.type.methods.values()].map(({ info }) => info.name).join(", ");
  throw new LatticeError("unimplemented", `a ${store.type.type} has no method ${name}; it has ${known}`);
}
