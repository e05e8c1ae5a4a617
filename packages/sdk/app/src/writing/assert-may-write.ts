/** Refuses a change that the node would refuse too, but only after the app has shown it. */
import type { Role } from "@lattice/handle";
import { fromHex, LatticeError, type PubKey } from "@lattice/model";
import { forbiddenText, mayWriteRow, storedName, type rowsV1 } from "@lattice/rows/client";
import type { GroupOptions } from "../tables/table-group.ts";

/**
 * Throws if the person's role, the group or the table's write rule forbids the change. A device without a role may no
 * longer be a member, and is left to get the node's error.
 */
export function assertMayWrite(
  change: rowsV1.Change,
  { role, id }: { readonly role: Role | undefined; readonly id: string },
  { schemas, assertWritable }: GroupOptions,
): void {
  if (role === "reader")
    throw new LatticeError(
      "permission-denied",
      "this device may only read: ask an admin for the role writer",
    );
  assertWritable?.(change);
  if (role === undefined || mayWriteRow(change, { role, people: [fromHex(id) as PubKey] })) return;
  const { name, rule } = schemas.find((schema) => schema.storedName === change.table)!;
  throw new LatticeError("permission-denied", forbiddenText({ ...change, table: storedName(name, rule) }));
}
