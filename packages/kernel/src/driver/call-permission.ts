/** Decides whether this node's role allows a method of the store type. Other nodes rely on `apply` instead. */
import { LatticeError } from "@lattice/model";
import { mayCall, neededRole, type MemberRole, type StoreMethod } from "@lattice/store";
import { roleName } from "@lattice/systemstore";
import type { Replica } from "../core/replica.ts";
import type { Roster } from "../core/roster.ts";

/** Throws `permission-denied` if this node's role is too low for the method. */
export function assertMayCall(replica: Replica, method: StoreMethod): void {
  const needed = neededRole(method);
  if (needed === "reader") return;
  const role = ownRole(replica);
  if (mayCall(role, method)) return;
  // A node without a role needs other advice, for example to wait for its first sync.
  if (!replica.roster.can(replica.self, "read")) replica.gate.assert("write");
  throw new LatticeError(
    "permission-denied",
    `${method.info.name} needs the role ${needed}, but this node is ${role === "admin" ? "an" : "a"} ${role}: ask an ${needed === "owner" ? "owner" : "admin"} for that role`,
  );
}

/** A node that is not a member counts as a reader, because it can still read its copy. */
export function ownRole({ roster }: { readonly roster: Roster }): MemberRole {
  return (roleName(roster.roleOf()) || "reader") as MemberRole;
}
