import type { Role } from "@lattice/app";
import type { Choices, Edge } from "../../year/edges/edge.ts";
import type { Cell } from "../cell.ts";
import type { Scene, Step } from "../scene.ts";

/** What a person can try. It says what a success means, and never whether a cell succeeds. */
export interface Operation {
  /** The role that it takes. A refusal of somebody with a lower role is final. */
  readonly needs?: Role;
  readonly takesPhrase?: boolean;
  /** Default: all cells. */
  readonly appliesTo?: (cell: Cell) => boolean;
  /** Gives the team circles, before the situation comes about. Apps have `circleTables` only with it. */
  readonly prepare?: (scene: Scene) => Promise<void>;
  readonly run: (scene: Scene, attempt: Attempt) => Promise<Proof | undefined | void>;
}

/**
 * Makes the call with the secret of the cell, and follows the advice of each refusal. Resolves with undefined if a
 * refusal is final.
 */
export type Attempt = <T>(
  call: (edge: Edge, choices: Choices) => Promise<T>,
  options?: Pick<Step<T>, "remedies" | "isImpossible">,
) => Promise<{ readonly result: T; readonly choices: Choices } | undefined>;

/** Checks a success that the model of members and rows does not show. It runs after everybody has synced. */
export type Proof = () => Promise<unknown>;

export type Operations = Readonly<Record<string, Operation>>;

export const inApps = ({ edge }: Cell): boolean => edge === "app";
export const withSibling = ({ device }: Cell): boolean => device !== "only";
export const withKeeper = ({ keeper }: Cell): boolean => keeper !== "none";
