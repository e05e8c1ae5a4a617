/**
 * Checks and changes the name of a store. The name is in the store's system table, so all members see the same
 * one.
 */
import { assertEffect, type Store } from "@lattice/kernel";
import { assertAdmin } from "@lattice/kernel/internal";
import { LatticeError, utf8 } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { NAME_BYTES_MAX } from "@lattice/systemstore";

/** What messages call a root store. Commands accept it too. */
export function teamName({ system, id }: Store): string {
  return system.name() || shortForm(id);
}

/** Renames a store for all members. Other nodes would ignore a new name from anyone but an admin or an owner. */
export async function renameStore(store: Store, name: string): Promise<void> {
  checkStoreName(name);
  assertAdmin(store, "rename the store");
  assertEffect(store, await store.submitSystem({ oneofKind: "setName", setName: { name } }));
}

/** Names of several lines cannot be typed. Other nodes would ignore a name that is too long. */
export function checkStoreName(name: string): void {
  if (/\p{Cc}/u.test(name))
    throw new LatticeError(
      "invalid-argument",
      "the name of a store must be one line without control characters",
    );
  const size = utf8(name).length;
  if (size <= NAME_BYTES_MAX) return;
  throw new LatticeError("invalid-argument", `the name has ${size} bytes; the maximum is ${NAME_BYTES_MAX}`);
}
