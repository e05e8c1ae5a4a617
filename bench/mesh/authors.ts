/** Writes the history of several authors without running several nodes. */
import { randomInt } from "node:crypto";
import {
  encodeIntention,
  hlcFromMs,
  idTimestamp,
  newBytes,
  signerFromSeed,
  signIntention,
  utf8,
  type Hlc,
  type IntentionId,
  type PubKey,
  type Signer,
} from "@lattice/model";
import { admit, type Offered, type Store } from "@lattice/kernel";
import { kvstoreV1 } from "@lattice/kvstore";
import { weaver } from "@lattice/proto";

/** Entries per author that are taken in at once. It signs its last write of them, as when it writes in bulk. */
const STEP_COUNT = 400;
export const KEY_BYTES = 16;
export const VALUE_BYTES = 256;

export interface History {
  readonly authorCount: number;
  /** Entries in all. */
  readonly count: number;
  /** Entries per write. Default: 1. */
  readonly batchCount?: number;
  /** The number of the first author. Authors that have written before continue. Default: 0. */
  readonly firstAuthor?: number;
  /** Default: directly after the latest write. */
  readonly fromMs?: number;
}

interface Chain {
  readonly signer: Signer;
  prev: IntentionId;
  seq: number;
}

/** Adds puts by concurrent authors. */
export async function writeHistory(
  store: Store,
  { authorCount, count, batchCount = 1, firstAuthor = 0, fromMs }: History,
): Promise<void> {
  const chains = Array.from({ length: authorCount }, (_, index) => {
    const chain = newChain(store, firstAuthor + index);
    const [tip] = store.log.tipsOf(chain.signer.publicKey);
    return tip === undefined ? chain : { ...chain, prev: tip.id, seq: tip.seq };
  });
  for (const { signer } of chains) await admit(store, signer.publicKey);
  // As in a session, which a store with other authors has had.
  await store.history.unsent.releaseAll();
  const admitted = store.log.heads();
  let timestamp: bigint = fromMs === undefined ? store.log.head.maxTimestamp : hlcFromMs(fromMs);
  const stepCount = STEP_COUNT * authorCount;
  for (let at = 0; at < count; at += stepCount) {
    const end = Math.min(count, at + stepCount);
    const step: Offered[] = [];
    for (let index = at; index < end; index += batchCount) {
      const chain = chains[(index / batchCount) % authorCount]!;
      timestamp += 1n;
      const keys = Array.from({ length: batchCount }, (_, entry) => `key/${index + entry}`);
      const isSigned = index + authorCount * batchCount >= end;
      step.push(
        writeOne(store, chain, { keys, timestamp, condition: chain.seq === 0 ? admitted : [], isSigned }),
      );
    }
    await ingestAll(store, step);
  }
}

/** Adds puts by authors who take turns. Each cites the one before, so with several authors each is signed. */
export async function writeInTurns(
  store: Store,
  { authorCount, count }: Pick<History, "authorCount" | "count">,
): Promise<void> {
  const chains = Array.from({ length: authorCount }, (_, author) => newChain(store, author));
  for (const { signer } of chains) await admit(store, signer.publicKey);
  await store.history.unsent.releaseAll();
  let heads = store.log.heads();
  let timestamp: bigint = store.log.head.maxTimestamp;
  let step: Offered[] = [];
  for (let index = 0; index < count; index++) {
    const chain = chains[index % authorCount]!;
    const endsStep = (index + 1) % STEP_COUNT === 0 || index + 1 === count;
    const condition = heads.filter((id) => id !== chain.prev);
    const isSigned = authorCount > 1 || endsStep;
    timestamp += 1n;
    step.push(writeOne(store, chain, { keys: [`key/${index}`], timestamp, condition, isSigned }));
    heads = [chain.prev];
    if (!endsStep) continue;
    await ingestAll(store, step);
    step = [];
  }
}

/**
 * Adds a branch of an author that begins right after the genesis. No frontier shows that another node lacks the first such
 * branch. Its writes are dated at random within the author's history, or after everything else.
 */
export async function writeFork(
  store: Store,
  { author, count, when }: { author: number; count: number; when: "random" | "latest" },
): Promise<void> {
  const chain = newChain(store, author);
  const [first] = store.log.chain(chain.signer.publicKey, 1);
  const start = store.log.at(first!.wseq).intention.timestamp;
  const span = Number(idTimestamp(store.log.tipsOf(chain.signer.publicKey)[0]!.id) - start);
  const offsets = Float64Array.from({ length: count }, () => randomInt(span)).sort();
  const branch = Array.from(offsets, (offset, at) => {
    const timestamp =
      (when === "random" ? start + BigInt(offset) : store.log.head.maxTimestamp) + BigInt(at + 1);
    return writeOne(store, chain, {
      keys: [`${when}/${at}`],
      timestamp,
      condition: [],
      isSigned: at === count - 1,
    });
  });
  await ingestAll(store, branch);
}

export function authorKeyOf(author: number): PubKey {
  return signerOf(author).publicKey;
}

function signerOf(author: number): Signer {
  return signerFromSeed(new Uint8Array(32).fill(author + 1));
}

function newChain(store: Store, author: number): Chain {
  return {
    signer: signerOf(author),
    prev: store.log.at(1).intention.id,
    seq: 0,
  };
}

async function ingestAll(store: Store, writes: readonly Offered[]): Promise<void> {
  const { witnessed } = await store.ingest(writes);
  if (witnessed.length !== writes.length)
    throw new Error(`only ${witnessed.length} of ${writes.length} writes were accepted`);
}

interface Write {
  readonly keys: readonly string[];
  readonly timestamp: bigint;
  readonly condition: readonly IntentionId[];
  readonly isSigned: boolean;
}

function writeOne(store: Store, chain: Chain, { keys, timestamp, condition, isSigned }: Write): Offered {
  const value = newBytes(VALUE_BYTES).fill(++chain.seq);
  const writes = keys.map((key) => ({ key: utf8(key.padEnd(KEY_BYTES, ".")), value, supersedes: [] }));
  const payload = kvstoreV1.KvOp.toBinary({ writes });
  const { id, hash, body } = encodeIntention({
    storeId: store.id,
    author: chain.signer.publicKey,
    seq: chain.seq,
    timestamp: timestamp as Hlc,
    storePrev: chain.prev,
    condition,
    ops: weaver.Ops.toBinary({ op: { oneofKind: "app", app: { schema: 1, payload } } }),
  });
  chain.prev = id;
  return { body, signature: isSigned ? signIntention(chain.signer, hash) : undefined };
}
