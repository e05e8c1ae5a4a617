/**
 * Lock claims, on which both locks and elections are built. The oldest claim under a name is granted. The keys are those
 * of etcd's clients, so that both wait for each other.
 *
 * A claim is the key NAME/LEASE, with the lease in hex, attached to that lease. The keys under NAME/ form a
 * queue in order of creation. Each waits until the one before it is deleted, by its owner or with its lease.
 */
import { etcdserverpb, mvccpb } from "@lattice/etcd-proto";
import { concatBytes, prefixEnd, utf8 } from "@lattice/model";
import { LEASE_TTL_DEFAULT, WITHDRAWAL_MS } from "./limits.ts";
import type { LocalClient } from "./local-client.ts";

type Header = etcdserverpb.ResponseHeader;
const { RangeRequest, PutRequest, DeleteRangeRequest } = etcdserverpb;
const { RangeRequest_SortOrder: Order, RangeRequest_SortTarget: Target } = etcdserverpb;
const { Compare_CompareResult: Result, Compare_CompareTarget: CompareTarget } = etcdserverpb;

export interface Claim {
  readonly key: Uint8Array;
  /**
   * The revision at which the claim was created. It distinguishes the claim from others of the same lease.
   */
  readonly revision: bigint;
  readonly lease: bigint;
}

export interface Claimed {
  readonly claim: Claim;
  readonly header: Header;
  /** The current value, which may come from an earlier claim of the same lease. */
  readonly value: Uint8Array;
  readonly isGranted: boolean;
}

export interface ClaimRequest {
  readonly name: Uint8Array;
  /** 0 creates a new lease. */
  readonly lease: bigint;
  readonly value: Uint8Array;
}

/** Joins the queue, or finds the existing claim of the lease. Fails if the lease does not exist. */
export async function makeClaim(client: LocalClient, request: ClaimRequest): Promise<Claimed> {
  const { name, value } = request;
  const lease = request.lease === 0n ? await client.grantLease(LEASE_TTL_DEFAULT) : request.lease;
  const key = concatBytes(queueOf(name), utf8(lease.toString(16)));
  const { succeeded, responses, header } = await client.txn({
    compare: [createdAt({ key, revision: 0n })],
    success: [putOp({ key, value, lease }), rangeOp(firstOf(name))],
    failure: [rangeOp({ key }), rangeOp(firstOf(name))],
  });
  const existing = succeeded ? undefined : keyOf(responses[0])!;
  const revision = existing?.createRevision ?? header!.revision;
  const first = keyOf(responses[1]);
  return {
    claim: { key, revision, lease },
    header: header!,
    value: existing?.value ?? value,
    isGranted: first === undefined || first.createRevision === revision,
  };
}

/**
 * Resolves with the current header when the claim is the oldest, or with undefined if the claim is gone. If
 * the call ends first, the claim is withdrawn.
 */
export async function awaitGrant(
  client: LocalClient,
  name: Uint8Array,
  claim: Claim,
): Promise<Header | undefined> {
  using scope = new WaitScope(client.signal);
  const waiting = client.until(scope.signal);
  try {
    const isGone = awaitDeletion(waiting, claim.key, claim.revision).then(() => true);
    const isFirst = awaitPredecessors(waiting, name, claim.revision).then(() => false);
    if (await Promise.race([isGone, isFirst])) return undefined;
    const { kvs, header } = await client.range({ key: claim.key });
    return kvs[0]?.createRevision === claim.revision ? header! : undefined;
  } catch (error) {
    await withdraw(client, claim);
    throw error;
  }
}

/** Deletes a claim. Succeeds even if it is already gone. */
export async function takeBack(client: LocalClient, claim: Claim): Promise<Header> {
  const deletion = DeleteRangeRequest.create({ key: claim.key });
  const { header } = await client.txn({
    compare: [createdAt(claim)],
    success: [{ request: { oneofKind: "requestDeleteRange", requestDeleteRange: deletion } }],
    failure: [],
  });
  return header!;
}

