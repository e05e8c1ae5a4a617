/** Checks the arguments of programs without types. */
import { kindOf } from "@lattice/model/check-options";
import { LatticeError } from "@lattice/model/errors";
import { isStoreType } from "@lattice/store";
import { isStoreService } from "./store-service.ts";

export function checkText(what: string, value: unknown): void {
  if (typeof value !== "string")
    throw new LatticeError("invalid-argument", `${what} must be a string, not ${kindOf(value)}`);
}

export function checkCalledType(type: unknown): void {
  if (!isStoreService(type)) checkType(type);
}

export function checkType(type: unknown): void {
  if (isStoreType(type)) return;
  throw new LatticeError(
    "invalid-argument",
    `type must be a store type, such as logstore of @lattice/logstore, not ${kindOf(type)}`,
  );
}
