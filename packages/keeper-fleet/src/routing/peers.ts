/** Sends requests to the other processes, and notices those that have a lease but do not answer. Service. */
import { LatticeError, steadyNow, type Clock } from "@lattice/model";
import type { Channel } from "@lattice/net";
import { OWNER_WAIT_MS } from "../limits.ts";
import type { Lease, Process } from "../owners/lease.ts";
import type { Entrance } from "../owners/owned-team.ts";
import type { Links } from "./links.ts";
import { readJson, sendJson, type Answer, type Request } from "./requests.ts";

interface PeersOptions {
  readonly links: Links;
  readonly lease: Lease;
  readonly clock: Clock;
}

export class Peers {
  readonly #options: PeersOptions;
  /** Since when each process has failed to answer. */
  readonly #silentMs = new Map<string, number>();

  constructor(options: PeersOptions) {
    this.#options = options;
  }

  /** One that cannot have died, because it has been silent for longer than its lease would have lasted. */
  get unreachable(): Process | undefined {
    const { lease, clock } = this.#options;
    return lease.others.find(
      ({ id }) => steadyNow(clock) - (this.#silentMs.get(id) ?? Infinity) > OWNER_WAIT_MS,
    );
  }

  /** The one with the most room, if any has some. */
  get roomiest(): Process | undefined {
    return this.#options.lease.others.find(({ id, load }) => load < 1 && !this.#silentMs.has(id));
  }

  /** Undefined if the process does not answer, or does not own the team. Throws its error. The caller must end `rest`. */
  async open<Result>(to: Entrance, request: Request): Promise<{ result: Result; rest: Channel } | undefined> {
    // `unreachable` reports that.
    const answered = await this.#exchange<Result>(to, request).catch(() => undefined);
    if (answered === undefined)
      return void this.#silentMs.set(to.id, this.#silentMs.get(to.id) ?? steadyNow(this.#options.clock));
    this.#silentMs.delete(to.id);
    const { result, error, hasMoved } = answered.value;
    if (error === undefined && !hasMoved) return { result: result as Result, rest: answered.rest };
    void answered.rest.close();
    if (error === undefined) return undefined;
    throw new LatticeError(error.code, error.message, { details: error.details });
  }

  async ask<Result>(to: Entrance, request: Request): Promise<{ result: Result } | undefined> {
    const answered = await this.open<Result>(to, request);
    void answered?.rest.close();
    return answered;
  }

  /** Resolves with the outside addresses of each process that has answered. */
  async greet(accounts: readonly string[] = []): Promise<string[][]> {
    const { others } = this.#options.lease;
    for (const id of this.#silentMs.keys())
      if (!others.some((other) => other.id === id)) this.#silentMs.delete(id);
    const answers = await Promise.allSettled(
      others.map((other) => this.ask<string[]>(other, { kind: "hello", accounts })),
    );
    return answers.flatMap((each) => (each.status === "fulfilled" && each.value ? [each.value.result] : []));
  }

  async #exchange<Result>(to: Entrance, request: Request): ReturnType<typeof readJson<Answer<Result>>> {
    const { links, lease } = this.#options;
    const link = await links.open(to.address);
    await sendJson(link, { ...request, from: { id: lease.id ?? "", address: links.address }, to: to.id });
    const answered = await readJson<Answer<Result>>(link);
    if (answered === undefined) link.abort();
    return answered;
  }
}
