/**
 * All changes of all keys, in the order of their revisions. A row of the storage costs more than the change
 * in it, so changes share rows, called *blocks*. A change goes to the last block if there is room, regardless
 * of requests and transactions, so the blocks depend only on the changes.
 */
import { equalBytes, readSeqBe, writeU64be } from "@lattice/model";
import type { Range, Table, TableReader } from "@lattice/storage";
import {
  beginChange,
  CHANGE_EXTRA_BYTES,
  changesOf,
  endChange,
  findChange,
  readChange,
  withoutChanges,
  type Change,
} from "./format/history-block.ts";
import { KEY_VALUE_EXTRA_BYTES, writeKeyValue, type KeyValue } from "./format/key-value.ts";
import {
  BLOCK_BYTES,
  BLOCK_REVISIONS_MAX,
  BLOCK_WASTE_MAX,
  PACKED_BLOCK_BYTES_MAX,
  PAGE_BYTES,
  PAGE_HEADER_BYTES,
  REUSED_BLOCK_BYTES,
} from "./limits.ts";
import type { Location } from "./format/location.ts";

export interface BlockId {
  readonly main: number;
  readonly sub: number;
}

export interface Block {
  readonly id: BlockId;
  readonly bytes: Uint8Array;
}

const BLOCK_KEY_BYTES = 12;

/** All histories share the block of the last peek, because each write starts a new history. */
const peekBuffer = new Uint8Array(REUSED_BLOCK_BYTES);
const peekKey = new Uint8Array(BLOCK_KEY_BYTES);
let peekCount = 0;

interface PeekedBlock extends BlockId {
  readonly bytes: Uint8Array | undefined;
  /** The bytes are valid as long as this is the `peekCount`. */
  readonly count: number;
  /** The position of the change that was found last. The next one often follows it. */
  at: number;
}

export class History {
  readonly #table: TableReader;
  /** Keys that were written together are often read together. */
  #memo: Block | undefined;
  #peeked: PeekedBlock | undefined;

  constructor(table: TableReader) {
    this.#table = table;
  }

  /** Returns undefined if the change has been removed. */
  change(location: Location): Change | undefined {
    return changeIn(this.block(location.blockMain, location.blockSub), location);
  }

  /** The key-value of `change`, without new memory. It is valid until the next peek at any history. */
  peekKeyValue(location: Location): Uint8Array | undefined {
    const block = this.#peekBlock(location);
    if (block.bytes === undefined) return undefined;
    const at = findChange(block.bytes, location, block.at) ?? findChange(block.bytes, location);
    if (at === undefined) return undefined;
    block.at = at;
    return readChange(block.bytes, at, block.main).keyValue;
  }

  #peekBlock({ blockMain: main, blockSub: sub }: Location): PeekedBlock {
    const last = this.#peeked;
    if (last?.count === peekCount && last.main === main && last.sub === sub) return last;
    const count = ++peekCount;
    const bytes = this.#table.get(blockKey(main, sub, peekKey), peekBuffer);
    return (this.#peeked = { main, sub, count, bytes, at: 0 });
  }

