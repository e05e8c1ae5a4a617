/** What a person can do with circles, on either edge. */
import type { CircleAccess, Problem } from "@lattice/app";

/** A named circle, or the chat of the people who have these keys. */
export type CircleRef = { readonly name: string } | { readonly keys: readonly string[] };

/** A way to open a circle that waits for a key. */
export type WayIn = "own phrase" | "wait" | "their phrase" | "add again";

export interface ShownCircle {
  readonly texts: readonly string[];
  /** The names of its present people. */
  readonly people: readonly string[];
  readonly state: CircleAccess["state"];
  /** The first way that the device names. */
  readonly wayIn: WayIn | undefined;
}

export interface CircleEdge {
  setPerson(
    team: string,
    change: { name: string; member: string; isIn: boolean; force?: boolean | undefined },
  ): Promise<Problem[]>;
  insert(team: string, circle: CircleRef, text: string): Promise<unknown>;
  clear(team: string, circle: CircleRef): Promise<unknown>;
  unlock(team: string, phrase: string): Promise<Problem[]>;
  show(team: string, circle: CircleRef): Promise<ShownCircle>;
}
