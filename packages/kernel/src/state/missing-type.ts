/**
 * Stands in for a store type whose code this node lacks. A store opened with it has a history, a roster and a gate, but no state.
 *
 * Schemas start at 1, so every write of the real type is too new for this one. The projection therefore waits before the first
 * of them and folds only system ops, as it does in outdated software. When the store is opened with its type, the schema
 * differs, and the type's part is rebuilt.
 */
import { LatticeError } from "@lattice/model";
import { weaver } from "@lattice/proto";
import type { StoreMethod, StoreType } from "@lattice/store";

export class MissingType implements StoreType {
  readonly type: string;
  readonly schema = 0;
  readonly service = { typeName: "", methods: [], options: {} };
  readonly payload: StoreType["payload"] = weaver.AppOp;
  readonly tables = [];
  readonly methods = new Map<string, StoreMethod>();

  /** `type` is the name in the store's genesis. */
  constructor(type: string) {
    this.type = type;
  }

  /** Every write of a payload asks this first. */
  schemaOf(): never {
    throw noStateError();
  }

  apply(): never[] {
    return [];
  }
}

export function noStateError(): LatticeError {
  return new LatticeError(
    "failed-precondition",
    "this node keeps the store but cannot read it: use another member",
  );
}
