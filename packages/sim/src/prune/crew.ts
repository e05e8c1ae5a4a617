/** The members that share a pruned store, their time, and the model of what they have done. */
import { createGenesis, type Tip } from "@lattice/kernel";
import { kvstore } from "@lattice/kvstore";
import { HybridClock, LatticeError, sha256, signerFromSeed, utf8, type Signer } from "@lattice/model";
import type { StoreType } from "@lattice/store";
import { Prng } from "../prng.ts";
import { EventQueue, settled } from "../scheduler.ts";
import { ClockError, SimClock } from "../sim-clock.ts";
import { Trace } from "../trace.ts";
import { Violation } from "../violation.ts";
import { Chronicle, type Write } from "./chronicle.ts";
import { Member, type MemberOptions } from "./member.ts";
import { WINDOW_MS, type Deed, type PrunePlan } from "./prune-plan.ts";
import { tally } from "./tally.ts";

const NAMES = ["ann", "ben", "cara", "dan"];
/** A writer that has no machine. Deeds make up its writes. */
export const LIAR = "liar";
/** No deed may take more. */
const STEP_COUNT_MAX = 100_000;

/** One deed of a plan, with its members. */
export interface Turn extends Pick<Deed, "upset" | "upsetStep"> {
  readonly crew: Crew;
  readonly member: Member;
  /** Never the same as `member`. */
  readonly other: Member;
  readonly random: Prng;
}

export class Crew {
  readonly #options: Omit<MemberOptions, "name" | "signer">;
  readonly #due = new Map<number, () => void>();
  readonly plan: PrunePlan;
  readonly queue = new EventQueue();
  readonly trace: Trace;
  readonly chronicle = new Chronicle();
  readonly type: StoreType;
  readonly members: readonly Member[];
  /** Whether the liar has written. The model cannot tell what it has seen. */
  hasLies = false;
  /** Whether an admin has signed a snapshot with false rows. The model cannot tell what that has. */
  hasForgery = false;
  /** Whether a joined span has covered a write that its snapshot was not made from. */
  hasHiddenFork = false;
  /** The spans of two branches have overlapped. */
  hasOverlap = false;
  /** Lies that every member must reject, whatever it has. */
  readonly unsound = new Set<Write>();
  /** The citations of each lie that have another author or number than their write. */
  readonly falseCitations = new Map<Write, readonly Tip[]>();
  #valueCount = 0;

  constructor(plan: PrunePlan, options: { keepsTimeline: boolean }) {
    const { queue: scheduler } = this;
    const random = new Prng(BigInt(`0x${plan.seed}`));
    const type = plan.type === "tally" ? tally : kvstore;
    const hlc = new HybridClock(new SimClock({ scheduler, error: new ClockError(), owner: "genesis" }));
    const founder = { signer: signerOf(NAMES[0]!), hlc, random };
    const root = createGenesis({ ...founder, type: kvstore });
    const child = createGenesis({ ...founder, type, parent: root.hash, windowMs: WINDOW_MS });
    this.plan = plan;
    this.type = type;
    this.trace = new Trace(options);
    this.#options = { scheduler, random, type, genesis: { root, child } };
    this.members = NAMES.slice(0, plan.roles.length + 1).map((name) => this.newMember(name));
  }

  newMember(name: string): Member {
    return new Member({ ...this.#options, name, signer: signerOf(name) });
  }

  /** No value contains another. */
  newValue(): Uint8Array {
    return utf8(`<secret ${++this.#valueCount}>`);
  }

  tell(who: { name: string } | undefined, text: string): void {
    this.trace.tell(this.queue.nowMs, who?.name ?? "all", text);
  }

  /** Returns a function that cancels it. */
  afterSteps(count: number, run: () => void): () => void {
    const at = this.queue.stepCount + count + 1;
    this.#due.set(at, run);
    return () => this.#due.delete(at);
  }

  /** Runs the simulation until the work has ended. */
  async finish(work: Promise<unknown>): Promise<void> {
    const state = { isOver: false };
    const ending = work.finally(() => (state.isOver = true));
    // It is awaited after the loop.
    ending.catch(() => undefined);
    await settled();
    for (let count = 0; !state.isOver; count++) {
      if ((await this.queue.step()) === undefined || count > STEP_COUNT_MAX)
        throw new Violation("stuck", "a deed does not end");
      const due = this.#due.get(this.queue.stepCount);
      due?.();
      if (due !== undefined) await settled();
    }
    await ending;
  }

  pause(ms: number): Promise<void> {
    return new Promise((resolve) => void this.queue.after(ms, "pause", resolve));
  }
}

const signers = new Map<string, Signer>();

/** The same in all seeds, because making a key takes as long as many writes. */
export function signerOf(name: string): Signer {
  if (!signers.has(name)) signers.set(name, signerFromSeed(seedOfName(name)));
  return signers.get(name)!;
}

export function seedOfName(name: string): Uint8Array {
  return sha256(utf8(name));
}

/** Resolves with the error if it has one of these codes. */
export async function refusal(
  work: Promise<unknown>,
  codes: readonly LatticeError["code"][],
): Promise<LatticeError | undefined> {
  try {
    await work;
    return undefined;
  } catch (error) {
    if (error instanceof LatticeError && codes.includes(error.code)) return error;
    throw error;
  }
}
