/**
 * Keeps peers from guessing the secrets of invites (weaver.md §7). A member notes each request to join that shows an
 * invite or a recovery phrase which it does not know. Five of those within a minute block that peer for ten minutes.
 */
import { bytesKey, type Clock, type PubKey } from "@lattice/model";
import {
  INVITES_BLOCKED_MS,
  LIMITED_PEERS_MAX,
  WRONG_SECRETS_MAX,
  WRONG_SECRETS_WITHIN_MS,
} from "../../../limits.ts";
import { refusal } from "./refusals.ts";

interface Attempts {
  /** The times of the recent wrong guesses. */
  wrongMs: number[];
  /** This time is in the past if the peer is not blocked. */
  blockedUntilMs: number;
}

export class InviteRateLimiter {
  readonly #clock: Clock;
  readonly #attemptsByPeer = new Map<string, Attempts>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Throws `resource-exhausted` while the peer is blocked. */
  assertAllowed(peer: PubKey): void {
    const attempts = this.#attemptsByPeer.get(bytesKey(peer));
    if (attempts !== undefined && attempts.blockedUntilMs > this.#clock.now()) throw refusal("guesses");
  }

  noteWrong(peer: PubKey): void {
    const now = this.#clock.now();
    const key = bytesKey(peer);
    const attempts = this.#attemptsByPeer.get(key) ?? { wrongMs: [], blockedUntilMs: 0 };
    attempts.wrongMs = [...attempts.wrongMs.filter((ms) => ms > now - WRONG_SECRETS_WITHIN_MS), now];
    if (attempts.wrongMs.length >= WRONG_SECRETS_MAX) attempts.blockedUntilMs = now + INVITES_BLOCKED_MS;

    // Anybody can make new keys, so the map has a limit. It keeps the order of insertion. So the peer moves to the end,
    // and a full map forgets the one with the oldest guess.
    this.#attemptsByPeer.delete(key);
    this.#attemptsByPeer.set(key, attempts);
    if (this.#attemptsByPeer.size > LIMITED_PEERS_MAX) {
      this.#attemptsByPeer.delete(this.#attemptsByPeer.keys().next().value!);
    }
  }
}
