/** Calls the methods of any store type with encoded messages. Pages serve these handlers too; see `internal.ts`. */
import type { Store } from "@lattice/kernel";
import { stateOf } from "@lattice/kernel/internal";
import { equalBytes, idText, LatticeError } from "@lattice/model";
import type { NodeCore } from "@lattice/node";
import type { daemon } from "@lattice/proto";
import { positionOf, setPosition } from "@lattice/rpc/calling";
import { decodeStoreRequest } from "@lattice/rpc/decoding";
import type { StoreMethod } from "@lattice/store";
import type { WithReasons } from "@lattice/rpc";
import { openData, readyData, resolveTeam, untilData } from "../teams/resolve-team.ts";
import { isFollowingFeed, whileMember } from "./change-feed.ts";
import { gapOf, hasDataMoved, whileDataStays } from "./moving-data.ts";

type Answer = WithReasons<Pick<daemon.CallReply, "message" | "warnings" | "writes">>;

/** A command waits for the first sync as a query does, because its effect may depend on the state. */
export async function call(
  node: NodeCore,
  request: daemon.CallRequest & { readonly atOnce?: boolean },
  signal: AbortSignal,
): Promise<Answer> {
  const first = (request.atOnce === true ? untilData : untilDataSynced)(node, request.store);
  if (first !== undefined) await first;
  return await callNow(node, request, signal);
}

async function callNow(node: NodeCore, request: daemon.CallRequest, signal: AbortSignal): Promise<Answer> {
  const { store, method: name, message, stale } = request;
  const opened = openData(node, store);
  const { info, kind } = methodOf(opened, name);
  await node.noticeClock();
  const writes: daemon.OwnWrite[] = [];
  let reply: object;
  try {
    reply = await stateOf(opened).call(info.localName, decodeStoreRequest(info.I, message, name), {
      signal,
      stale,
      onWritten: ({ hash }, seq) => writes.push({ hash, seq: BigInt(seq) }),
    });
  } catch (error) {
    const known = LatticeError.from(error);
    const isUntouched = known.code === "closed" && writes.length === 0;
    if (!isUntouched && !isRepaired(known, kind)) throw error;
    // A slow call may notice a switch only after its end.
    const switched = node.whenReopened(idText(opened.id));
    if (switched === undefined && (opened.isOpen || (await node.reopened(opened)) === undefined)) throw error;
    await switched;
    return await callNow(node, request, signal);
  }
  // Otherwise, the reply could include a warning that no longer applies a moment later.
  if (kind === "command") await node.settleTimes(opened);
  return {
    message: info.O.toBinary(reply),
    warnings: opened.isOpen ? node.storeWarnings(opened) : [],
    writes,
  };
}

/** Like `untilData`, and then `untilFirstSync` for the store with the data. */
export function untilDataSynced(node: NodeCore, text: string): Promise<void> | undefined {
  const untilSynced = (store: Store | undefined): Promise<void> | undefined =>
    (store && untilFirstSync(node, store))?.then(async () => {
      await untilData(node, text);
      // The first sync of a root may bring its data child.
      const { data } = resolveTeam(node, text);
      if (!equalBytes(data.row.id, store.id)) await untilSynced(data.store);
    });
  const ready = readyData(node, text);
  if (ready !== undefined) return untilSynced(ready);
  return untilData(node, text)?.then(() => untilSynced(resolveTeam(node, text).data.store));
}

/** Undefined if a call need not wait. Otherwise the caller looks the store up again, because the sync may switch it. */
export function untilFirstSync(node: NodeCore, store: Store): Promise<void> | undefined {
  return node.firstSync(store)?.then(() => node.whenAllSwitched());
}

/** Whether a call has met a damaged state, and can run again on the new one. A command may have written already. */
export function isRepaired({ details }: LatticeError, kind: StoreMethod["kind"]): boolean {
  return kind === "query" && "remedy" in details;
}

export async function* subscribe(
  node: NodeCore,
  request: daemon.CallRequest,
  signal: AbortSignal,
): AsyncIterable<Pick<daemon.CallReply, "message" | "resume">> {
  const { store } = request;
  for (let position = request.resume; ;) {
    await untilData(node, store);
    const opened = openData(node, store);
    let hasBegun = false;
    try {
      for await (const reply of eventsOf(node, opened, { ...request, resume: position }, signal)) {
        hasBegun = true;
        if (reply.resume.length > 0) position = reply.resume;
        yield reply;
      }
    } catch (error) {
      if (hasDataMoved(error)) {
        position = new Uint8Array(0);
        const gap = gapOf(methodOf(opened, request.method).info);
        if (gap !== undefined) yield { message: gap, resume: position };
        continue;
      }
      // A stream that waits for changes ends when its store closes, but one that is still reading fails.
      const isCutOff = !opened.isOpen && LatticeError.from(error).code === "closed";
      const canResume = !hasBegun || position.length > 0;
      if (isCutOff && canResume && (await node.reopened(opened)) !== undefined) continue;
      throw error;
    }
    // If a rebuild has closed the store, the stream continues on the new one, as after a lost connection.
    if (opened.isOpen || position.length === 0 || signal.aborted) return;
    await untilData(node, store);
    if (resolveTeam(node, store).data.store?.isOpen !== true) return;
  }
}

/** Ends or fails when this `Store` closes. Also fails when a root gets a data child; see `hasDataMoved`. */
export async function* eventsOf(
  node: NodeCore,
  store: Store,
  { method: name, message, resume, stale }: daemon.CallRequest,
  signal: AbortSignal,
): AsyncIterable<Pick<daemon.CallReply, "message" | "resume">> {
  const { info } = methodOf(store, name);
  const request = decodeStoreRequest(info.I, message, name);
  if (resume.length > 0) setPosition(info.I, request, resume);
  const read = (until: AbortSignal): AsyncIterable<object> =>
    stateOf(store).subscribe(info.localName, request, { signal: until, stale });
  const run = (until: AbortSignal): AsyncIterable<object> =>
    store.parent === undefined ? whileDataStays(node, store, { signal: until, run: read }) : read(until);
  const events = isFollowingFeed(info, request) ? whileMember(node, store, { signal, run }) : run(signal);
  for await (const event of events)
    yield { message: info.O.toBinary(event), resume: positionOf(info.O, event) };
}

export function methodOf(store: Store, name: string): StoreMethod {
  const method = [...store.type.methods.values()].find(
    ({ info }) => info.name === name || info.localName === name,
  );
  if (method !== undefined) return method;
  const known = [...store.type.methods.values()].map(({ info }) => info.name).join(", ");
  throw new LatticeError("unimplemented", `a ${store.type.type} has no method ${name}; it has ${known}`);
}
