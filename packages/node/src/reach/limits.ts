/** Limits and intervals for reaching members (docs/run/network.md). */
import { DAY_MS, MINUTE_MS } from "@lattice/model/internal/time-units";

/** Addresses of one member in one attempt, beside those that have worked. */
export const PUBLIC_ADDRESSES_MAX = 8;
export const LOCAL_ADDRESSES_MAX = 16;
/** Different addresses of one member that are dialled within this time without having worked before. */
export const UNPROVEN_COUNT_MAX = 64;
export const UNPROVEN_WITHIN_MS = 600_000;
export const PROVEN_COUNT_MAX = 4;
/** Addresses and bytes in a signed record. */
export const RECORD_ADDRESSES_MAX = 32;
export const RECORD_BYTES_MAX = 16 << 10;
/** Outside addresses that a node takes from what its peers observe. */
export const OBSERVED_COUNT_MAX = 2;

/** Changes within this time share one frame. It grows with the number of sessions. */
export const NEWS_DELAY_MS = 50;
export const NEWS_DELAY_PER_SESSION_MS = 25;
export const NEWS_DELAY_MS_MAX = 1_000;

/** The first and the longest pause between two beacons. */
export const BEACON_MS_MIN = 500;
export const BEACON_MS_MAX = MINUTE_MS;
/** How long the address in a beacon is used. */
export const NEARBY_MS = 150_000;
/** Keeps a beacon within one packet. */
export const BEACON_TAGS_MAX = 128;
/** Limits the work that strangers can cause with beacons. */
export const TAGS_PER_SECOND_MAX = 10_000;

/** Head start of a member's addresses over relays, and the same if the member is known to be near. */
export const HEAD_START_MS = 300;
export const NEAR_HEAD_START_MS = 3_000;
/** For this long after the start, a failed dial waits for beacons and relays. */
export const START_GRACE_MS = 1_500;
/** Relays in one attempt. */
export const RELAYS_COUNT_MAX = 3;
/** Timeout for a request to a relay, or for a hole. */
export const REQUEST_WAIT_MS = 10_000;
/** What a relay carries in a day for each member that asks, by default. */
export const RELAY_QUOTA_BYTES = 2 ** 30;
export const RELAY_PERIOD_MS = DAY_MS;
/** Tunnels that one member may have opened through a relay. */
export const TUNNELS_COUNT_MAX = 128;

/** The first and the longest pause before a relayed member is dialled directly again. */
export const DIRECT_RETRY_MS_MIN = 4_000;
export const DIRECT_RETRY_MS_MAX = 900_000;
/**
 * The TTLs of the packets that open a hole. The first lets them die between the routers, because some routers give the peer
 * another port once such a packet has arrived. The second gets through several layers of NAT.
 */
export const PUNCH_HOP_COUNTS: readonly number[] = [2, 64];
export const PUNCH_DIAL_MS = 2_000;
export const OBSERVERS_COUNT_MAX = 2;
/** Holes with one member, in either direction. */
export const HOLES_PER_HOUR_MAX = 60;

/** Head start of the inviter over other admins. It is the first to know if it withdrew the invite. */
export const INVITER_HEAD_START_MS = 2_500;
/** Members that an invite names as relays, and addresses for each member beside the inviter. */
export const INVITE_RELAYS_MAX = 2;
export const INVITE_ADDRESSES_MAX = 4;
export const INVITE_BROWSER_ADDRESSES_MAX = 2;
