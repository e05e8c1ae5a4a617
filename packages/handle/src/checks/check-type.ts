/** Recognizes a store type, which the rules of `checkArguments` know only as an object. */
import { kindOf } from "@lattice/model/check-arguments";
import { LatticeError } from "@lattice/model/errors";
import { isStoreType } from "@lattice/store";
import { isStoreService } from "../store-service.ts";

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
