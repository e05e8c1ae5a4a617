import { hlcFromMs } from "@lattice/model";

/**
 * The timestamp in the genesis of every account's root. It is fixed, so that each device derives the same genesis from
 * the recovery phrase. It also shows that a store is the root of an account.
 */
export const ACCOUNT_TIMESTAMP = hlcFromMs(1);
