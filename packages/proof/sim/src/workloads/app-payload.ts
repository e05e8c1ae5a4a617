/** Decodes the operation of an intention without the code of the store. */
import type { Intention } from "@lattice/model";
import { decodeOps, type Store } from "@lattice/kernel";
import { cipherOf } from "@lattice/kernel/internal";
import { agreedAt, isLevel } from "@lattice/systemstore";

/** Returns undefined if the intention has no valid operation for the store type. */
export function appPayload<Payload>(
  store: Store,
  intention: Intention,
  type: { fromBinary: (bytes: Uint8Array) => Payload },
): Payload | undefined {
  const ops = decodeOps(intention)?.op;
  if (ops?.oneofKind !== "app" || isLevel(ops.app.schema)) return undefined;
  const { schema, payload } = ops.app;
  if (schema > agreedAt(store.system.raises(), schema, intention.id)) return undefined;
  try {
    return type.fromBinary(cipherOf(store)?.open(payload, intention) ?? payload);
  } catch {
    return undefined;
  }
}
