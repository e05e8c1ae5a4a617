/**
 * The tokens that this member accepts, and their users. Tokens are issued and revoked through the log, so all
 * members know them. Expiry is local to each member, and a restarted member knows only tokens from the log
 * that it replays. A client with an unknown token gets an error and logs in again.
 */
import { TOKEN_TTL_MS, TOKENS_MAX } from "./limits.ts";

interface TokenHolder {
  readonly user: string;
  expiresAtMs: number;
}

export class AuthTokens {
  /** How long a token lasts after its last use. */
  ttlMs: number = TOKEN_TTL_MS;
  /** Called when a valid token is dropped for a new one. */
  onFull: () => void = () => {};
  readonly #now: () => number;
  /** Ordered by last use, oldest first. */
  readonly #holders = new Map<string, TokenHolder>();

  /** `now` is a monotonic clock in milliseconds. */
  constructor(now: () => number) {
    this.#now = now;
  }

  assign(token: string, user: string): void {
    const now = this.#now();
    for (const [oldest, holder] of this.#holders) {
      if (holder.expiresAtMs > now && this.#holders.size < TOKENS_MAX) break;
      if (holder.expiresAtMs > now) this.onFull();
      this.#holders.delete(oldest);
    }
    this.#holders.set(token, { user, expiresAtMs: now + this.ttlMs });
  }

  /** Returns the token's user, if it is valid, and extends its lifetime. */
  use(token: string): string | undefined {
    const holder = this.#holders.get(token);
    if (holder === undefined) return undefined;
    this.#holders.delete(token);
    const now = this.#now();
    if (holder.expiresAtMs <= now) return undefined;
    holder.expiresAtMs = now + this.ttlMs;
    this.#holders.set(token, holder);
    return holder.user;
  }

  takeFrom(user: string): void {
    for (const [token, holder] of this.#holders) if (holder.user === user) this.#holders.delete(token);
  }

  clear(): void {
    this.#holders.clear();
  }
}
