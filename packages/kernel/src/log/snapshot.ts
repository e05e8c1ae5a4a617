/**
 * The snapshot that a pruned log begins at (pruning.md §3). Core.
 *
 * It is kept in the log's own file, so that one rename replaces both. The checkpoint names the hash of the manifest, and the
 * manifest those of the other parts. So each part can be checked alone, as it arrives and whenever it is read.
 *
 *   snapshot:  index u64 → part; 0 is the manifest
 *   meta:      "checkpoint" → name ‖ hash of the manifest
 */
import {
  bytesKey,
  concatBytes,
  equalBytes,
  HASH_BYTES,
  PUBKEY_BYTES,
  sha256,
  u64be,
  utf8,
  type Hash,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import { checkpoint } from "@lattice/proto";
import type { Row, Storage } from "@lattice/storage";
import type { IMessageType } from "@protobuf-ts/runtime";
import { isSecretPart, SPANS_PART, SYSTEM_OPS_TABLE } from "../base/tables.ts";
import { Coverage, decodeSpan, SPAN_BYTES, type Span } from "./coverage.ts";
import { expandPart } from "./expand-part.ts";
import { corrupt } from "./records.ts";

const KEY = utf8("checkpoint");

/** Identifies a checkpoint and its snapshot. */
export interface CheckpointRef {
  readonly name: Hash;
  /** The hash of the manifest. */
  readonly snapshot: Hash;
}

/** Undefined if the part fails under its key. */
export type OpenPart = (sealed: Uint8Array) => Uint8Array | undefined;

type Tables = Pick<Storage, "table">;

/** Every method throws `corrupt` if a part is damaged or invalid. */
export class Snapshot {
  readonly #storage: Tables;
  #systemOps: ReadonlySet<string> | undefined;
  readonly ref: CheckpointRef;
  readonly manifest: checkpoint.Manifest;
  readonly coverage: Coverage;

  constructor(storage: Tables, ref: CheckpointRef) {
    this.#storage = storage;
    this.ref = ref;
    this.manifest = this.#decode(checkpoint.Manifest, 0);
    this.coverage = new Coverage([...this.rowsOf(SPANS_PART)].flatMap(spansIn));
  }

  /** The manifest counts too. */
  get partCount(): number {
    return this.manifest.parts.length + 1;
  }

  get bytes(): number {
    return this.manifest.parts.reduce((sum, { size }) => sum + size, 0);
  }

  part(index: number): Uint8Array {
    const hash = index === 0 ? this.ref.snapshot : this.manifest.parts[index - 1]!.hash;
    const part = this.#storage.table("snapshot").get(u64be(index));
    if (part !== undefined && equalBytes(sha256(part), hash)) return part;
    throw corrupt("snapshot", u64be(index), "the part does not have its hash");
  }

  /** `open` is needed for the secret parts of an encrypted store. */
  rowsAt(index: number, open?: OpenPart): Row[] {
    const { keys, values } = this.#decode(checkpoint.SnapshotRows, index, open);
    if (keys.length !== values.length) throw corrupt("snapshot", u64be(index), "a key has no value");
    return keys.map((key, at) => [key, values[at]!]);
  }

  *rowsOf(table: string, open?: OpenPart): Iterable<Row> {
    for (const [at, entry] of this.manifest.parts.entries())
      if (entry.table === table) yield* this.rowsAt(at + 1, open);
  }

  hasSystemOp(id: IntentionId): boolean {
    this.#systemOps ??= new Set(Array.from(this.rowsOf(SYSTEM_OPS_TABLE), ([key]) => bytesKey(key)));
    return this.#systemOps.has(bytesKey(id));
  }

  /** Checks a part and decrypts it. */
  opened(index: number, open?: OpenPart): Uint8Array {
    return open === undefined ? this.part(index) : (open(this.part(index)) ?? malformed(index));
  }

  /** Returns the encoded message in a result of `opened`. */
  expanded(index: number, opened: Uint8Array): Uint8Array {
    const isCompressed =
      index > 0 && this.manifest.isCompressed && isSecretPart(this.manifest.parts[index - 1]!.table);
    try {
      return isCompressed ? expandPart(opened) : opened;
    } catch {
      return malformed(index);
    }
  }

  #decode<T extends object>(type: IMessageType<T>, index: number, open?: OpenPart): T {
    const encoded = this.expanded(index, this.opened(index, open));
    try {
      return type.fromBinary(encoded);
    } catch {
      return malformed(index);
    }
  }
}

function malformed(index: number): never {
  throw corrupt("snapshot", u64be(index), "the part is malformed");
}

/** Undefined for a log that begins at its genesis. */
export function readCheckpointRef(storage: Tables): CheckpointRef | undefined {
  const row = storage.table("meta").get(KEY);
  if (row === undefined) return undefined;
  return { name: row.slice(0, HASH_BYTES) as Hash, snapshot: row.slice(HASH_BYTES) as Hash };
}

export function putCheckpointRef(storage: Storage, { name, snapshot }: CheckpointRef): void {
  storage.transaction((table) => table("meta").put(KEY, concatBytes(name, snapshot)));
}

function spansIn([author, row]: Row): Span[] {
  const spans: Span[] = [];
  for (let at = 0; at < row.length; at += SPAN_BYTES) {
    const span = decodeSpan(author as PubKey, row.subarray(at, at + SPAN_BYTES));
    if (span === undefined || author.length !== PUBKEY_BYTES)
      throw corrupt("snapshot", author, "a span is invalid");
    spans.push(span);
  }
  return spans;
}
