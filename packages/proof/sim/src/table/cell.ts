/**
 * The world `table` tries each operation in each situation. Think of a table with a row for each operation, and a column for each
 * situation: a *cell* is one test case of it, such as "a writer signs out on their only device while the keeper is down".
 */

/** All values have different names, so a list of them names a cell. */
export const SITUATIONS = {
  /** `renewed` is a writer who has lost their phrase and made a new one. `renewedOwner` has also founded the team. */
  person: ["owner", "writer", "reader", "removed", "left", "readmitted", "renewed", "renewedOwner"],
  /**
   * The device that they use: their only one; the first of two, whose second is running or off; one that they have just
   * recovered; or one that was off while they lost their other device, and recovered on a third.
   */
  device: ["only", "secondRuns", "secondOff", "recovered", "behind"],
  keeper: ["up", "down", "restored", "replaced", "none"],
  /** What they give as their phrase. A person with a passkey has never seen the words. */
  secret: ["right", "wrong", "missing", "earlier", "passkey", "boundPasskey", "deletedPasskey"],
  edge: ["app", "command"],
} as const;

export type Situation = { readonly [Name in keyof typeof SITUATIONS]: (typeof SITUATIONS)[Name][number] };

/** One test case: an operation, and the situation in which a person tries it. */
export interface Cell extends Situation {
  readonly operation: string;
  /** The person passes no option, gives up at a refusal, and ignores every warning. */
  readonly isHeedless: boolean;
}

/** The last value in the name of a heedless person's cell. */
export const HEEDLESS = "heedless";

export function valuesOf({ operation, person, device, keeper, secret, edge, isHeedless }: Cell): string[] {
  return [operation, person, device, keeper, secret, edge, ...(isHeedless ? [HEEDLESS] : [])];
}

/** Such as `signOut,writer,only,down,right,app`. */
export function nameOf(cell: Cell): string {
  return valuesOf(cell).join(",");
}

export function hasNewPhrase({ person }: Situation): boolean {
  return person === "renewed" || person === "renewedOwner";
}

export function hasPasskey({ secret }: Situation): boolean {
  return secret === "passkey" || secret === "boundPasskey" || secret === "deletedPasskey";
}

export function isOut({ person }: Situation): boolean {
  return person === "removed" || person === "left";
}
