/**
 * A member that starts again whenever its data is damaged.
 *
 *  - A damaged state is set aside. The member rebuilds it from its log, or fetches another (`repair-state.ts`).
 *  - With a log that is damaged or went backwards, the cluster replaces the member (`replace-damaged.ts`).
 */
import { join, resolve, sep } from "node:path";
import { LatticeError } from "@lattice/model";
import type { MemberId } from "@lattice/raft";
import { historyFaultOf, systemMonotonicClock as clock } from "@lattice/raft-node";
import type { ClaimedDirectory } from "@lattice/storage";
import { isInPlace, lostDirectoryError, markAsLost, watchDirectory } from "../disk/lost-directory.ts";
import { DAMAGES_MAX, DAMAGES_MS } from "../limits.ts";
import { loadIdentity, type MemberIdentity } from "../member/start/claim-directory.ts";
import { openMachine } from "../member/start/open-machine.ts";
import type { ClusterMemberOptions } from "../member/options.ts";
import { replaceDamaged, type Damage } from "./replace-damaged.ts";
import { runMember } from "../member/start/run-member.ts";
import type { ClusterMember, ClusterMemberStatus, Ended } from "../member/running-member.ts";
import type { TimedMachine } from "../member/timed-machine.ts";
import type { Timing } from "../member/timing.ts";
import { loadOrRecoverIdentity } from "../recovery/force-new-cluster.ts";
import { putStateBack, setStateAside } from "./damaged-state.ts";
import { Damages } from "./damages.ts";
import { isBeyondRepair } from "./repair-state.ts";
import { withRoomAdvice } from "./room-advice.ts";

const STOPPED: Ended = { reason: "stopped", message: "stopped" };

export class RepairingMember implements ClusterMember {
  #options: ClusterMemberOptions & Timing;
  readonly #lock: ClaimedDirectory;
  readonly #damages = new Damages();
  readonly #stopping = new AbortController();
  #damagedAtMs: number[] = [];
  #current!: ClusterMember;
  /** Resolves when the current member has a successor, or with false when there is none. */
  #next!: Promise<boolean>;
  #ended!: Promise<Ended>;

  private constructor(options: ClusterMemberOptions & Timing, lock: ClaimedDirectory) {
    this.#options = options;
    this.#lock = lock;
  }

  /** Once it has started, the member releases the lock when it ends. */
  static async start(options: ClusterMemberOptions & Timing, lock: ClaimedDirectory): Promise<ClusterMember> {
    const member = new RepairingMember(options, lock);
    member.#current = await member.#start(undefined);
    member.#ended = member.#superviseInPlace().finally(() => lock.release());
    return member;
  }

  get id(): MemberId {
    return this.#current.id;
  }

  get clusterId(): number {
    return this.#current.clusterId;
  }

  get name(): string {
    return this.#current.name;
  }

  get ports(): ClusterMember["ports"] {
    return this.#current.ports;
  }

  get ended(): Promise<Ended> {
    return this.#ended;
  }

  status(): ClusterMemberStatus {
    return this.#current.status();
  }

