/**
 * Describes the values that certainly pass an app's schema, so that a node can count most rows without the app. Core; no
 * I/O.
 *
 * A schema is a function that only the app can run. So a description may leave out any value, and the node then asks the
 * app about it. It must never include a value that fails.
 */
import type { Scalar } from "../query.ts";

/** A value is accepted if any one part describes it. */
export interface Accepted {
  /** A row may lack the field. */
  readonly mayLack?: boolean;
  readonly isAny?: boolean;
  readonly values?: readonly Scalar[];
  /** The lengths are in UTF-16 code units, and include their bounds. */
  readonly texts?: { readonly min?: number; readonly max?: number };
  /** The values of an `order()` field. */
  readonly ranks?: boolean;
  /** The bounds are not included. A whole number must be a safe integer. */
  readonly numbers?: { readonly above?: number; readonly below?: number; readonly isWhole?: boolean };
  /** Arrays and sets, if all their elements are accepted. */
  readonly elements?: Accepted;
}

/** A rank never ends in a zero. Otherwise "1" and "10" would be the same fraction, with no room between them. */
export const RANK: RegExp = /^[\da-z]*[1-9a-z]$/;