/** Resolves with undefined if the claim is gone. */
export async function changeValue(
  client: LocalClient,
  claim: Claim,
  value: Uint8Array,
): Promise<Header | undefined> {
  const { key, lease } = claim;
  const { succeeded, header } = await client.txn({
    compare: [createdAt(claim)],
    success: [putOp({ key, value, lease })],
    failure: [],
  });
  return succeeded ? header : undefined;
}

/** Returns the oldest claim. */
export async function grantedClaim(
  client: LocalClient,
  name: Uint8Array,
): Promise<{ readonly header: Header; readonly kv: mvccpb.KeyValue | undefined }> {
  const { header, kvs } = await client.range(firstOf(name));
  return { header: header!, kv: kvs[0] };
}

/** The range of all claims under a name. */
export function queueRange(name: Uint8Array): { readonly key: Uint8Array; readonly rangeEnd: Uint8Array } {
  const key = queueOf(name);
  return { key, rangeEnd: prefixEnd(key)! };
}

async function awaitPredecessors(client: LocalClient, name: Uint8Array, revision: bigint): Promise<void> {
  for (;;) {
    const { header, kvs } = await client.range({
      ...queueRange(name),
      sortTarget: Target.CREATE,
      sortOrder: Order.DESCEND,
      maxCreateRevision: revision - 1n,
      limit: 1n,
    });
    if (kvs[0] === undefined) return;
    await awaitDeletion(client, kvs[0].key, header!.revision);
  }
}

/** The key must exist at `revision`. */
async function awaitDeletion(client: LocalClient, key: Uint8Array, revision: bigint): Promise<void> {
  let from = revision + 1n;
  for (;;) {
    for await (const { events } of client.watch({ key, startRevision: from })) {
      if (events.some(({ type }) => type === mvccpb.Event_EventType.DELETE)) return;
    }
    // The server ended the watch. Either the history was compacted, or the caller lost its permission, in
    // which case this read fails.
    const { header, kvs } = await client.range({ key });
    if (kvs[0] === undefined || kvs[0].createRevision > revision) return;
    from = header!.revision + 1n;
  }
}

/** Deletes the claim of a caller that is gone, so that others need not wait for its lease to expire. */
async function withdraw(client: LocalClient, claim: Claim): Promise<void> {
  // If this fails, the claim ends with its lease.
  await takeBack(client.until(AbortSignal.timeout(WITHDRAWAL_MS)), claim).catch(() => undefined);
}

/** An abort signal that ends with this scope or with the outer signal. */
class WaitScope implements Disposable {
  readonly #end = new AbortController();
  readonly signal: AbortSignal;

  constructor(around: AbortSignal) {
    this.signal = AbortSignal.any([around, this.#end.signal]);
  }

  [Symbol.dispose](): void {
    this.#end.abort();
  }
}

function queueOf(name: Uint8Array): Uint8Array {
  return concatBytes(name, utf8("/"));
}

function firstOf(name: Uint8Array): Partial<etcdserverpb.RangeRequest> {
  return { ...queueRange(name), sortTarget: Target.CREATE, sortOrder: Order.ASCEND, limit: 1n };
}

function createdAt({ key, revision }: Pick<Claim, "key" | "revision">): etcdserverpb.Compare {
  return {
    key,
    rangeEnd: new Uint8Array(0),
    result: Result.EQUAL,
    target: CompareTarget.CREATE,
    targetUnion: { oneofKind: "createRevision", createRevision: revision },
  };
}

function putOp(put: Partial<etcdserverpb.PutRequest>): etcdserverpb.RequestOp {
  return { request: { oneofKind: "requestPut", requestPut: PutRequest.create(put) } };
}

function rangeOp(range: Partial<etcdserverpb.RangeRequest>): etcdserverpb.RequestOp {
  return { request: { oneofKind: "requestRange", requestRange: RangeRequest.create(range) } };
}

function keyOf(op: etcdserverpb.ResponseOp | undefined): mvccpb.KeyValue | undefined {
  return op?.response.oneofKind === "responseRange" ? op.response.responseRange.kvs[0] : undefined;
}
