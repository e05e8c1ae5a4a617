/**
 * Encodes the log requests for stores: to create one, or to append an op.
 *
 * An op names its position, and the op before it unless that was already applied. If another op has taken either
 * position, the op is not applied, and its command runs again.
 */
import { LatticeError, u64be, utf8, type Hlc, type IntentionId, type PubKey } from "@lattice/model";
import { PackReader, PackWriter } from "@lattice/raft";

export interface CreateStore {
  readonly kind: "create";
  readonly name: string;
  readonly type: string;
  /** 16 random bytes. */
  readonly id: Uint8Array;
  readonly schema: number;
  /** Recorded only from cluster version 2 on. Before that, it is 1. */
  readonly layout: number;
}

export interface StoreOp {
  readonly kind: "op";
  /** The name of the store. */
  readonly store: string;
  /** The position of the op in its store, from 1 on. */
  readonly seq: number;
  /** The op that must have the position before it. */
  readonly after?: IntentionId | undefined;
  readonly author: PubKey;
  readonly timestamp: Hlc;
  readonly schema: number;
  readonly payload: Uint8Array;
}

export type StoreRequest = CreateStore | StoreOp;

const CREATE = 1;
const OP = 2;

export function encodeStoreRequest(request: StoreRequest): Uint8Array {
  const writer = new PackWriter();
  if (request.kind === "create") {
    writer.uint(CREATE);
    writer.bin(utf8(request.name));
    writer.bin(utf8(request.type));
    writer.bin(request.id);
    writer.uint(request.schema);
    writer.uint(request.layout);
  } else {
    writer.uint(OP);
    writer.bin(utf8(request.store));
    writer.uint(request.seq);
    writer.bin(request.author);
    writer.bin(u64be(request.timestamp));
    writer.uint(request.schema);
    writer.bin(request.payload);
    if (request.after !== undefined) writer.bin(request.after);
  }
  return writer.written;
}

/** Throws `corrupt`. */
export function decodeStoreRequest(bytes: Uint8Array): StoreRequest {
  const reader = new PackReader(bytes);
  switch (reader.uint()) {
    case CREATE:
      return {
        kind: "create",
        name: text(reader),
        type: text(reader),
        id: reader.bin(),
        schema: reader.uint(),
        layout: reader.isAtEnd ? 1 : reader.uint(),
      };
    case OP:
      return {
        kind: "op",
        store: text(reader),
        seq: reader.uint(),
        author: reader.bin() as PubKey,
        timestamp: Buffer.from(reader.bin()).readBigUInt64BE() as Hlc,
        schema: reader.uint(),
        payload: reader.bin(),
        after: reader.isAtEnd ? undefined : (reader.bin() as IntentionId),
      };
    default:
      throw new LatticeError("corrupt", "an invalid request of a store");
  }
}

function text(reader: PackReader): string {
  return Buffer.from(reader.bin()).toString("utf8");
}

export type StoreOutcome =
  | { readonly kind: "created" }
  | { readonly kind: "applied" }
  /** Another op took the position, or the one before it. The store has `seq` ops. */
  | { readonly kind: "overtaken"; readonly seq: number }
  | { readonly kind: "no-such-store" };