  /** Starts with the block that may contain `from`. Do not continue it after a write. */
  *blocksFrom(from: BlockId, reuse?: Pick<Range, "into">): Generator<Block> {
    const [first] = this.#table.range({ lte: blockKey(from.main, from.sub), reverse: true, limit: 1 });
    const start = first?.[0];
    for (const [key, bytes] of this.#table.range({ ...(start && { gte: start }), ...reuse }))
      yield { id: readBlockKey(key), bytes };
  }

  protected block(main: number, sub: number): Uint8Array | undefined {
    if (this.#memo?.id.main === main && this.#memo.id.sub === sub) return this.#memo.bytes;
    const bytes = this.#table.get(blockKey(main, sub));
    if (bytes !== undefined) this.#memo = { id: { main, sub }, bytes };
    return bytes;
  }

  protected forgetMemo(): void {
    this.#memo = undefined;
  }
}

export interface NewChange extends Omit<Change, "keyValue"> {
  readonly keyValue: KeyValue;
}

/** The last block. Bytes before `length` never change, so views of them stay valid. */
interface Tail {
  readonly id: BlockId;
  bytes: Uint8Array;
  length: number;
}

/** Lets the next writer go on in the same buffer. */
export interface TailMemory {
  tail?: Tail;
}

export class HistoryWriter extends History {
  readonly #table: Table;
  readonly #memory: TailMemory;
  #tail: Tail | undefined;
  #tailId: BlockId;
  #isTailNew = false;
  /** See `KeySpaceWriter.packBlocks`. */
  isPacking = false;

  constructor(table: Table, tailId: BlockId, memory: TailMemory) {
    super(table);
    this.#memory = memory;
    this.#table = table;
    this.#tailId = tailId;
  }

  get tailId(): BlockId {
    return this.#tailId;
  }

  /** The returned `keyValue` is a view that stays valid. */
  append(change: NewChange): { readonly location: Location; readonly keyValue: Uint8Array } {
    const { key, value } = change.keyValue;
    const bytesMax = CHANGE_EXTRA_BYTES + KEY_VALUE_EXTRA_BYTES + key.length + value.length;
    const tail = this.#tailWithRoom(bytesMax, change);
    const at = tail.length;
    const start = beginChange(tail.bytes, at, change, tail.id.main);
    const end = writeKeyValue(tail.bytes, start, change.keyValue);
    endChange(tail.bytes, at, end);
    tail.length = end;
    this.#isTailNew = true;
    return {
      location: { main: change.main, sub: change.sub, blockMain: tail.id.main, blockSub: tail.id.sub },
      keyValue: tail.bytes.subarray(start, end),
    };
  }

  /** Writes the added changes. Call it at the end, and before reading by any other method than `change`. */
  settle(): void {
    const tail = this.#tail;
    if (tail !== undefined && this.#isTailNew) {
      this.#memory.tail = tail;
      this.#table.put(blockKey(tail.id.main, tail.id.sub), tail.bytes.subarray(0, tail.length));
    }
    this.#isTailNew = false;
    this.#tail = undefined;
    this.forgetMemo();
  }

  /** Ignores changes that are already gone. Call `settle` first. */
  remove(locations: Iterable<Location>): void {
    const obsoleteByBlock = new Map<string, Location[]>();
    for (const location of locations) {
      const name = `${location.blockMain} ${location.blockSub}`;
      const obsolete = obsoleteByBlock.get(name);
      if (obsolete === undefined) obsoleteByBlock.set(name, [location]);
      else obsolete.push(location);
    }
    for (const obsolete of obsoleteByBlock.values()) this.#removeFromBlock(obsolete);
    this.forgetMemo();
  }

  /** The last block may grow after it was peeked at. */
  override peekKeyValue(location: Location): Uint8Array | undefined {
    const isInTail = location.blockMain === this.#tailId.main && location.blockSub === this.#tailId.sub;
    return isInTail ? this.change(location)?.keyValue : super.peekKeyValue(location);
  }

  protected override block(main: number, sub: number): Uint8Array | undefined {
    const tail = this.#tail;
    if (tail?.id.main === main && tail.id.sub === sub) return tail.bytes.subarray(0, tail.length);
    return super.block(main, sub);
  }

  #removeFromBlock(locations: readonly Location[]): void {
    const { blockMain, blockSub } = locations[0]!;
    const key = blockKey(blockMain, blockSub);
    const block = this.#table.get(key);
    if (block === undefined) return;
    const found = locations.map((location) => findChange(block, location)).filter((at) => at !== undefined);
    const obsolete = [...new Set(found)].sort((a, b) => a - b);
    if (obsolete.length === 0) return;
    const rest = withoutChanges(block, obsolete);
    if (rest.length === 0) this.#table.delete(key);
    else this.#table.put(key, rest);
  }

  #tailWithRoom(bytesMax: number, next: BlockId): Tail {
    const tail = (this.#tail ??= this.#loadTail());
    // The size of the buffer does not count: it depends on when the block was loaded.
    if (tail && this.#hasRoom(tail.length, bytesMax) && next.main - tail.id.main <= BLOCK_REVISIONS_MAX) {
      if (tail.length + bytesMax > tail.bytes.length) tail.bytes = grown(tail, tail.length + bytesMax);
      return tail;
    }
    this.settle();
    this.#tailId = { main: next.main, sub: next.sub };
    this.#tail = { id: this.#tailId, bytes: new Uint8Array(Math.max(BLOCK_BYTES, bytesMax)), length: 0 };
    return this.#tail;
  }

  #hasRoom(length: number, bytes: number): boolean {
    if (length + bytes <= BLOCK_BYTES) return true;
    if (!this.isPacking || length + bytes > PACKED_BLOCK_BYTES_MAX) return false;
    const room = roomOfPages(length);
    return length + bytes <= room || room - length > room * BLOCK_WASTE_MAX;
  }

  #loadTail(): Tail | undefined {
    const id = this.#tailId;
    const stored = this.#table.get(blockKey(id.main, id.sub));
    if (stored === undefined) return undefined;
    // The stored block differs after a rollback or a sweep.
    const { tail } = this.#memory;
    const isSame = tail?.id.main === id.main && tail.id.sub === id.sub;
    if (isSame && equalBytes(stored, tail.bytes.subarray(0, tail.length))) return tail;
    const bytes = new Uint8Array(Math.max(BLOCK_BYTES, stored.length));
    bytes.set(stored);
    return { id, bytes, length: stored.length };
  }
}

/** The largest block that takes as many pages as one of this length. */
function roomOfPages(length: number): number {
  return Math.ceil((length + PAGE_HEADER_BYTES) / PAGE_BYTES) * PAGE_BYTES - PAGE_HEADER_BYTES;
}

/** Views of the old buffer stay valid. */
function grown({ bytes, length }: Tail, lengthMin: number): Uint8Array {
  const larger = new Uint8Array(roomOfPages(Math.min(2 * lengthMin, PACKED_BLOCK_BYTES_MAX)));
  larger.set(bytes.subarray(0, length));
  return larger;
}

export function* changesFrom(
  history: History,
  from: BlockId,
): Generator<Change & { readonly block: BlockId }> {
  for (const { id, bytes } of history.blocksFrom(from)) {
    for (const change of changesOf(bytes, id.main)) {
      if (change.main > from.main || (change.main === from.main && change.sub >= from.sub)) {
        yield { ...change, block: id };
      }
    }
  }
}

function changeIn(block: Uint8Array | undefined, location: Location): Change | undefined {
  const at = block && findChange(block, location);
  return at === undefined ? undefined : readChange(block!, at, location.blockMain);
}

function blockKey(main: number, sub: number, key = new Uint8Array(BLOCK_KEY_BYTES)): Uint8Array {
  writeU64be(key, main, 0);
  key[8] = sub >>> 24;
  key[9] = sub >>> 16;
  key[10] = sub >>> 8;
  key[11] = sub;
  return key;
}

function readBlockKey(key: Uint8Array): BlockId {
  return { main: readSeqBe(key), sub: new DataView(key.buffer, key.byteOffset).getUint32(8) };
}
