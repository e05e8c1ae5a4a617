/**
 * The *lease* of one process of a fleet, which is a keeper on several machines. It is a row in PostgreSQL that the
 * process renews every second. While the row has not expired, no other process takes this one's teams. Each renewal
 * also returns the other processes. Driver.
 *
 *   wanted ── a renewal ──► held ── no renewal for `LEASE_MS` ──► wanted, under a new id
 *   either of them ── `end` ──► ended
 *
 * The lease lapses in this process before it expires in the database, because this process counts from the moment that
 * it sends a renewal. The process then gives up all teams, so that it does not serve old data for long. The safety of
 * writes does not depend on that timing: each write checks in the database that the process still owns its team.
 *
 * Its statements are marked `isLease`, which gives them their own connection, so that other work cannot delay them.
 */
import { randomUUID } from "node:crypto";
import { steadyNow, type Clock } from "@lattice/model";
import type { Database } from "../engines/engines.ts";
import { LEASE_MS, RENEWAL_MS } from "../limits.ts";

/** A process of the fleet, as its lease describes it. */
export interface Process {
  readonly id: string;
  /** Where other processes reach it. */
  readonly address: string;
  /** The share of its room for teams that is in use. From `FULL_LOAD` on, it has no room for another. */
  readonly load: number;
}

/** All that is needed to send a request to a process. */
export type ProcessAddress = Pick<Process, "id" | "address">;

interface LeaseOptions extends Pick<Process, "address"> {
  readonly database: Database;
  readonly clock: Clock;
  readonly load: () => number;
  /** Called when the lease goes from `held` back to `wanted`. The process must then give up its teams. */
  readonly onLapse: () => void;
  /** Called each time the database has answered a renewal. */
  readonly onRenewed: () => void;
  /** Called each time a renewal has failed. */
  readonly onFailure: (error: unknown) => void;
}

type LeaseState =
  | { readonly name: "wanted" }
  | { readonly name: "held"; readonly cancelLapse: () => void }
  | { readonly name: "ended" };

export class Lease {
  readonly #options: LeaseOptions;
  #state: LeaseState = { name: "wanted" };
  #id: string = randomUUID();
  #others: readonly Process[] = [];
  #cancelRenewal: (() => void) | undefined;

  constructor(options: LeaseOptions) {
    this.#options = options;
  }

  /** The id of this process. Undefined while the lease is not held. */
  get id(): string | undefined {
    return this.#state.name === "held" ? this.#id : undefined;
  }

  /** The other processes that had a lease at the last renewal. The least loaded one comes first. */
  get others(): readonly Process[] {
    return this.#others;
  }

  /** Resolves after the first attempt, and goes on until `end`. Never rejects. */
  async keepRenewing(): Promise<void> {
    const { clock, onRenewed, onFailure } = this.#options;
    await this.#renew().then(onRenewed, onFailure);
    if (this.#state.name !== "ended")
      this.#cancelRenewal = clock.after(RENEWAL_MS, () => void this.keepRenewing());
  }

  /** Deletes the row, so that others may take all teams of this process at once. Never rejects. */
  async end(): Promise<void> {
    this.#cancelRenewal?.();
    if (this.#state.name === "held") this.#state.cancelLapse();
    this.#state = { name: "ended" };

    // A lease that is only `wanted` may have a row too, from a renewal that was answered late or not at all. If this
    // fails, the row expires by itself.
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
    // An answer counts only if it is about the present id, and has come before the time that it grants is over.
    const hasLapsedMeanwhile = id !== this.#id;
    if (hasLapsedMeanwhile || this.#state.name === "ended" || leftMs <= 0) return;

    if (this.#state.name === "held") this.#state.cancelLapse();
    this.#state = { name: "held", cancelLapse: clock.after(leftMs, () => this.#lapse()) };
  }

  /**
   * The rows of the teams still name the old id as their owner. A renewal under that id would keep other processes from
   * the teams that this one has given up, so it takes a new id.
   */
  #lapse(): void {
    this.#id = randomUUID();
    this.#state = { name: "wanted" };
    this.#options.onLapse();
  }
}
