/** Checks the names of users and roles from outside. `AuthState` finds a row by its name as text. */
import { isUtf8 } from "node:buffer";
import { equalBytes } from "@lattice/model";
import { keyText } from "./unsupported-change.ts";

/** Returns what is wrong with the name of a row, or undefined. */
export function nameProblem(noun: string, key: Uint8Array, name: Uint8Array): string | undefined {
  if (!isUtf8(key)) return `the ${noun} ${keyText(key)} has a name that is not UTF-8`;
  return equalBytes(key, name) ? undefined : `the ${noun} ${keyText(key)} has a different name in its record`;
}
