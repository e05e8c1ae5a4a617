import { makeToken } from "@lattice/keeper";
import { checkOptions, LatticeError, signerFromSeed } from "@lattice/model";
import { DAY_MS } from "@lattice/model/internal/time-units";
import { readAddress, TOKEN_KEY_FILE } from "./keeper-files.ts";
import { readTokenSeed } from "./keeper-keys.ts";

const DEFAULT_QUOTA_BYTES = 1 << 30;
const DEFAULT_TEAM_COUNT = 10;
const DEFAULT_LIFE_MS = 30 * DAY_MS;

export interface KeeperTokenOptions {
  /** That of the keeper, or one with copies of its `keeper.json` and `token.key`. */
  readonly dataDirectory: string;
  /** All teams that are added with tokens of one account share its limits. The latest token that is used sets them. */
  readonly account: string;
  /** Default: 1 GiB. */
  readonly quotaBytes?: number;
  /** Default: 10. */
  readonly teamCountMax?: number;
  /** How long the token can add teams. Those stay afterwards. Default: 30 days. */
  readonly expiresInMs?: number;
}

/** Returns a token with which admins can add the keeper to their teams. The keeper may run meanwhile. */
export function keeperToken(options: KeeperTokenOptions): string {
  const limits = { quotaBytes: "number?", teamCountMax: "number?", expiresInMs: "number?" } as const;
  checkOptions("keeperToken", options, { dataDirectory: "string", account: "string", ...limits });
  const { dataDirectory, account, expiresInMs = DEFAULT_LIFE_MS } = options;
  const { quotaBytes, teamCountMax } = checkedLimits(options);
  assertAccountName(account);
  assertCount("the lifetime of a token", expiresInMs, 2 ** 52);
  const address = readAddress(dataDirectory);
  const seed = readTokenSeed(dataDirectory);
  if (seed === undefined)
    throw new LatticeError(
      "failed-precondition",
      `${dataDirectory} lacks ${TOKEN_KEY_FILE}: copy it from the keeper`,
    );
  const issuedMs = Date.now();
  const grant = { account, quotaBytes, teamCountMax, issuedMs, expiresMs: issuedMs + expiresInMs };
  return makeToken(address, { grant, tokenKey: signerFromSeed(seed) });
}

/** Returns a text that says only where a keeper is, for a recovery. It grants nothing. */
export function keeperAddress(dataDirectory: string): string {
  return makeToken(readAddress(dataDirectory));
}

export function assertAccountName(account: string): void {
  if (!/^[^\p{Cc}]{1,64}$/u.test(account))
    throw new LatticeError("invalid-argument", "an account needs a name of 1 to 64 characters, in one line");
}

type Limits = Pick<KeeperTokenOptions, "quotaBytes" | "teamCountMax">;

/** Returns the limits of an account, with their defaults. */
export function checkedLimits({
  quotaBytes = DEFAULT_QUOTA_BYTES,
  teamCountMax = DEFAULT_TEAM_COUNT,
}: Limits): Required<Limits> {
  assertCount("the quota", quotaBytes, Number.MAX_SAFE_INTEGER);
  assertCount("the number of teams", teamCountMax, 2 ** 32 - 1);
  return { quotaBytes, teamCountMax };
}

function assertCount(what: string, count: number, max: number): void {
  if (Number.isInteger(count) && count >= 1 && count <= max) return;
  throw new LatticeError("invalid-argument", `${what} must be a whole number from 1 to ${max}`);
}
