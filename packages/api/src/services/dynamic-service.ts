/** Implements `DynamicStoreService`, which calls the methods of any store type by reflection. */
import { LatticeError } from "@lattice/model";
import { ownRole, type Store } from "@lattice/kernel";
import type { Node } from "@lattice/node";
import { daemon, DynamicStoreServiceClient } from "@lattice/proto";
import { mayCall, neededRole, type StoreMethod } from "@lattice/store";
import { decodeStoreRequest } from "../decoding.ts";
import { SUMMARY_OPTION } from "../descriptors/custom-options.ts";
import { positionOf, setPosition } from "../position.ts";
import { describeService } from "../descriptors/describe-service.ts";
import { implementService, type ServiceHandlers } from "../handlers.ts";

const { Method_Kind: Kind } = daemon;

const KINDS = { command: Kind.COMMAND, query: Kind.QUERY, stream: Kind.STREAM } as const;

export function dynamicStoreService(node: Node): ServiceHandlers<DynamicStoreServiceClient> {
  return implementService(DynamicStoreServiceClient, {
    describe: async ({ store }) => {
      const opened = node.open(store);
      const { type } = opened;
      return {
        descriptors: describeService(type.service),
        service: type.service.typeName,
        methods: [...type.methods.values()].map((method) => ({
          name: method.info.name,
          kind: KINDS[method.kind],
          summary: String(method.info.options[SUMMARY_OPTION] ?? ""),
          role: neededRole(method),
          denied: !mayCall(ownRole(opened.replica), method),
        })),
        explains: type.explain !== undefined,
      };
    },
    call: (request, { signal }) => call(node, request, signal),
    subscribe: (request, { signal }) => subscribe(node, request, signal),
  });
}

async function call(
  node: Node,
  request: daemon.CallRequest,
  signal: AbortSignal,
): Promise<Partial<daemon.CallReply>> {
  const { store, method: name, message, stale } = request;
  const opened = node.open(store);
  const { info, kind } = methodOf(opened, name);
  await node.noticeClock();
  let reply: object;
  try {
    reply = await opened.call(info.localName, decodeStoreRequest(info.I, message, name), { signal, stale });
  } catch (error) {
    const switched = isRepaired(LatticeError.from(error), kind) && node.whenSwitched(store);
    if (!switched) throw error;
    await switched;
    return await call(node, request, signal);
  }
  // Otherwise, the reply could include a warning that no longer applies a moment later.
  if (kind === "command") await node.settleTimes(opened).catch(() => undefined);
  return { message: info.O.toBinary(reply), warnings: opened.isOpen ? node.storeWarnings(opened) : [] };
}

/** Whether a call has met a damaged state, and can run again on the new one. A command may have written already. */
export function isRepaired({ details }: LatticeError, kind: StoreMethod["kind"]): boolean {
  return kind === "query" && "remedy" in details;
}

async function* subscribe(
  node: Node,
  { store, method: name, message, resume, stale }: daemon.CallRequest,
  signal: AbortSignal,
) {
  for (let position = resume; ;) {
    await node.whenSwitched(store);
    const opened = node.open(store);
    const { info } = methodOf(opened, name);
    const request = decodeStoreRequest(info.I, message, name);
    if (position.length > 0) setPosition(info.I, request, position);
    for await (const event of opened.subscribe(info.localName, request, { signal, stale })) {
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
