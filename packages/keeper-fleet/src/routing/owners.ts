/** Brings work to the owner of its team. The process that is asked first takes a team without one, unless it is full. Service. */
import {
  mayOpen,
  type CallName,
  type CallRequest,
  type CallResult,
  type ProcessParts,
} from "@lattice/keeper/internal";
import { fromHex, LatticeError, steadyNow, type Clock } from "@lattice/model";
import { OWNER_WAIT_MS, RETRY_MS } from "../limits.ts";
import type { Lease, Process } from "../owners/lease.ts";
import type { SharedAccounts } from "../owners/shared-accounts.ts";
import type { OwnedTeam } from "../owners/owned-team.ts";
import type { OwnedTeams } from "../owners/owned-teams.ts";
import type { Peers } from "./peers.ts";

interface OwnersOptions extends ProcessParts {
  readonly ownedTeams: OwnedTeams;
  readonly accounts: SharedAccounts;
  readonly peers: Peers;
  readonly lease: Lease;
  readonly clock: Clock;
  readonly load: () => number;
}

/** Undefined if the team has moved meanwhile, so that the work is tried again. */
type Attempt<Result> = Promise<{ readonly result: Result } | undefined>;

export interface TeamTask<Result> {
  readonly by: "team" | "store";
  readonly hash: string;
  /** If none of these may open the team, it counts as unknown. Otherwise strangers could make processes load teams. */
  readonly passes?: readonly Uint8Array[] | undefined;
  readonly creates?: boolean;
  readonly isWanted?: () => boolean;
  /** Without a owned, there is no such team. */
  here(owned: OwnedTeam | undefined): Attempt<Result>;
  there(owner: Process, team: string): Attempt<Result>;
}

export class Owners {
  readonly #options: OwnersOptions;

  constructor(options: OwnersOptions) {
    this.#options = options;
  }

  call<Name extends CallName>(name: Name, request: CallRequest<Name>): Promise<CallResult<Name>> {
    return this.run({
      by: "team",
      hash: request.id,
      passes: "peer" in request ? [fromHex(request.peer)!] : undefined,
      creates: name === "add",
      here: (owned) => this.callHere(name, request, owned),
      there: (owner) => this.#options.peers.ask(owner, { kind: "call", name, request }),
    });
  }

  /** What the call has changed in the record is durable before it returns. */
  async callHere<Name extends CallName>(
    name: Name,
    request: CallRequest<Name>,
    owned: OwnedTeam | undefined,
  ): Attempt<CallResult<Name>> {
    const { calls, teams, accounts, clock } = this.#options;
    using _ = owned?.pin();
    if (name === "add") await accounts.learn([(request as CallRequest<"add">).grant.account]);
    if (owned?.hasEnded === true) return undefined;
    if (owned !== undefined && name === "add") owned.usedMs = clock.now();
    const [outcome] = await Promise.allSettled([calls[name](request)]);
    await teams.inTurn(request.id, async () => {});
    if (owned?.fence.fault !== undefined) return undefined;
    if (outcome.status === "fulfilled") return { result: outcome.value };
    // Adding a team that is on trial drops it first, which ends its owned.
    if (outcome.reason === owned?.fence.signal.reason) return undefined;
    throw LatticeError.from(outcome.reason);
  }

  /** While the owner is dead, this waits for the end of its lease. A client that was turned away would wait longer each time. */
  async run<Result>(task: TeamTask<Result>): Promise<Result> {
    const { clock, lease, teams } = this.#options;
    const endMs = steadyNow(clock) + OWNER_WAIT_MS;
    for (let pauseMs = RETRY_MS; lease.id !== undefined && !teams.signal.aborted; pauseMs *= 2) {
      const { done, freeMs = 0 } = await this.#attempt(task);
      if (done !== undefined) return done.result;
      const nowMs = steadyNow(clock);
      if (nowMs >= endMs || task.isWanted?.() === false) break;
      await new Promise<void>((resolve) =>
        clock.after(Math.min(pauseMs, Math.max(0, freeMs - nowMs) + RETRY_MS), resolve),
      );
    }
    throw new LatticeError("unavailable", "it cannot reach the data of the team now: try again");
  }

  /** `freeMs` is when the owner's lease ends. */
  async #attempt<Result>(
    task: TeamTask<Result>,
  ): Promise<{ done: Awaited<Attempt<Result>>; freeMs?: number }> {
    const { registry, ownedTeams, peers, lease, load, clock } = this.#options;
    const { by, hash, passes, creates } = task;
    const own = ownedTeams.held(by === "team" ? hash : (registry.ofStore(hash)?.id ?? ""));
    if (own !== undefined) return { done: await task.here(own) };
    const { id = hash, record, owner } = (await ownedTeams.locate(by, hash)) ?? {};
    if (!creates && (!record || (passes && !mayOpen(record, passes))))
      return { done: await task.here(undefined) };
    const other = owner ?? (load() >= 1 ? peers.roomiest : undefined);
    const freeMs = steadyNow(clock) + (owner?.leftMs ?? 0);
    if (other !== undefined && other.id !== lease.id) return { done: await task.there(other, id), freeMs };
    const taken = await ownedTeams.take(id, { creates });
    return { done: taken && (await task.here(taken)) };
  }
}
