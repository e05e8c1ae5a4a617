/**
 * The signature with which a key uses a ticket (people.md §3). Everybody who has seen the invite can sign with the ticket. So the
 * admitted key signs too, and nobody else can change its admission or date it back.
 */
import {
  concatBytes,
  idTimestamp,
  sha256Parts,
  u64be,
  utf8,
  type Hash,
  type IntentionId,
  type Signer,
} from "@lattice/model";
import { weaver } from "@lattice/proto";
import { isSignedBy } from "./is-signed-by.ts";

const CONTEXT = utf8("lattice/use/1");

interface Place {
  readonly genesisHash: Hash;
  readonly ticket: Uint8Array;
  /** That of the intention with the use. */
  readonly timestamp: bigint;
}

export function signUse(member: Signer, admit: weaver.Admit, place: Place): weaver.Admit {
  return { ...admit, useSignature: member.sign(signedBytes(admit, place)) };
}

export function verifyUse(
  admit: weaver.Admit,
  { id, ...place }: Omit<Place, "timestamp"> & { readonly id: IntentionId },
): boolean {
  const { member, useSignature } = admit;
  const timestamp = idTimestamp(id);
  return (
    useSignature !== undefined &&
    isSignedBy(member, signedBytes(admit, { ...place, timestamp }), useSignature)
  );
}

function signedBytes(
  { useSignature: _, ...admit }: weaver.Admit,
  { genesisHash, ticket, timestamp }: Place,
): Uint8Array {
  return concatBytes(
    CONTEXT,
    sha256Parts(genesisHash, ticket, u64be(timestamp), weaver.Admit.toBinary(admit)),
  );
}
