/** Checks the arguments of programs without types. */
import { kvstore } from "@lattice/kvstore";
import { kindOf, LatticeError } from "@lattice/model";
import { isStoreType, type StoreType } from "@lattice/store";

export function checkText(what: string, value: unknown): void {
  if (typeof value !== "string")
    throw new LatticeError("invalid-argument", `${what} must be a string, not ${kindOf(value)}`);
}

/** Default: `kvstore`. */
export function checkedType<Client>(type: StoreType<Client> | undefined): StoreType<Client> {
  if (type === undefined) return kvstore as StoreType as StoreType<Client>;
  if (isStoreType(type)) return type;
  throw new LatticeError(
    "invalid-argument",
    `type must be a store type, such as logstore of @lattice/logstore, not ${kindOf(type)}`,
  );
}
