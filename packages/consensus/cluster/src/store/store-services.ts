/**
 * The store services of a member. They are those of a mesh node, so that the same client works with both, and
 * the own service of each type, which uses the first store of that type. A cluster has no peers, invites or
 * forks, so methods for these are unimplemented.
 */
import { decodeStoreRequest } from "@lattice/rpc/decoding";
import { describeService, SUMMARY_OPTION } from "@lattice/rpc/describing";
import type { CallContext } from "@lattice/grpc-front";
import { LatticeError, readSeqBe, u64be, type Wording } from "@lattice/model";
import { daemon, DynamicStoreServiceClient, NodeServiceClient, StoreServiceClient } from "@lattice/proto";
import { serviceInfoOf, type StoreMethod } from "@lattice/store";
import type { ServiceInfo } from "@protobuf-ts/runtime-rpc";
import type { ServiceMethods } from "../services/member-port.ts";
import {
  encodedMethods,
  latticeMethods,
  type EncodedHandler,
  type LatticeHandlers,
} from "./lattice-methods.ts";
import type { SequencedOp } from "./compose-op.ts";
import type { StoreHost } from "./store-host.ts";
import type { StoreInstance } from "./store-instance.ts";
import type { StoreRow } from "./store-rows.ts";

export interface MemberFacts {
  readonly name: string;
  readonly dataDirectory: string;
  readonly startedMs: number;
  /** The URLs at which clients reach the member. */
  readonly addresses: () => readonly string[];
  readonly peerCount: () => number;
}

const NONE = new Uint8Array(0);
const PAGE_COUNT = 100;
const PAGE_COUNT_MAX = 1_000;
const { Method_Kind: Kind } = daemon;
const KINDS = { command: Kind.COMMAND, query: Kind.QUERY, stream: Kind.STREAM } as const;

/** The services to announce by reflection. */
export function storeServiceInfos(host: StoreHost): ServiceInfo[] {
  const generic = [NodeServiceClient, StoreServiceClient, DynamicStoreServiceClient] as const;
  return [
    ...generic.map((each) => serviceInfoOf<unknown>(each)),
    ...host.types.map(({ service }) => service),
  ];
}

export function* storeServices(host: StoreHost, facts: MemberFacts, wording: Wording = {}): ServiceMethods {
  yield* latticeMethods(serviceInfoOf(NodeServiceClient), nodeHandlers(host, facts), wording);
  yield* latticeMethods(serviceInfoOf(StoreServiceClient), storeHandlers(host), wording);
  yield* latticeMethods(serviceInfoOf(DynamicStoreServiceClient), dynamicHandlers(host), wording);
  for (const { type, service, methods } of host.types)
    yield* encodedMethods(service, wording, ({ localName }) =>
      ownHandler(host, type, methods.get(localName)!),
    );
}

function nodeHandlers(host: StoreHost, facts: MemberFacts): LatticeHandlers {
  return {
    getStatus: async () => ({
      publicKey: host.author,
      name: facts.name,
      dataDirectory: facts.dataDirectory,
      version: "",
      storeCount: host.rows().length,
      addresses: [...facts.addresses()],
      peerCount: facts.peerCount(),
      pid: process.pid,
      startedMs: BigInt(facts.startedMs),
      warnings: host
        .rows()
        .map((row) => host.problemOf(row))
        .filter((problem) => problem !== ""),
    }),
    listTypes: async () => ({ types: host.types.map(({ type, schema }) => ({ type, schema })) }),
  };
}

function storeHandlers(host: StoreHost): LatticeHandlers {
  const opened = async (call: CallContext, text: string): Promise<StoreInstance> => {
    const instance = await openStore(host, text);
    await host.admit(call, instance.state.name, "read");
    return instance;
  };
  return {
    create: async ({ name, type, parent }: daemon.CreateStoreRequest, call) => {
      if (parent !== "")
        throw new LatticeError("invalid-argument", "stores of a cluster cannot have a parent");
      await host.admit(call, name, "write");
      return toStore(host, await host.create(name, type));
    },
    list: async () => ({ stores: host.rows().map((row) => toStore(host, row)) }),
    resolve: async ({ store }: daemon.StoreRequest) => {
      await host.createIfWanted(store);
      return toStore(host, host.resolve(store));
    },
    status: async ({ store }: daemon.StoreRequest, call) => statusOf(host, await opened(call, store)),
    callAt: refusePast,
    restore: refusePast,
    digest: async ({ store }: daemon.StoreRequest, call) => digestOf(await opened(call, store)),
    history: async (request: daemon.PageRequest, call) =>
      pageOf(await opened(call, request.store), request, true),
    log: async (request: daemon.PageRequest, call) =>
      pageOf(await opened(call, request.store), request, false),
  };
}

