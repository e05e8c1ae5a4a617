import { hlcFromMs } from "@lattice/model";

/**
 * The timestamp in the genesis of every account's root. It is fixed, so that each device derives the same genesis from
 * the recovery phrase. No real clock shows 1 ms after 1970, so it also shows that a store is the root of an account.
 */
export const ACCOUNT_TIMESTAMP = hlcFromMs(1);
