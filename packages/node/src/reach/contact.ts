/** What a node remembers about reaching a peer, beside its addresses. Stored as JSON in the inventory; version 1. */
import { fromHex, isIdentityKey, toHex, type PubKey } from "@lattice/model";
import { decodeAddresses, verifyAddresses, type AddressRecord } from "./address-record.ts";

export interface Contact {
  /** The addresses that the peer has signed. The signature was verified. */
  readonly record?: AddressRecord | undefined;
  /** Addresses at which this node has reached the peer, latest first. */
  readonly proven: readonly string[];
  /** The peer is known from a private network, so its names may resolve into one. */
  readonly isLocal: boolean;
  /** The member that last relayed to it. */
  readonly relay?: PubKey | undefined;
}

export function encodeContact({ record, proven, isLocal, relay }: Contact): string {
  const signed = record && { body: toHex(record.body), signature: toHex(record.signature) };
  return JSON.stringify({ proven, local: isLocal, relay: relay && toHex(relay), ...signed });
}

/** Drops what is damaged, because it can be learned again. */
export function decodeContact(text: string | undefined): Contact {
  const { proven, local, relay, body, signature } = parseObject(text ?? "{}");
  const record = decodeAddresses({ body: bytesOf(body), signature: bytesOf(signature) });
  return {
    record: record && verifyAddresses(record) ? record : undefined,
    proven: Array.isArray(proven) ? proven.filter((address) => typeof address === "string") : [],
    isLocal: local === true,
    relay: [bytesOf(relay)].find(isIdentityKey),
  };
}

function parseObject(text: string): Record<string, unknown> {
  try {
    return { ...(JSON.parse(text) as object) };
  } catch {
    // A damaged contact counts as none, because peers send their addresses again.
    return {};
  }
}

function bytesOf(hex: unknown): Uint8Array {
  return fromHex(typeof hex === "string" ? hex : "") ?? new Uint8Array(0);
}
