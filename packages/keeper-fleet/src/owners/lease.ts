/**
 * Tells the other processes that this one lives, and learns who they are. Driver.
 *
 * The lease lapses here before it expires in the database, because here its time begins before the renewal is sent. The process then
 * owns nothing, and returns under a new id. This keeps it from serving old data for long. Only the fence protects writes.
 */
import { randomUUID } from "node:crypto";
import { steadyNow, type Clock } from "@lattice/model";
import type { Database } from "../engines/engines.ts";
import { LEASE_MS, RENEWAL_MS } from "../limits.ts";

export interface Process {
  readonly id: string;
  readonly address: string;
  /** From 1 on, it has no room for another team. */
  readonly load: number;
}

interface LeaseOptions {
  readonly database: Database;
  readonly clock: Clock;
  readonly address: string;
  readonly load: () => number;
  readonly onLapse: () => void;
  /** Called after each attempt, with its error if it has failed. */
  readonly onRenewal: (error?: unknown) => void;
}

export class Lease {
  readonly #options: LeaseOptions;
  #id: string = randomUUID();
  #others: readonly Process[] = [];
  /** Set while it is held. */
  #cancelLapse: (() => void) | undefined;
  #cancelRenewal: (() => void) | undefined;
  #hasEnded = false;

  constructor(options: LeaseOptions) {
    this.#options = options;
  }

  /** Undefined while it is not held. */
  get id(): string | undefined {
    return this.#cancelLapse && this.#id;
  }

  /** The least loaded one comes first. */
  get others(): readonly Process[] {
    return this.#others;
  }

  /** Resolves after the first attempt, and goes on until `end`. Never rejects. */
  async keep(): Promise<void> {
    const { clock, onRenewal } = this.#options;
    await this.#renew().then(onRenewal, onRenewal);
    if (!this.#hasEnded) this.#cancelRenewal = clock.after(RENEWAL_MS, () => void this.keep());
  }

  /** Releases all teams at once. Never rejects. */
  async end(): Promise<void> {
    this.#hasEnded = true;
    this.#cancelRenewal?.();
    this.#cancelLapse?.();
    this.#cancelLapse = undefined;
    // Otherwise it expires.
    await this.#options.database
      .query("delete from lattice.processes where id = $1", [this.#id], { isLease: true })
      .catch(() => undefined);
  }

  async #renew(): Promise<void> {
    const { database, clock, address, load } = this.#options;
    const id = this.#id;
    const sentMs = steadyNow(clock);
    this.#others = await database.query<Process>(
      `with renewed as (
         insert into lattice.processes values ($1, $2, $3, now() + $4 * interval '1 ms')
         on conflict (id) do update set load = $3, expires = excluded.expires)
       select id, address, load from lattice.processes where id <> $1 and expires > now() order by load`,
      [id, address, load(), LEASE_MS],
      { isLease: true },
    );
    const leftMs = sentMs + LEASE_MS - steadyNow(clock);
    if (id !== this.#id || this.#hasEnded || leftMs <= 0) return;
    this.#cancelLapse?.();
    this.#cancelLapse = clock.after(leftMs, () => {
      this.#id = randomUUID();
      this.#cancelLapse = undefined;
      this.#options.onLapse();
    });
  }
}
