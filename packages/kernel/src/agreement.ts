/** The versions that a store requires of its members: the schema of its type, and its level (see `STORE_LEVEL`). */
import { LatticeError } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { LEVEL_BASE, mayAdminister } from "@lattice/systemstore";
import type { Replica } from "./replica.ts";

export interface Agreement {
  readonly schema?: number;
  readonly level?: number;
}

/** Returns the ops that raise a store to an agreement. */
export function agreementOps({ schema, level }: Agreement): weaver.Ops["op"][] {
  const ops: weaver.Ops["op"][] = [];
  if (schema !== undefined) ops.push(setSchema(schema));
  if (level !== undefined) {
    ops.push(setSchema(LEVEL_BASE + level));
    const app = { schema: LEVEL_BASE + level, payload: new Uint8Array(0) };
    ops.push({ oneofKind: "app", app });
  }
  return ops;
}

function setSchema(schema: number): weaver.Ops["op"] {
  const op = { oneofKind: "setSchema" as const, setSchema: { schema } };
  return { oneofKind: "system", system: { schema: 1, op } };
}

/** Throws what a write of this schema would throw. */
export function assertMayUseSchema(replica: Replica, type: string, schema: number): void {
  if (schema > replica.system.schemaNow()) assertMayRaiseAlone(replica, type, schema);
}

/** Throws `failed-precondition` unless this node is an admin and the only member. */
export function assertMayRaiseAlone({ roles, self, system }: Replica, type: string, schema: number): void {
  if (roles.memberCount?.() === 1 && mayAdminister(roles.roleNow(self))) return;
  throw new LatticeError(
    "failed-precondition",
    `this needs schema ${schema} of ${type}, and the store uses schema ${system.schemaNow()}: ` +
      `once all members are updated, an admin can run "store upgrade"`,
  );
}
