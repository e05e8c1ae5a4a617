/** The users and roles of etcd. Only its snapshots have the hashes of the passwords. */
import { StagedRow_Kind as Kind, type Auth, type StagedRow } from "../../gen/lattice/cluster/v1/import.ts";
import type { EtcdDatabase } from "../../restore/etcd-database.ts";
import type { EtcdSource } from "./etcd-source.ts";

export interface Users extends Auth {
  readonly rows: readonly StagedRow[];
}

export class UserCopy {
  readonly #source: EtcdSource;
  readonly #onDownload: (bytes: number) => void;
  #users: Users | undefined;

  constructor(source: EtcdSource, onDownload: (bytes: number) => void) {
    this.#source = source;
    this.#onDownload = onDownload;
  }

  takeFrom(database: EtcdDatabase): Users {
    const rows = [
      ...Array.from(database.roles(), ([key, value]) => ({ kind: Kind.ROLE, key, value })),
      ...Array.from(database.users(), ([key, value]) => ({ kind: Kind.USER, key, value })),
    ];
    this.#users = { rows, isEnabled: database.isAuthEnabled, revision: database.authRevision };
    return this.#users;
  }

  /** Downloads ahead of time what `current` would download, so that the pause of writes is shorter. */
  async prepare(): Promise<void> {
    if ((await this.#source.authStatus()) !== undefined) await this.current();
  }

  /** Returns undefined if etcd has neither users nor roles. */
  async current(): Promise<Users | undefined> {
    if (!(await this.#source.hasUsersOrRoles())) return undefined;
    const status = await this.#source.authStatus();
    const users = this.#users;
    if (
      status !== undefined &&
      users?.isEnabled === status.enabled &&
      users.revision === Number(status.authRevision)
    )
      return users;
    using database = await this.#source.download(this.#onDownload);
    return this.takeFrom(database);
  }
}
