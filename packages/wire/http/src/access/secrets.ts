/**
 * Checks the secrets that give access to the node: the token, and the codes of links.
 *
 * Invariants
 *  1. Links, logs and cookies never contain the token. Each link has its own code.
 *  2. A code works once, within a day. Copies of it in logs or the browser's history are useless.
 *  3. Comparisons take constant time.
 */
import { createHash, randomBytes, timingSafeEqual } from "node:crypto";
import { LINK_MS, LINKS_MAX, SECRET_BYTES } from "../limits.ts";

export class Secrets {
  readonly #token: string;
  readonly #now: () => number;
  /** Creation times by the code's hash, oldest first. */
  readonly #codes = new Map<string, number>();

  constructor(token: string, now: () => number) {
    this.#token = token;
    this.#now = now;
  }

  isToken(text: string): boolean {
    return isSame(text, this.#token);
  }

  makeCode(): string {
    const [oldest] = this.#codes.keys();
    if (oldest !== undefined && this.#codes.size >= LINKS_MAX) this.#codes.delete(oldest);
    const code = newSecret();
    this.#codes.set(digest(code), this.#now());
    return code;
  }

  /** Returns whether the code is valid, and invalidates it. */
  useCode(code: string): boolean {
    const key = digest(code);
    const madeMs = this.#codes.get(key);
    this.#codes.delete(key);
    return madeMs !== undefined && this.#now() - madeMs <= LINK_MS;
  }
}

export function newSecret(): string {
  return randomBytes(SECRET_BYTES).toString("base64url");
}

export function isSame(a: string, b: string): boolean {
  return timingSafeEqual(hash(a), hash(b));
}

export function digest(text: string): string {
  return hash(text).toString("base64url");
}

function hash(text: string): Buffer {
  return createHash("sha256").update(text).digest();
}
