/**
 * Lets members recognize each other on a local network. Pure.
 *
 *   beacon   nonce [16] ‖ tags [8] each, sorted, filled with random ones to a multiple of 8
 *   tag      HMAC-SHA-256(key of a store, nonce ‖ member ‖ its addresses)
 *
 * The key comes from the store's genesis, which has a random nonce and which only members get. To anybody else a beacon is
 * random bytes. It is bound to its addresses, so a stranger cannot repeat it from another one.
 */
import {
  bytesKey,
  compareBytes,
  concatBytes,
  hmacSha256,
  sha256Parts,
  utf8,
  type PubKey,
  type Random,
} from "@lattice/model";
import { BEACON_TAGS_MAX } from "./limits.ts";

const NONCE_BYTES = 16;
const TAG_BYTES = 8;
const TAG_COUNT_STEP = 8;

/** A member of the store with this key. */
export interface Sender {
  readonly key: Uint8Array;
  readonly member: PubKey;
}

export function beaconKey(genesisBody: Uint8Array): Uint8Array {
  return sha256Parts(utf8("lattice/beacon/1"), genesisBody);
}

export function encodeBeacon(
  senders: readonly Sender[],
  addresses: readonly string[],
  random: Random,
): Uint8Array {
  const nonce = random.bytes(NONCE_BYTES);
  const tags = senders.map((sender) => tagOf(sender, nonce, addresses));
  while (tags.length % TAG_COUNT_STEP !== 0) tags.push(random.bytes(TAG_BYTES));
  return concatBytes(nonce, ...tags.sort(compareBytes).slice(0, BEACON_TAGS_MAX));
}

/** Returns the candidate that has sent the beacon from these addresses, if any. */
export function findSender(
  beacon: Uint8Array,
  addresses: readonly string[],
  candidates: readonly Sender[],
): PubKey | undefined {
  const tags = new Set<string>();
  const end = Math.min(beacon.length, NONCE_BYTES + BEACON_TAGS_MAX * TAG_BYTES);
  for (let at = NONCE_BYTES; at < end; at += TAG_BYTES)
    tags.add(bytesKey(beacon.subarray(at, at + TAG_BYTES)));
  return candidates.find((sender) =>
    tags.has(bytesKey(tagOf(sender, beacon.subarray(0, NONCE_BYTES), addresses))),
  )?.member;
}

function tagOf({ key, member }: Sender, nonce: Uint8Array, addresses: readonly string[]): Uint8Array {
  return hmacSha256(key, concatBytes(nonce, member, utf8(addresses.join(" ")))).subarray(0, TAG_BYTES);
}
