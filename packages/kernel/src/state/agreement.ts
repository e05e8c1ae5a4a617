/** The versions that a store requires of its members: the schema of its type, and its level (see `STORE_LEVEL`). */
import { advice, LatticeError, reason } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import type { StoreType } from "@lattice/store";
import { LEVEL_BASE, type SystemState } from "@lattice/systemstore";
import type { Roster } from "../core/roster.ts";

export interface Agreement {
  readonly schema?: number;
  readonly level?: number;
  /** Makes all members accept that `schema` gives earlier writes other results than the versions before it. */
  readonly acceptsChanges?: boolean;
}

/** Returns the ops that raise a store to an agreement. */
export function agreementOps({ schema, level, acceptsChanges }: Agreement): weaver.Ops["op"][] {
  const ops: weaver.Ops["op"][] = [];
  if (schema !== undefined) ops.push(setSchema(schema, acceptsChanges));
  if (level !== undefined) {
    ops.push(setSchema(LEVEL_BASE + level));
    const app = { schema: LEVEL_BASE + level, payload: new Uint8Array(0) };
    ops.push({ oneofKind: "app", app });
  }
  return ops;
}

function setSchema(schema: number, acceptsChanges = false): weaver.Ops["op"] {
  const op = {
    oneofKind: "setSchema" as const,
    setSchema: { schema, ...(acceptsChanges && { acceptsChanges }) },
  };
  return { oneofKind: "system", system: { schema: 1, op } };
}

/** A `Store` or a `Replica`. */
interface Agreed {
  readonly system: SystemState;
  readonly roster: Roster;
}

/** Returns the highest schema that this node may write in. The only member of a store raises it by writing. */
export function usableSchema({ system, roster }: Agreed, type: Pick<StoreType, "schema">): number {
  const agreed = system.schemaNow();
  return agreed < type.schema && !roster.isSoleAdmin ? agreed : type.schema;
}

/** Throws `failed-precondition` if a write needs a higher schema, unless this node is an admin and the only member. */
export function assertMayUseSchema({ system, roster }: Agreed, type: string, schema: number): void {
  if (schema <= system.schemaNow() || roster.isSoleAdmin) return;
  throw new LatticeError(
    "failed-precondition",
    reason`this needs version ${schema} of ${type}, and the store uses version ${system.schemaNow()}: once all members are updated, an admin can ${advice("upgrade", "upgrade the store")}`,
    { details: { schema: `${schema}` } },
  );
}
