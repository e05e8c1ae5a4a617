/**
 * A receipt: a member's signed statement of what it has on disk (weaver.md §10). Pure.
 *
 * Sync alone does not tell a writer whether its write would survive the loss of its own disk. A receipt does: it names
 * the member's latest durable intention of each author, and so all their ancestors. It is signed, so other members can
 * pass it on. It is not an intention, or each receipt would need another one. Only the latest of each member is kept.
 */
import {
  bytesKey,
  compareBytes,
  concatBytes,
  equalBytes,
  ID_BYTES,
  PUBKEY_BYTES,
  sha256Parts,
  SIGNATURE_BYTES,
  utf8,
  verifySignature,
  type Hash,
  type PubKey,
  type Signer,
} from "@lattice/model";
import { encodeMessage, type Tip } from "@lattice/kernel";
import { decodeBounded, sync } from "@lattice/proto";
import {
  FRAME_FIELD_COUNT_MAX,
  RECEIPT_BRANCHES_MAX,
  RECEIPT_BYTES_MAX,
  RECEIPT_TIPS_MAX,
} from "../limits.ts";

const CONTEXT = utf8("lattice/receipt/1");

/** See `ReceiptBody` in sync.proto. */
export interface Statement {
  readonly copy: Uint8Array;
  readonly serial: number;
  readonly timeMs: number;
  readonly tips: readonly Tip[];
  readonly state?: Uint8Array | undefined;
}

/** A statement, with the bytes that its member signed. */
export interface Receipt extends Statement, Readonly<sync.SignedReceipt> {
  readonly member: PubKey;
}

export function signReceipt(signer: Signer, genesisHash: Hash, statement: Statement): Receipt {
  const fields = { ...statement, member: signer.publicKey, tips: [...statement.tips] };
  const body = concatBytes(encodeWithoutTips(fields), encodeTips(fields.tips)).slice();
  return { ...fields, body, signature: signer.sign(signedBytes(genesisHash, body)) };
}

export function verifyReceipt({ member, body, signature }: Receipt, genesisHash: Hash): boolean {
  return verifySignature(member, signedBytes(genesisHash, body), signature);
}

/** Returns undefined if the receipt is malformed or too large. Does not verify the signature. */
export function decodeReceipt(signed: sync.SignedReceipt): Receipt | undefined {
  if (signed.body.length > RECEIPT_BYTES_MAX || signed.signature.length !== SIGNATURE_BYTES) return undefined;
  // Copies, since a view would keep the whole frame in memory.
  const body = new Uint8Array(signed.body);
  const signature = new Uint8Array(signed.signature);
  try {
    const { member, copy, serial, timeMs, tips, state } = decodeBounded(
      sync.ReceiptBody,
      body,
      FRAME_FIELD_COUNT_MAX,
    );
    if (member.length !== PUBKEY_BYTES || !tips.every(isTip) || fitTips(tips).length < tips.length)
      return undefined;
    return { member: member as PubKey, copy, serial, timeMs, tips, ...(state && { state }), body, signature };
  } catch {
    // The bytes are not a receipt. The caller decides whose fault that is.
    return undefined;
  }
}

/** Leaves out the tips, for a peer that has the same ones. */
export function shorten(receipt: Receipt): sync.SignedReceipt {
  return { body: encodeWithoutTips(receipt), signature: receipt.signature };
}

/** Undoes `shorten`. The signature shows whether these are the right tips. */
export function withTips({ body, signature }: sync.SignedReceipt, tips: readonly Tip[]): Receipt | undefined {
  return decodeReceipt({ body: concatBytes(body, encodeTips(tips)), signature });
}

/** A receipt without tips says that its member no longer has the store, or is about to delete it. */
export function isWithdrawal(receipt: Receipt | undefined): boolean {
  return receipt?.tips.length === 0;
}

/** Orders the receipts of one member in the same way on all nodes. */
export function isLater(receipt: Receipt, other: Receipt | undefined): boolean {
  if (receipt === other) return false;
  return other === undefined || (receipt.serial - other.serial || compareBytes(receipt.body, other.body)) > 0;
}

/** How far a receipt confirms the chain of an author. */
export function seqIn({ tips }: Receipt, author: PubKey): number {
  return tips.findLast((tip) => equalBytes(tip.author, author))?.seq ?? 0;
}

export function equalTips(a: readonly Tip[], b: readonly Tip[]): boolean {
  return a.length === b.length && a.every(({ id }, at) => equalBytes(id, b[at]!.id));
}

/** Returns the sorted tips that fit into a receipt. An author with many forks cannot crowd out the others. */
export function fitTips(tips: readonly Tip[]): readonly Tip[] {
  if (tips.length <= RECEIPT_BRANCHES_MAX) return tips;
  const chains = [...Map.groupBy(tips, ({ author }) => bytesKey(author)).values()];
  return chains.flatMap((branches) => branches.slice(-RECEIPT_BRANCHES_MAX)).slice(0, RECEIPT_TIPS_MAX);
}

/** Whether the member may have more tips of one author than the `named` ones, which are in its receipt. */
export function mayOmitTips({ tips }: Receipt, named: readonly Tip[]): boolean {
  return named.length === RECEIPT_BRANCHES_MAX || (named.length === 0 && tips.length === RECEIPT_TIPS_MAX);
}

function encodeWithoutTips({ state, ...rest }: Omit<Receipt, keyof sync.SignedReceipt>): Uint8Array {
  return encodeMessage(sync.ReceiptBody, { ...rest, tips: [], ...(state && { state }) });
}

/** The tips end a body, although `state` has a higher number. Every release appends them to a short receipt. */
function encodeTips(tips: readonly Tip[]): Uint8Array {
  return encodeMessage(sync.ReceiptBody, { ...sync.ReceiptBody.create(), tips: [...tips] });
}

function isTip(tip: sync.Tip): tip is Tip {
  return tip.author.length === PUBKEY_BYTES && tip.id.length === ID_BYTES;
}

function signedBytes(genesisHash: Hash, body: Uint8Array): Uint8Array {
  return concatBytes(CONTEXT, sha256Parts(genesisHash, body));
}
