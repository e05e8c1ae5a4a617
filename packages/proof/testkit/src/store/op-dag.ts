/** Generates random causal DAGs of operations, by honest and malicious authors. */
import { concatBytes, hlcFromMs, idHash, utf8, type IntentionId } from "@lattice/model";
import type { StoreType } from "@lattice/store";
import { BinaryWriter, WireType } from "@protobuf-ts/runtime";
import * as fc from "fast-check";
import { causalDag, type DagNode } from "../dag/causal-dag.ts";
import { authorNamed } from "../fakes/named-keys.ts";
import { anyMessage, type Known } from "../message/any-message.ts";
import { composeOp, withSchema, type MemoryOp } from "./memory-op.ts";
import { MemoryReplica } from "./memory-replica.ts";
import { versionOfOp } from "./op-versions.ts";
import type { StoreUnderTest, Writing } from "./store-under-test.ts";

export interface Place<Client> {
  /** Returns a replica of the author with everything that the author has seen. */
  replica(): MemoryReplica<Client>;
  readonly world: readonly MemoryOp[];
}

export type PayloadDraft<Client> = (place: Place<Client>) => Uint8Array;

export type OpNode<Client> = DagNode<PayloadDraft<Client>>;

export interface OpDagOptions {
  readonly hostileOfTen?: number;
  readonly countMin?: number;
  readonly countMax?: number;
}

const HOSTILE_OF_TEN = 2;

export function opDag<Client>(
  under: StoreUnderTest<Client>,
  options: OpDagOptions = {},
): fc.Arbitrary<readonly OpNode<Client>[]> {
  const { hostileOfTen = HOSTILE_OF_TEN, ...size } = options;
  const honest = honestPayload(under);
  const values = fc.oneof(
    { weight: 10 - hostileOfTen, arbitrary: honest },
    { weight: hostileOfTen, arbitrary: hostilePayload(under.type, honest) },
  );
  return causalDag({ ...size, values });
}

/**
 * Returns the operations of a DAG, at the indices of its nodes. An author that has seen all of `covered` writes on a replica that
 * has pruned them.
 */
export function writeOps<Client>(
  type: StoreType<Client>,
  nodes: readonly OpNode<Client>[],
  covered: readonly OpNode<Client>[] = [],
): readonly MemoryOp[] {
  const ops: MemoryOp[] = [];
  for (const node of nodes) {
    const replica = (): MemoryReplica<Client> => {
      const hasWindow = covered.length > 0 && covered.every(({ index }) => node.past.has(index));
      const made = new MemoryReplica(type, { author: node.author, hasWindow });
      if (hasWindow) {
        for (const { index } of covered) made.apply(ops[index]!);
        made.prune();
      }
      for (const index of [...node.past].sort((a, b) => a - b)) made.apply(ops[index]!);
      return made;
    };
    const parents = node.parents.map((index) => ops[index]!.op.id);
    const composed = composeOp(type, {
      author: authorNamed(node.author),
      seq: node.seq,
      timestamp: hlcFromMs(node.timeMs),
      parents,
      bytes: node.value({ replica, world: ops }),
    });
    ops.push(withSchema(composed, versionOfOp(type, node, composed.op.payload)));
  }
  return ops;
}

/** Returns the message that an author writes in this situation. */
export function written<Client>(writing: Writing<Client>, place: Place<Client>): object {
  if (typeof writing !== "function") return writing;
  return writing(
    place.replica(),
    place.world.map(({ op }) => op.id),
  ) as object;
}

/** Returns the values that random messages may refer to: ids, hashes, and the contents of payloads. */
export function knownFrom(ops: readonly MemoryOp[]): Known {
  return ops.flatMap(({ op }): Uint8Array[] => {
    const id: IntentionId = op.id;
    return [id, idHash(id), ...bytesIn(op.payload)];
  });
}

function honestPayload<Client>({ type, ops }: StoreUnderTest<Client>): fc.Arbitrary<PayloadDraft<Client>> {
  return ops.map((writing) => (place) => type.payload.toBinary(type.payload.create(written(writing, place))));
}

/** A field that no type defines, as a later version might write it. */
const UNKNOWN_FIELD = new BinaryWriter().tag(1999, WireType.Varint).uint32(7).finish();
const GARBAGE_BYTES_MAX = 40;

/**
 * Generates messages with unusual values and unknown ids, honest payloads that are truncated, changed,
 * duplicated or have an additional field, and random bytes.
 */
function hostilePayload<Client>(
  { payload }: StoreType<Client>,
  honest: fc.Arbitrary<PayloadDraft<Client>>,
): fc.Arbitrary<PayloadDraft<Client>> {
  const odd = anyMessage(payload).map((draft): PayloadDraft<Client> => {
    return ({ world }) => payload.toBinary(payload.create(draft(knownFrom(world))));
  });
  const garbage = fc.uint8Array({ maxLength: GARBAGE_BYTES_MAX }).map((bytes) => () => bytes);
  const changed = fc.tuple(honest, fc.constantFrom("cut", "flip", "double", "unknown"), fc.nat()).map(
    ([draft, how, at]): PayloadDraft<Client> =>
      (place) =>
        change(draft(place), how, at),
  );
  return fc.oneof(
    { weight: 4, arbitrary: odd },
    { weight: 3, arbitrary: changed },
    { weight: 1, arbitrary: garbage },
  );
}

function change(bytes: Uint8Array, how: "cut" | "flip" | "double" | "unknown", at: number): Uint8Array {
  switch (how) {
    case "cut":
      return bytes.subarray(0, at % (bytes.length + 1));
    case "flip": {
      const flipped = bytes.slice();
      if (bytes.length > 0) flipped[at % bytes.length]! ^= 1 << (at % 8);
      return flipped;
    }
    case "double":
      return concatBytes(bytes, bytes);
    case "unknown":
      return concatBytes(bytes, UNKNOWN_FIELD);
  }
}

/** The bytes and texts in a message, in its order, so that random messages can refer to them. */
function bytesIn(value: unknown): readonly Uint8Array[] {
  if (value instanceof Uint8Array) return [value];
  if (typeof value === "string") return [utf8(value)];
  if (typeof value !== "object" || value === null) return [];
  return Object.values(value).flatMap(bytesIn);
}