function refusePast(): Promise<never> {
  const text =
    "a cluster cannot read or restore a store at an earlier time: restore a snapshot into another cluster, and read it there";
  return Promise.reject(new LatticeError("failed-precondition", text));
}

function dynamicHandlers(host: StoreHost): LatticeHandlers {
  return {
    describe: async ({ store }: daemon.StoreRequest) => {
      const { type } = (await openStore(host, store)).state;
      const methods = Array.from(type.methods.values(), ({ kind, info }) => {
        const summary = (info.options[SUMMARY_OPTION] as string | undefined) ?? "";
        return { name: info.name, kind: KINDS[kind], summary };
      });
      return { descriptors: describeService(type.service), service: type.service.typeName, methods };
    },
    call: async ({ store, method: name, message }: daemon.CallRequest, call) => {
      const instance = await openStore(host, store);
      const method = instance.method(name);
      await admitTo(host, call, { instance, method });
      const { I, O } = method.info;
      return {
        message: O.toBinary(O.create(await instance.call(name, decodeStoreRequest(I, message, name)))),
      };
    },
    subscribe: (request: daemon.CallRequest, call) => subscribe(host, request, call),
  };
}

async function* subscribe(
  host: StoreHost,
  { store, method: name, message }: daemon.CallRequest,
  call: CallContext,
): AsyncGenerator<object> {
  const instance = await openStore(host, store);
  const method = instance.method(name);
  await admitTo(host, call, { instance, method });
  const { I, O } = method.info;
  for await (const event of instance.subscribe(name, decodeStoreRequest(I, message, name), call.signal)) {
    yield { message: O.toBinary(O.create(event)) };
  }
}

/** The request may have many elements, so it is decoded only after the caller is admitted. */
function ownHandler(host: StoreHost, type: string, method: StoreMethod): EncodedHandler {
  const { I, name, localName } = method.info;
  const admit = async (call: CallContext): Promise<StoreInstance> => {
    const instance = await host.openOfType(type);
    await admitTo(host, call, { instance, method });
    return instance;
  };
  if (method.kind !== "stream")
    return async (bytes, call) => (await admit(call)).call(localName, decodeStoreRequest(I, bytes, name));
  return async function* (bytes, call) {
    yield* (await admit(call)).subscribe(localName, decodeStoreRequest(I, bytes, name), call.signal);
  };
}

async function openStore(host: StoreHost, text: string): Promise<StoreInstance> {
  await host.createIfWanted(text);
  return host.open(text);
}

function admitTo(
  host: StoreHost,
  call: CallContext,
  { instance, method }: { instance: StoreInstance; method: StoreMethod },
): Promise<void> {
  return host.admit(call, instance.state.name, method.kind === "command" ? "write" : "read");
}

function toStore(host: StoreHost, row: StoreRow): daemon.Store {
  const { id, name, type } = row;
  return {
    id,
    name,
    type,
    parentId: NONE,
    genesisHash: NONE,
    problem: host.problemOf(row),
    status: "",
    statusText: "",
    warnings: [],
  };
}

function statusOf(host: StoreHost, { state }: StoreInstance): object {
  const { row } = state;
  return {
    store: toStore(host, row),
    schema: row.schema,
    intentionCount: BigInt(row.seq),
    projectedCount: BigInt(row.seq),
    authorCount: row.seq === 0 ? 0 : 1,
    headCount: 1,
    memberCount: 1,
    role: "writer",
    stateDigest: state.digest().digest,
  };
}

function digestOf({ state }: StoreInstance): object {
  const { digest, tables } = state.digest();
  return {
    digest,
    tables: tables.map(({ table, rowCount, sum }) => ({ table, rowCount, sum })),
    intentionCount: BigInt(state.row.seq),
  };
}

/** A page of the ops that are kept. The cursor is the position at which the next page starts. */
function pageOf({ state }: StoreInstance, { limit, cursor }: daemon.PageRequest, reverse: boolean): object {
  const count = limit === 0 ? PAGE_COUNT : Math.min(limit, PAGE_COUNT_MAX);
  const from = cursor.length === 8 ? readSeqBe(cursor) : undefined;
  const ops: SequencedOp[] = [];
  let next: Uint8Array = NONE;
  for (const op of state.sequencedOps({ reverse, ...(from !== undefined && { from }) })) {
    if (ops.length === count) {
      next = u64be(op.seq);
      break;
    }
    ops.push(op);
  }
  return { intentions: ops.map(intentionOf), next };
}

function intentionOf(op: SequencedOp): object {
  return {
    id: op.id,
    author: op.author,
    seq: BigInt(op.seq),
    timestamp: op.timestamp,
    kind: "app",
    witnessSeq: BigInt(op.seq),
    bodyBytes: op.payload.length,
    payload: op.payload,
  };
}
