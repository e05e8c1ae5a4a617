/** Copies a team into a new one that this node's person owns. This is the way on for a team that has lost its admins. Service. */
import type { Store } from "@lattice/kernel";
import { LatticeError, retryableImport } from "@lattice/model";
import { NameClashes } from "../../../stores/name-clashes.ts";
import type { Custody } from "../../copies/custody/custody.ts";
import type { Encryption } from "../../secrecy/encryption/encryption.ts";
import type { KeeperChoice } from "../../secrecy/keepers/ask-keeper.ts";
import type { Copy, CopyPorts, CopyRequest } from "./copy-store.ts";
import type { NewTeam } from "../../secrecy/keepers/team-founder.ts";
import type { Entry } from "../../../stores/store-catalog.ts";

/** A page loads this code on first use. */
const importCopyStore = retryableImport(() => import("./copy-store.ts"));

interface AccountTeam extends Pick<NewTeam, "fill"> {
  readonly name: string;
  readonly type: string;
  readonly keeper: KeeperChoice | undefined;
  readonly phrase: string | undefined;
  readonly original: Store;
  readonly mayShareName: boolean | undefined;
}

interface TeamCopierPorts extends Omit<CopyPorts, "nameClashes"> {
  readonly account: {
    isRoot(store: Store): boolean;
    /** Creates a team that the account of this node's person owns and lists. */
    createTeam(team: AccountTeam): Promise<Entry>;
  };
  readonly custody: Custody;
  readonly encryption: Encryption;
}

interface TeamCopyRequest extends Pick<CopyRequest, "name" | "acceptIncomplete" | "relations"> {
  readonly keeper: KeeperChoice | undefined;
  /** See `NewAccountTeam`. */
  readonly phrase?: string | undefined;
  readonly mayShareName?: boolean | undefined;
  readonly withoutAccount: boolean;
  readonly signal: AbortSignal;
}

export class TeamCopier {
  readonly #ports: TeamCopierPorts;

  constructor(ports: TeamCopierPorts) {
    this.#ports = ports;
  }

  async copy(
    root: Store,
    { keeper, phrase, mayShareName, withoutAccount, ...request }: TeamCopyRequest,
  ): Promise<Copy> {
    const { account, custody, encryption } = this.#ports;
    // The members of the copy would read the notes of the account.
    if (account.isRoot(root))
      throw new LatticeError("invalid-argument", "an account is not a team: choose a team to copy");
    if (keeper !== undefined) encryption.keepers.check(keeper);
    const { copyStore } = await importCopyStore();
    const mayBeStale = !(await custody.catchUp(root, request.signal));
    const found: CopyRequest["found"] = (fill) => {
      const team = { name: request.name, type: root.type.type, keeper, fill };
      return withoutAccount
        ? encryption.founder.create(team)
        : account.createTeam({ ...team, phrase, original: root, mayShareName });
    };
    return await copyStore(
      root,
      { ...request, mayBeStale, found },
      { ...this.#ports, nameClashes: new NameClashes(this.#ports) },
    );
  }
}
