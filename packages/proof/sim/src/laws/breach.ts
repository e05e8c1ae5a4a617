import type { Problem } from "@lattice/app";
import type { Device, Row } from "../year/model.ts";

/** An answer of the product that was not true. A run notes it and goes on, so that one fault cannot hide another. */
export interface Breach {
  /** The number of the law in laws.ts. */
  readonly law: 1 | 2 | 3 | 4;
  /** The call that gave the answer, such as `signOut`. */
  readonly operation: string;
  /** A few words without names, which are the same wherever this fault shows. */
  readonly cause: string;
  /** What has happened, for people. */
  readonly text: string;
  readonly device: Device;
  /** The refusal, if the answer was one. */
  readonly problem?: Problem | undefined;
  /** The row that is missing, if one is. */
  readonly row?: Row | undefined;
}

/** The breaches with the same heading are one group in a report. */
export function headingOf({ law, operation, cause }: Breach): string {
  return `law ${law}, ${operation}: ${cause}`;
}
