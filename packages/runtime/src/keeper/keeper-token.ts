/**
 * Makes the *tokens* with which admins add a keeper to their teams, and checks the limits that an operator gives.
 *
 * A token has the keeper's address and a signed *grant*, which names an *account* and its limits. An account here is a
 * customer: all teams that are added with its tokens share one quota. Making a token only reads files of the keeper,
 * and registers nothing, so a service that signs people up can do it on another machine.
 */
import { diskError, makeToken } from "@lattice/keeper";
import { checkOptions, LatticeError, signerFromSeed } from "@lattice/model";
import { DAY_MS } from "@lattice/model/internal/time-units";
import { readAddress, TOKEN_KEY_FILE } from "./keeper-files.ts";
import { readTokenSeed } from "./keeper-keys.ts";

const DEFAULT_QUOTA_BYTES = 1 << 30;
const DEFAULT_TEAM_COUNT = 10;
const DEFAULT_LIFE_MS = 30 * DAY_MS;
/** With this bound, the time of expiry is still a safe integer. */
const LIFE_MS_MAX = 2 ** 52;
/** A grant has 32 bits for this number. */
const TEAM_COUNT_MAX = 2 ** 32 - 1;
/** Matches 1 to 64 characters without a control character, so that a name fits into one line of a list or a log. */
const ACCOUNT_NAME = /^[^\p{Cc}]{1,64}$/u;

export interface KeeperTokenOptions {
  /** The keeper's directory, or one with copies of its `keeper.json` and `token.key`. */
  readonly dataDirectory: string;
  /** All teams that are added with tokens of one account share its limits. The latest token that is used sets them. */
  readonly account: string;
  /** How much all teams of the customer may store together. Default: 1 GiB. */
  readonly quotaBytes?: number;
  /** How many teams the customer may have. Default: 10. */
  readonly teamCountMax?: number;
  /** How long the token can add teams. The teams stay afterwards. Default: 30 days. */
  readonly expiresInMs?: number;
}

/** Returns a token with which admins can add the keeper to their teams. The keeper may run meanwhile. */
export function keeperToken(options: KeeperTokenOptions): string {
  checkOptions("keeperToken", options, {
    dataDirectory: "string",
    account: "string",
    quotaBytes: "number?",
    teamCountMax: "number?",
    expiresInMs: "number?",
  });
  const { dataDirectory, account, expiresInMs = DEFAULT_LIFE_MS } = options;
  const { quotaBytes, teamCountMax } = checkedLimits(options);
  assertAccountName(account);
  assertCount("the lifetime of a token", expiresInMs, LIFE_MS_MAX);

  const address = readAddress(dataDirectory);
  const seed = tokenSeedIn(dataDirectory);

  const issuedMs = Date.now();
  const grant = { account, quotaBytes, teamCountMax, issuedMs, expiresMs: issuedMs + expiresInMs };
  return makeToken(address, { grant, tokenKey: signerFromSeed(seed) });
}

/** Unlike the keeper's start, this never creates a key, because the keeper would refuse the tokens of a new one. */
function tokenSeedIn(directory: string): Uint8Array {
  try {
    const seed = readTokenSeed(directory);
    if (seed !== undefined) return seed;
  } catch (error) {
    throw diskError(error, directory);
  }
  throw new LatticeError(
    "failed-precondition",
    `${directory} lacks ${TOKEN_KEY_FILE}: copy it from the keeper`,
  );
}

/**
 * Returns a token without a grant, which says only where a keeper is. A person who has lost all devices needs that to
 * recover.
 */
export function keeperAddress(dataDirectory: string): string {
  return makeToken(readAddress(dataDirectory));
}

export function assertAccountName(account: string): void {
  if (!ACCOUNT_NAME.test(account))
    throw new LatticeError("invalid-argument", "a customer needs a name of 1 to 64 characters, in one line");
}

type Limits = Pick<KeeperTokenOptions, "quotaBytes" | "teamCountMax">;

/** Returns the limits of an account, with their defaults. Throws if one is invalid. */
export function checkedLimits({
  quotaBytes = DEFAULT_QUOTA_BYTES,
  teamCountMax = DEFAULT_TEAM_COUNT,
}: Limits): Required<Limits> {
  assertCount("the quota", quotaBytes, Number.MAX_SAFE_INTEGER);
  assertCount("the number of teams", teamCountMax, TEAM_COUNT_MAX);
  return { quotaBytes, teamCountMax };
}

function assertCount(what: string, count: number, max: number): void {
  if (Number.isInteger(count) && count >= 1 && count <= max) return;
  throw new LatticeError("invalid-argument", `${what} must be a whole number from 1 to ${max}`);
}