  async ready(): Promise<boolean> {
    for (;;) {
      const next = this.#next;
      if (await this.#current.ready()) return true;
      if (!(await next)) return false;
    }
  }

  async stop(options?: { readonly transfer?: boolean }): Promise<void> {
    this.#stopping.abort();
    await Promise.all([this.#current.stop(options), this.#ended]);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  /** Never rejects. A lost directory is the cause of whatever else has ended the member. */
  async #superviseInPlace(): Promise<Ended> {
    const { dataDirectory } = this.#options;
    const error = lostDirectoryError(dataDirectory);
    using _ = watchDirectory(this.#lock, clock, () => this.#damages.report(error));
    const ended = await this.#supervise();
    if (isInPlace(this.#lock)) return ended;
    markAsLost(dataDirectory);
    return ended.reason === "failed" ? { reason: "failed", message: error.message, error } : ended;
  }

  /** Never rejects. */
  async #supervise(): Promise<Ended> {
    const { client, peer, log } = this.#options;
    const { ports } = this.#current;
    this.#options = {
      ...this.#options,
      client: { ...client, port: client.port || ports.client },
      peer: { ...peer, port: peer.port || ports.peer },
    };
    const { signal } = this.#stopping;
    for (;;) {
      const next = Promise.withResolvers<boolean>();
      this.#next = next.promise;
      try {
        const ended = await this.#current.ended;
        if (ended.error?.code !== "corrupt" || signal.aborted || !isInPlace(this.#lock)) return ended;
        this.#current = await this.#startAfter(ended.error);
        if (signal.aborted) await this.#current.stop();
        next.resolve(true);
      } catch (cause) {
        if (signal.aborted) return STOPPED;
        const error = LatticeError.from(withRoomAdvice(cause, this.#options.dataDirectory));
        log?.("error", error.message);
        return { reason: "failed", message: error.message, error };
      } finally {
        next.resolve(false);
      }
    }
  }

  async #startAfter(error: LatticeError): Promise<ClusterMember> {
    const damage = this.#damages.take();
    if (historyFaultOf(error) !== "rolled-back")
      return this.#start(damage ?? (this.#isOfLog(error) ? undefined : error));
    // Such a log opens without an error, so the next start would not notice.
    using _ = keepProcessAlive();
    await this.#replace({ identity: await loadIdentity({ ...this.#options, initial: undefined }), error });
    return await this.#start(undefined);
  }

  /** `known` is damage of the state that ended the last run. */
  async #start(known: LatticeError | undefined): Promise<ClusterMember> {
    const options = this.#options;
    const damages = this.#damages;
    using _ = keepProcessAlive();
    for (let damage = known; ;) {
      // A repair in another directory would begin from nothing, or change that directory's data.
      if (!isInPlace(this.#lock)) throw lostDirectoryError(options.dataDirectory);
      const aside = damage && { damage, kept: this.#setAside(damage) };
      const identity = await this.#soundIdentity();
      let machine: TimedMachine | undefined;
      try {
        machine = openMachine(options, damages.report);
        const { signal } = this.#stopping;
        const fetchedCount = damages.repairCount;
        const member = await runMember({ options, identity, lock: this.#lock, machine, damages, signal });
        if (damage !== undefined && damages.repairCount === fetchedCount) {
          damages.repairCount += 1;
          options.log?.("info", "is repaired: it rebuilds its state from its own log");
        }
        return member;
      } catch (cause) {
        const error = LatticeError.from(cause);
        if (error.code !== "corrupt") throw error;
        if (isBeyondRepair(error)) throw this.#giveUp(error, aside);
        damage = damages.take() ?? (machine === undefined ? error : undefined);
        if (damage !== undefined) continue;
        this.#count(error);
        await this.#replace({ identity, error }, machine!.members);
      }
    }
  }

  /** Finishes the replacement of a damaged member if an earlier process began it. */
  async #soundIdentity(): Promise<MemberIdentity> {
    const options = this.#options;
    const identity = await loadOrRecoverIdentity(options);
    if (identity.replacedBy === undefined) return identity;
    const error = new LatticeError(
      "corrupt",
      `the log in ${options.dataDirectory} is damaged or went backwards`,
    );
    return this.#replace({ identity, error });
  }

  /** `rows` are the members in the state, which may be newer than those in `cluster.json`. */
  #replace(
    damage: Pick<Damage, "identity" | "error">,
    rows: Damage["members"] = [],
  ): Promise<MemberIdentity> {
    const members = rows.length > 0 ? rows : damage.identity.known.rows;
    return replaceDamaged({ ...damage, members, options: this.#options, signal: this.#stopping.signal });
  }

  /** Returns where the state is kept. */
  #setAside(damage: LatticeError): string {
    this.#count(damage);
    this.#damages.stateCount += 1;
    this.#damages.isRebuilt = true;
    const kept = setStateAside(this.#options.dataDirectory);
    this.#options.log?.(
      "error",
      `${damage.message}; this member moves that state to ${kept}, and tries to repair itself`,
    );
    return kept;
  }

  #count({ message, details }: LatticeError): void {
    const nowMs = clock.nowMs();
    this.#damagedAtMs = [...this.#damagedAtMs.filter((atMs) => nowMs - atMs < DAMAGES_MS), nowMs];
    if (this.#damagedAtMs.length <= DAMAGES_MAX) return;
    const advice = "the damage returns after each repair, so check the disk and the memory of this machine";
    throw new LatticeError("corrupt", `${message}; ${advice}`, { details });
  }

  /**
   * Leaves the directory as it was. Only a state whose hash differs from the majority's stays aside, because its
   * checksums are valid, and the next start would use it.
   */
  #giveUp(error: LatticeError, aside: { damage: LatticeError; kept: string } | undefined): LatticeError {
    if (aside === undefined || aside.damage.details["verdict"] !== undefined) return error;
    const { damage, kept } = aside;
    putStateBack(this.#options.dataDirectory, kept);
    const text = `${error.message}; the state was moved back, so nothing was changed`;
    return new LatticeError("corrupt", text, { details: damage.details, cause: damage });
  }

  #isOfLog({ details }: LatticeError): boolean {
    const log = resolve(join(this.#options.dataDirectory, "log"));
    return `${resolve(details["file"] ?? "")}${sep}`.startsWith(`${log}${sep}`);
  }
}

/** Between two attempts to reach the others, a member has no socket, and the timers of its clock do not count. */
function keepProcessAlive(): Disposable {
  const timer = setInterval(() => {}, DAMAGES_MS);
  return { [Symbol.dispose]: () => clearInterval(timer) };
}
