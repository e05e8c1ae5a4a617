/** What a liar needs of the simulated world around it. */
import type { Authors } from "../checks/authors.ts";
import type { Machine } from "../machine.ts";
import type { SimNetwork } from "../network/sim-network.ts";
import type { Scheduler } from "../scheduler.ts";
import type { Trace } from "../trace.ts";
import type { Violation } from "../violation.ts";

/** A member or a keeper. */
export type Victim = Pick<Machine, "name" | "key" | "node" | "storeOf">;

export interface Arena {
  readonly queue: Scheduler;
  readonly network: SimNetwork;
  readonly trace: Trace;
  /** The time that a correct clock shows. */
  readonly wallMs: number;
  readonly honest: readonly Victim[];
  /** Set if the world checks who has written each intention. */
  readonly authors?: Pick<Authors, "isLiar" | "mayBeCut">;
  tell(who: Machine, text: string): void;
  fail(violation: Violation): void;
}
