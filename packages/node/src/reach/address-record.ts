/** A member's signed list of its addresses. Others can pass it on, but not change it. Pure. */
import {
  concatBytes,
  FUTURE_MS_MAX,
  sha256,
  SIGNATURE_BYTES,
  utf8,
  verifySignature,
  type PubKey,
  type Signer,
} from "@lattice/model";
import { decodeBounded, sync } from "@lattice/proto";
import { isAddressBook } from "@lattice/sync";
import { RECORD_BYTES_MAX } from "./limits.ts";

const CONTEXT = utf8("lattice/addresses/1");

type Signed = Readonly<Pick<sync.AddressRecord, "body" | "signature">>;

export interface AddressRecord extends Signed {
  readonly member: PubKey;
  readonly timeMs: number;
  readonly addresses: readonly string[];
  readonly isPage: boolean;
}

export function signAddresses(
  signer: Signer,
  addresses: readonly string[],
  timeMs: number,
  { isPage = false }: { isPage?: boolean | undefined } = {},
): AddressRecord {
  const fields = { member: signer.publicKey, timeMs, addresses: [...addresses], isPage };
  const body = sync.AddressRecordBody.toBinary(fields);
  return { ...fields, body, signature: signer.sign(signedBytes(body)) };
}

/** Returns undefined if the record is malformed. Does not verify the signature. */
export function decodeAddresses(signed: Signed): AddressRecord | undefined {
  if (signed.body.length > RECORD_BYTES_MAX || signed.signature.length !== SIGNATURE_BYTES) return undefined;
  // Copies, since a view would keep the whole frame in memory.
  const body = new Uint8Array(signed.body);
  const signature = new Uint8Array(signed.signature);
  try {
    const { member, timeMs, addresses, isPage } = decodeBounded(sync.AddressRecordBody, body, body.length);
    return isAddressBook({ peer: member, addresses })
      ? { member: member as PubKey, timeMs, addresses, isPage, body, signature }
      : undefined;
  } catch {
    // The bytes are not a record. The caller blames the peer.
    return undefined;
  }
}

export function verifyAddresses({ member, body, signature }: AddressRecord): boolean {
  return verifySignature(member, signedBytes(body), signature);
}

/** A record from the future loses, so that a clock that was once ahead does not freeze a member's addresses. */
export function isNewer(record: AddressRecord, other: AddressRecord | undefined, nowMs: number): boolean {
  if (other === undefined) return true;
  const isAhead = ({ timeMs }: AddressRecord): boolean => timeMs > nowMs + FUTURE_MS_MAX;
  return isAhead(record) === isAhead(other) ? record.timeMs > other.timeMs : isAhead(other);
}

function signedBytes(body: Uint8Array): Uint8Array {
  return concatBytes(CONTEXT, sha256(body));
}
