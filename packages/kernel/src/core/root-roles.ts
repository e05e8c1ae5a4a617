/** The roles of a child store, read from a root that may be closed and opened again. Meanwhile, nobody has a role. */
import type { IntentionId, PubKey } from "@lattice/model";
import { Role, type RoleSource, type Standing, type SystemState } from "@lattice/systemstore";

export class RootRoles implements RoleSource {
  /** Returns the root's system table while the root is open. */
  readonly table: () => SystemState | undefined;

  constructor(table: () => SystemState | undefined) {
    this.table = table;
  }

  roleNow(author: PubKey): Role {
    return this.table()?.roleNow(author) ?? Role.UNSPECIFIED;
  }

  roleAt(author: PubKey, at: IntentionId): Role {
    return this.table()?.roleAt(author, at) ?? Role.UNSPECIFIED;
  }

  highestRole(author: PubKey): Role {
    return this.table()?.highestRole(author) ?? Role.UNSPECIFIED;
  }

  standingOf(author: PubKey): Standing | undefined {
    return this.table()?.standingOf(author);
  }

  hasLevelOps(): boolean {
    return this.table()?.hasLevelOps() ?? false;
  }

  memberCount(): number {
    return this.table()?.memberCount() ?? 0;
  }
}
