/** What the operator has decided about accounts, tokens and teams, beyond the tokens that it has signed. Core. */
import { LatticeError } from "@lattice/model";
import type { Grant } from "./grant.ts";

export type Limits = Pick<Grant, "quotaBytes" | "teamCountMax">;

export interface Terms {
  readonly account: string;
  /** They hold until the account uses a token that is issued later. */
  readonly limits?: Limits & Pick<Grant, "issuedMs">;
  readonly isSuspended?: boolean;
  /** Tokens that were issued up to then are void. */
  readonly voidedMs?: number;
  /** The times at which single void tokens were issued. */
  readonly revokedMs?: readonly number[];
  /** By id. Only a later token adds such a team again. */
  readonly deletedMs?: Readonly<Record<string, number>>;
}

export class Customers {
  readonly #terms: Map<string, Terms>;

  constructor(all: readonly Terms[] = []) {
    this.#terms = new Map(all.map((terms) => [terms.account, terms]));
  }

  of(account: string): Terms {
    return this.#terms.get(account) ?? { account };
  }

  all(): Terms[] {
    return [...this.#terms.values()];
  }

  put(terms: Terms): void {
    this.#terms.set(terms.account, terms);
  }

  forget(account: string): void {
    this.#terms.delete(account);
  }

  /** The grant with the limits that hold. One from the allow list never expires, and is issued anew at each start. */
  applyTo(grant: Grant): Grant {
    const { limits } = this.of(grant.account);
    return limits && (grant.expiresMs === 0 || limits.issuedMs >= grant.issuedMs)
      ? { ...grant, ...limits }
      : grant;
  }

  isDeleted(team: string, { account, issuedMs }: Grant): boolean {
    return issuedMs <= (this.of(account).deletedMs?.[team] ?? -1);
  }

  /** Throws the reason for the sender. The teams of a void token stay, and so take guests. */
  assertMayAdd(team: string, grant: Grant, { isGuest = false } = {}): void {
    const { issuedMs } = grant;
    const { isSuspended, voidedMs = -1, revokedMs = [] } = this.of(grant.account);
    if (this.isDeleted(team, grant))
      throw new LatticeError("permission-denied", "its operator has deleted this team: ask for a new token");
    if (!isGuest && (issuedMs <= voidedMs || revokedMs.includes(issuedMs)))
      throw new LatticeError("permission-denied", "its operator has revoked the token: ask for a new one");
    if (isSuspended === true) throw suspension();
  }
}

export function suspension(): LatticeError {
  return new LatticeError("resource-exhausted", "the customer is suspended: ask the keeper's operator");
}
