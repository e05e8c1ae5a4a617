/** The first intention of a store. Its hash identifies the store (weaver.md §2). */
import {
  decodeIntention,
  encodeIntention,
  equalBytes,
  isGenesis,
  isHash,
  isIdentityKey,
  LatticeError,
  signIntention,
  verifyIntention,
  ZERO_ID,
  ZERO_STORE_ID,
  type Hash,
  type HybridClock,
  type Intention,
  type Random,
  type Signer,
} from "@lattice/model";
import { weaver } from "@lattice/proto";
import type { StoreType } from "@lattice/store";
import type { Offered } from "../ingest/ingest-context.ts";
import { joinTypeName } from "./window.ts";

const NONCE_BYTES = 16;

export interface NewGenesis {
  readonly type: StoreType;
  readonly signer: Signer;
  readonly hlc: Pick<HybridClock, "tick">;
  readonly random: Random;
  /** Genesis hash of the parent; undefined for a root store. */
  readonly parent?: Hash | undefined;
  /** How long a child store keeps its writes before a checkpoint may replace them. Default: for ever. */
  readonly windowMs?: number | undefined;
  /** Default: that of the type. */
  readonly schema?: number | undefined;
  /** Whether the signer is a recovery key, which must then admit a device. */
  readonly isByRecoveryKey?: boolean;
}

/** Creates and signs the genesis of a new store. */
export function createGenesis({
  type,
  signer,
  hlc,
  random,
  parent,
  windowMs,
  schema = type.firstSchema ?? type.schema,
  isByRecoveryKey,
}: NewGenesis): Offered & { hash: Hash } {
  const genesis = {
    storeType: joinTypeName(type, windowMs),
    schema,
    nonce: random.bytes(NONCE_BYTES),
    parent: parent ?? new Uint8Array(0),
    ...(isByRecoveryKey && { isByRecoveryKey }),
  };
  const intention = encodeIntention({
    storeId: ZERO_STORE_ID,
    author: signer.publicKey,
    seq: 0,
    timestamp: hlc.tick(),
    storePrev: ZERO_ID,
    condition: [],
    ops: weaver.Ops.toBinary({ op: { oneofKind: "genesis", genesis } }),
  });
  return { body: intention.body, signature: signIntention(signer, intention.hash), hash: intention.hash };
}

/** Verifies untrusted bytes. Throws `invite-invalid` unless they are the genesis with the hash `expected`. */
export function verifyGenesis(offered: Offered, expected: Hash): Intention {
  const intention = decodeIntention(offered.body);
  const wrong = new LatticeError("invite-invalid", "the peer sent the genesis of another store");
  if (typeof intention === "string" || !isGenesis(intention)) throw wrong;
  if (!equalBytes(intention.hash, expected) || !isIdentityKey(intention.author)) throw wrong;
  if (!verifyIntention(intention.author, intention.hash, offered.signature ?? new Uint8Array(0))) throw wrong;
  parseGenesis(intention);
  return intention;
}

/** Decodes the op of a genesis. Throws `corrupt` if it is invalid. */
export function parseGenesis(intention: Intention): weaver.Genesis {
  try {
    const { op } = weaver.Ops.fromBinary(intention.ops);
    if (op.oneofKind === "genesis" && isWellFormed(op.genesis)) return op.genesis;
  } catch {
    // Undecodable bytes get the same error.
  }
  throw new LatticeError("corrupt", "the genesis of the store is invalid");
}

function isWellFormed({ nonce, parent }: weaver.Genesis): boolean {
  return nonce.length === NONCE_BYTES && (parent.length === 0 || isHash(parent));
}
