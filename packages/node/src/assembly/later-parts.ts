/**
 * All that a part may ask of one that a later step of `assembleNode` makes.
 *
 * Most parts use only earlier ones. A few also have a question for a later one: `Stores` must ask `Encryption` for the type of an
 * encrypted store, although `Encryption` is built on `Stores`. Such a part declares a small interface of its own, and gets
 * functions that call `later()` each time. Prefer a handler of `NodeFeature` to a new entry here if the part needs no answer.
 */
import type { ClockRepair } from "../features/health/clocks/clock-repair.ts";
import type { Pruning } from "../features/history/pruning/pruning.ts";
import type { Account } from "../features/membership/account/account.ts";
import type { Admissions } from "../features/membership/admitting/admissions.ts";
import type { Encryption } from "../features/secrecy/encryption/encryption.ts";

interface LaterParts {
  readonly clockRepair: Pick<ClockRepair, "resume">;
  readonly pruning: Pick<Pruning, "gapOf" | "settled" | "warnings">;
  readonly encryption: Pick<Encryption, "typeOf" | "disguise" | "found" | "keepers" | "offerCircleKeys">;
  readonly admissions: Pick<Admissions, "invite">;
  readonly account: Pick<
    Account,
    "adoptPhrase" | "exists" | "root" | "isRoot" | "lostPhrases" | "newerPhrases" | "seniorPhrase"
  >;
}

/** Throws while the node is being assembled, so a constructor cannot keep a part that does not exist yet. */
export type Later = () => LaterParts;
