import { LatticeError } from "@lattice/model";
import { roleName } from "@lattice/systemstore";
import type { Store } from "./store.ts";

/**
 * Throws `permission-denied` unless this node is an admin or an owner. `action` is for example "invite". Call it before the
 * write: the gate would only ask for the role writer, and a writer's op would stay in the log without effect.
 */
export function assertAdmin({ roster, gate, author }: Store, action: string): void {
  if (roster.can(author, "admin")) return;
  // A node without a role needs other advice, for example to wait for its first sync.
  if (!roster.can(author, "read")) gate.assert("system-write");
  throw new LatticeError(
    "permission-denied",
    `a ${roleName(roster.roleOf()) || "stranger"} cannot ${action}, which needs the role admin: ask an admin or an owner`,
  );
}
