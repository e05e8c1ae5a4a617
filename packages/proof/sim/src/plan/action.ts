/**
 * The events of a simulation as data, so that a plan can be printed, shortened and repeated.
 *
 * Machines and stores have numbers. Actions that are impossible when their time comes are skipped, for
 * example because the machine is off. So any part of a plan is a valid plan.
 */
import type { Change, Holiday } from "../churn/change.ts";
import type { Conditions } from "../network/conditions.ts";
import type { Place } from "../network/places.ts";

export type Deed =
  | { readonly kind: "write"; readonly machine: number; readonly store: number; readonly seed: number }
  | {
      readonly kind: "create";
      readonly machine: number;
      /** The number by which other actions refer to this store. */
      readonly store: number;
      readonly workload: number;
      readonly parent?: number;
    }
  | { readonly kind: "join"; readonly machine: number; readonly store: number; readonly role: number }
  | { readonly kind: "sync"; readonly machine: number; readonly store: number }
  /** An admin raises the schema of the store's type. */
  | { readonly kind: "upgrade"; readonly machine: number; readonly store: number }
  | { readonly kind: "verify"; readonly machine: number; readonly store: number };

export type MachineFault =
  | { readonly kind: "stop"; readonly machine: number; readonly forMs: number }
  /** Like `stop`, but the machine restarts with the updated software. */
  | { readonly kind: "update"; readonly machine: number; readonly forMs: number }
  | { readonly kind: "kill"; readonly machine: number; readonly forMs: number }
  | { readonly kind: "power-cut"; readonly machine: number; readonly forMs: number }
  | { readonly kind: "disk-full"; readonly machine: number; readonly forMs: number }
  | { readonly kind: "disk-failing"; readonly machine: number; readonly forMs: number }
  | { readonly kind: "disk-slow"; readonly machine: number; readonly forMs: number; readonly flushMs: number }
  | { readonly kind: "restore"; readonly machine: number; readonly afterMs: number }
  | { readonly kind: "copy"; readonly machine: number; readonly forMs: number }
  | { readonly kind: "wipe"; readonly machine: number }
  | { readonly kind: "leave"; readonly machine: number }
  | {
      readonly kind: "rebuild";
      readonly machine: number;
      readonly store: number;
      readonly killAfterMs?: number;
    }
  /** A record of the log is damaged while the machine is off. Then the store is rebuilt. */
  | {
      readonly kind: "rot";
      readonly machine: number;
      readonly store: number;
      readonly seed: number;
      readonly killAfterMs?: number;
    }
  | { readonly kind: "clock-jump"; readonly machine: number; readonly byMs: number }
  /** The clock is wrong for a while and is then corrected. */
  | { readonly kind: "clock-wrong"; readonly machine: number; readonly byMs: number; readonly forMs: number }
  | { readonly kind: "clock-drift"; readonly machine: number; readonly rate: number };

export type NetworkFault =
  /**
   * Machines on different sides cannot reach each other. If `oneWay`, only packets from a lower to a higher
   * side are lost.
   */
  | {
      readonly kind: "partition";
      readonly sides: readonly number[];
      readonly bridge?: number;
      readonly oneWay: boolean;
      /** Channels break and dials fail at once, without a timeout. */
      readonly isNoticed?: boolean;
      readonly forMs: number;
      /** How often the partition occurs during `forMs`. */
      readonly flaps: number;
    }
  | { readonly kind: "weather"; readonly conditions: Conditions; readonly forMs: number }
  | {
      readonly kind: "bad-way";
      readonly from: number;
      readonly to: number;
      readonly conditions: Conditions;
      readonly forMs: number;
    }
  /** The machine goes to another network and gets a new address. */
  | { readonly kind: "move"; readonly machine: number; readonly place: Place }
  | { readonly kind: "storm"; readonly times: number; readonly everyMs: number };

export type Attack = {
  readonly kind: "attack";
  readonly machine: number;
  readonly victim: number;
  /** The liar in whose name it writes. Default: itself. */
  readonly accomplice?: number;
  readonly store: number;
  readonly name: string;
  readonly seed: number;
};

export type Action = { readonly atMs: number } & (
  | Deed
  | MachineFault
  | NetworkFault
  | Attack
  | Change
  | Holiday
);

export interface Plan {
  readonly seed: string;
  readonly machineCount: number;
  /** The number of malicious machines. They are the last ones. */
  readonly liarCount: number;
  /** Machines that begin with the software before the update. */
  readonly outdated?: readonly number[];
  /** Whether the stores are of the type `core:rows`, instead of key-value stores and logs. */
  readonly hasRows?: boolean;
  /** When all faults stop and the nodes must recover. */
  readonly untilMs: number;
  readonly weather: Conditions;
  readonly actions: readonly Action[];
}

/** Sorts by time. Actions with the same time keep their order. */
export function inOrder(actions: readonly Action[]): Action[] {
  return actions.toSorted((a, b) => a.atMs - b.atMs);
}

export const CHANGE_KINDS: ReadonlySet<string> = new Set([
  "role",
  "readmit",
  "depart",
  "archive",
  "unarchive",
  "invite",
]);

export function hasChurn({ actions }: Plan): boolean {
  return actions.some((action) => CHANGE_KINDS.has(action.kind) || "accomplice" in action);
}
