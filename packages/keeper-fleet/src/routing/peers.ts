/**
 * Sends requests from one process of a *fleet*, a keeper on several machines, to the others. Each request opens its own
 * *link*, a channel between two processes. Service.
 *
 * A process that does not answer causes no error here, because it has probably died, and its *lease* will soon expire.
 * That is the row in the database that each living process renews. This class only remembers since when each is silent.
 * One that stays silent although it renews its lease is `unreachable`.
 */
import { LatticeError, steadyNow, type Clock } from "@lattice/model";
import type { Channel } from "@lattice/net";
import { FULL_LOAD, OWNER_WAIT_MS } from "../limits.ts";
import type { Lease, Process, ProcessAddress } from "../owners/lease.ts";
import type { Links } from "./links.ts";
import { NO_PROCESS_ID, readJson, sendJson, type Answer, type Received, type Request } from "./requests.ts";

interface PeersOptions {
  readonly links: Links;
  readonly lease: Lease;
  readonly clock: Clock;
}

export class Peers {
  readonly #options: PeersOptions;
  /** When each process first failed to answer. An answer removes the entry. */
  readonly #silentSinceMsById = new Map<string, number>();

  constructor(options: PeersOptions) {
    this.#options = options;
  }

  /**
   * A process that has been silent for longer than a lease lasts, and still has its lease. So it lives, but cannot be
   * contacted.
   */
  get unreachable(): Process | undefined {
    const { lease, clock } = this.#options;
    return lease.others.find(({ id }) => {
      const sinceMs = this.#silentSinceMsById.get(id);
      return sinceMs !== undefined && steadyNow(clock) - sinceMs > OWNER_WAIT_MS;
    });
  }

  /** The least loaded of the other processes that have room and are not silent. `others` is sorted by load. */
  get roomiest(): Process | undefined {
    const { others } = this.#options.lease;
    return others.find(({ id, load }) => load < FULL_LOAD && !this.#silentSinceMsById.has(id));
  }

  /**
   * Sends a request that needs only an answer. Resolves with undefined if the process is silent, or does not own the
   * team. If it answers with an error, this throws that.
   */
  async ask<Result>(to: ProcessAddress, request: Request): Promise<{ result: Result } | undefined> {
    const answered = await this.open<Result>(to, request);
    // The caller need not wait until the link has closed, and closing never rejects.
    void answered?.rest.close();
    return answered;
  }

  /** Works like `ask`, but leaves the link open as `rest`, for the frames of a client. The caller must end it. */
  async open<Result>(
    to: ProcessAddress,
    request: Request,
  ): Promise<{ result: Result; rest: Channel } | undefined> {
    // A failure of the link counts as silence, which `unreachable` reports if it lasts.
    const received = await this.#exchange<Result>(to, request).catch(() => undefined);
    if (received === undefined) {
      if (!this.#silentSinceMsById.has(to.id))
        this.#silentSinceMsById.set(to.id, steadyNow(this.#options.clock));
      return undefined;
    }
    this.#silentSinceMsById.delete(to.id);

    const { value: answer, rest } = received;
    const { result, error, hasMoved } = answer;
    if (error === undefined && !hasMoved) return { result: result as Result, rest };

    void rest.close();
    if (error !== undefined) throw new LatticeError(error.code, error.message, { details: error.details });
    return undefined;
  }

  /**
   * Contacts all other processes, and tells them that the operator has changed these accounts. Resolves with one list
   * for each that has answered: the addresses that it announces to clients. An *account* here is a customer. A call
   * without accounts is the regular check that all processes are reachable and announce the same addresses.
   */
  async greet(accounts: readonly string[] = []): Promise<string[][]> {
    const { others } = this.#options.lease;
    // This method runs regularly, so it also forgets the processes that have died.
    for (const id of this.#silentSinceMsById.keys()) {
      const hasLease = others.some((other) => other.id === id);
      if (!hasLease) this.#silentSinceMsById.delete(id);
    }

    // A process that fails here needs no retry, because each also reads its accounts again every few seconds.
    const answers = await Promise.allSettled(
      others.map((other) => this.ask<string[]>(other, { kind: "hello", accounts })),
    );
    return answers.flatMap((each) => (each.status === "fulfilled" && each.value ? [each.value.result] : []));
  }

  /** Resolves with undefined if the link ends without an answer. */
  async #exchange<Result>(
    to: ProcessAddress,
    request: Request,
  ): Promise<Received<Answer<Result>> | undefined> {
    const { links, lease } = this.#options;
    const link = await links.open(to.address);
    const from = { id: lease.id ?? NO_PROCESS_ID, address: links.address };
    // Another process may have that address by now. It then sees from `to` that it is not meant, and aborts the link.
    await sendJson(link, { ...request, from, to: to.id });

    const received = await readJson<Answer<Result>>(link);
    if (received === undefined) link.abort();
    return received;
  }
}
