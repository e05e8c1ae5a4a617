import { advice, LatticeError, reason, type PubKey, type Reason } from "@lattice/model";
import { roleName } from "@lattice/systemstore";
import type { Roster } from "../core/roster.ts";
import type { Gate } from "../gate/gate.ts";

/** The parts of a `Store` that the check needs. */
interface Asking {
  readonly roster: Roster;
  readonly gate: Gate;
  readonly author: PubKey;
}

/**
 * Throws `permission-denied` unless this node is an admin or an owner. `action` is for example "invite". Call it before the
 * write: the gate would only ask for the role writer, and a writer's op would stay in the log without effect.
 */
export function assertAdmin({ roster, gate, author }: Asking, action: string, remedy?: Reason): void {
  if (roster.can(author, "admin")) return;
  // A node without a role needs other advice, for example to wait for its first sync.
  if (!roster.can(author, "read")) gate.assert("system-write");
  throw new LatticeError(
    "permission-denied",
    reason`a ${roleName(roster.roleOf()) || "stranger"} cannot ${action}, which needs the role admin: ${remedy ?? askAdmin()}`,
  );
}

/** The advice for a member whose role is too low. Nobody can know whether an admin has lost all keys, so it names both ways. */
export function askAdmin(who = "an admin or an owner"): Reason {
  return reason`${advice("ask-admin", `ask ${who}`, who)}; if none is left, ${advice("copy-store", "make a copy of your own")}`;
}
