/**
 * Raises etcd's NOSPACE alarm if this member's disk is nearly full or its state reaches the quota. The
 * cluster then refuses writes.
 *
 * The monitor disarms its alarm once there is space again. One that an administrator has raised stays.
 */
import { statfs } from "node:fs/promises";
import { etcdserverpb, EtcdError } from "@lattice/etcd-proto";
import { LatticeError } from "@lattice/model";
import type { MemberId } from "@lattice/raft";
import { DISK_RESERVE_BYTES, DISK_WATCH_MS } from "../limits.ts";
import { roomAdvice } from "../repair/room-advice.ts";
import type { EtcdMachine } from "../machine/etcd-machine.ts";
import { RequestKind } from "../machine/request.ts";
import type { Log } from "../member/options.ts";
import type { RaftMemberPort } from "../member/raft-member-port.ts";
import { StateSize } from "./state-size.ts";

export interface SpaceMonitorOptions {
  readonly self: MemberId;
  readonly directory: string;
  readonly machine: Pick<EtcdMachine, "alarms" | "storage" | "checkpoint" | "keys">;
  readonly quotaBytes: number;
  readonly port: Pick<RaftMemberPort, "proposeOwn">;
  readonly log: Log;
  /** Ends this member. */
  readonly fail: (error: LatticeError) => void;
  /** The alarm is raised if fewer bytes are free. Default: `DISK_RESERVE_BYTES`. */
  readonly reserveBytes?: number | undefined;
}

const { AlarmRequest, AlarmType } = etcdserverpb;
const { NOSPACE } = AlarmType;
const { ACTIVATE, DEACTIVATE } = etcdserverpb.AlarmRequest_AlarmAction;

/** The alarm is disarmed only when this many times the reserve is free, so that it does not flap. */
const DISARM_FACTOR = 2;
/** Likewise, the state must have shrunk to this part of its quota. */
const DISARM_PART = 0.9;

export class SpaceMonitor {
  readonly size: StateSize;
  readonly #options: SpaceMonitorOptions;
  readonly #reserveBytes: number;
  readonly #timer: NodeJS.Timeout;
  /** Why this member has raised its alarm; for the quota, at which size. */
  #cause: "disk" | number | undefined;
  #isProposing = false;
  #isClosed = false;
  /** The measurements that follow compactions. They run one after another. */
  #polls: Promise<void> = Promise.resolve();

  constructor(options: SpaceMonitorOptions) {
    this.#options = options;
    this.size = new StateSize(options);
    this.#reserveBytes = options.reserveBytes ?? DISK_RESERVE_BYTES;
    // The reason for an alarm is not stored. If the quota is not exceeded after a restart, it was the disk.
    if (this.#isRaised) this.#cause = this.size.isExceeded ? this.size.countedBytes : "disk";
    this.#timer = setInterval(() => void this.poll(), DISK_WATCH_MS);
    this.#timer.unref();
  }

  /** Throws `noSpace` if any member has raised the alarm, or if `bytes` more would exceed the quota. */
  check(bytes: number): void {
    if (this.#options.machine.alarms.some(({ alarm }) => alarm === NOSPACE)) throw EtcdError.of("noSpace");
    if (this.size.hasRoomFor(bytes)) return;
    // A checkpoint may have ended since the last measurement.
    this.size.measure();
    if (this.size.hasRoomFor(bytes)) return;
    const { countedBytes } = this.size;
    this.#cause = countedBytes;
    const state = `the state has ${countedBytes} of the ${this.#options.quotaBytes} bytes of its quota`;
    void this.#turn(true, `${state}: delete keys and compact, or raise --quota-backend-bytes`);
    throw EtcdError.of("noSpace");
  }

  /** To be called after requests were applied. */
  applied(changes: { readonly hasSwept: boolean }): void {
    this.size.applied(changes);
    if (changes.hasSwept && !this.#options.machine.keys.isSweeping) void this.swept();
  }

  /** Resolves when the space that a compaction has freed counts, which takes a checkpoint. */
  swept(): Promise<void> {
    this.#polls = this.#polls.then(async () => {
      if (this.#isClosed) return;
      // The Raft node meets the same error in its own checkpoint.
      await this.#options.machine.checkpoint().catch(() => {});
      await this.poll();
    });
    return this.#polls;
  }

  /** Measures disk and state, and raises or disarms the alarm. */
  async poll(): Promise<void> {
    const { directory, fail } = this.#options;
    try {
      this.size.measure();
    } catch (error) {
      // Nobody awaits a poll, so an error would crash the process before it marks a lost directory.
      return fail(LatticeError.from(error));
    }
    const free = (await freeBytes(directory)) ?? Infinity;
    if (this.#isProposing) return;
    if (this.#isRaised) {
      if (this.#cause === "disk" && this.size.isExceeded) this.#cause = this.size.countedBytes;
      if (free <= DISARM_FACTOR * this.#reserveBytes || !this.#hasRoomAgain) return;
      const what = this.#cause === "disk" ? `the disk of ${directory}` : "the quota";
      return await this.#turn(false, `${what} has space again`);
    }
    this.#cause = free < this.#reserveBytes ? "disk" : undefined;
    if (this.#cause === undefined) return;
    await this.#turn(
      true,
      `the disk of ${directory} has ${free} bytes left: writes are refused until there is space${roomAdvice(directory)}`,
    );
  }

  get #hasRoomAgain(): boolean {
    const cause = this.#cause;
    const { countedBytes } = this.size;
    if (typeof cause !== "number") return cause === "disk";
    return countedBytes < cause && countedBytes <= DISARM_PART * this.#options.quotaBytes;
  }

  close(): void {
    this.#isClosed = true;
    clearInterval(this.#timer);
  }

  /** Whether this member's own alarm is on. */
  get #isRaised(): boolean {
    const { machine, self } = this.#options;
    return machine.alarms.some(({ memberID, alarm }) => alarm === NOSPACE && memberID === BigInt(self));
  }

  async #turn(isOn: boolean, why: string): Promise<void> {
    const { port, self, log } = this.#options;
    if (this.#isProposing || this.#isRaised === isOn) return;
    this.#isProposing = true;
    log("warn", why);
    const action = isOn ? ACTIVATE : DEACTIVATE;
    const request = AlarmRequest.toBinary({ action, memberID: BigInt(self), alarm: NOSPACE });
    // If this fails, the next `poll` tries again.
    await port.proposeOwn(RequestKind.ALARM, request).catch(() => {});
    this.#isProposing = false;
  }
}

/** Undefined if the system cannot tell. */
async function freeBytes(directory: string): Promise<number | undefined> {
  try {
    const { bavail, bsize } = await statfs(directory);
    return bavail * bsize;
  } catch {
    return undefined;
  }
}
