import type { ChaosWorld } from "../chaos-world.ts";

export interface Fault {
  readonly name: string;
  /** Relative frequency. */
  readonly weight: number;
  /** Set if every member must go on renewing leases during this fault. */
  readonly sparesLeases?: boolean;
  /** Whether it waits until all other faults are undone, and keeps new ones away. */
  readonly isAlone?: boolean;
  /** Logs the fault and returns how to undo it. Undefined if it is not possible now. */
  begin(world: ChaosWorld, draw: Draw): Promise<Undo | undefined>;
}

export type Undo = () => Promise<void>;

/** Random numbers that do not depend on the state of the cluster, so a seed always gives the same ones. */
export interface Draw {
  readonly forMs: number;
  /** From 0 to below `bound`. */
  pick(bound: number): number;
}
