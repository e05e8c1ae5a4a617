/**
 * Gives a person's account a further team: one that this device creates, or joins with an invite (accounts.md). The
 * account is created first if there is none. It then lists the team, so that the person's other devices fetch it.
 */
import type { Store } from "@lattice/kernel";
import { codeIn, reasonOf, type Hash } from "@lattice/model";
import { decodeInviteToken, decodeStoreLink } from "@lattice/systemstore";
import { teamWindowMs } from "../../../../stores/children/team-window.ts";
import type { Entry } from "../../../../stores/store-catalog.ts";
import { checkStoreName } from "../../../../stores/store-name.ts";
import { Turns } from "../../../../turns.ts";
import type { KeeperChoice } from "../../../secrecy/keepers/ask-keeper.ts";
import type { NewTeam } from "../../../secrecy/keepers/team-founder.ts";
import { assertNoAccountLink } from "../../joining/account-link.ts";
import { startJoin, type JoinChoices, type JoinStep } from "../../joining/joining.ts";
import type { AccountTasks } from "../background/account-tasks.ts";
import { dataChildName } from "../data-store.ts";
import { prepareForNewRoot, prepareForNewTeam } from "../ensure-account.ts";
import type { OwnAccount } from "../own-account.ts";
import { AccountRollback } from "./account-rollback.ts";
import { assertNameIsFree } from "./team-names.ts";
import { setAbsence, setEntering, setKeptInvite } from "./team-settings.ts";

interface NewRootFields extends Pick<NewTeam, "fill"> {
  readonly name: string;
  /** Default: the node's first store type. */
  readonly type?: string | undefined;
  /**
   * `fill` writes the first data of the new team. If it copies a team, this is that team. The copy may take its name,
   * because the members are about to move on.
   */
  readonly original?: Store | undefined;
  /** Allows the name of another team. An app sets this, because it knows its teams by their ids. */
  readonly mayShareName?: boolean | undefined;
}

/** A team that has its data in the root itself, with its whole history. It needs no name. */
export interface NewAccountRoot extends NewRootFields {
  readonly isEncrypted: boolean;
}

/** An encrypted team that has its data in a child. */
export interface NewAccountTeam extends NewRootFields {
  /** How long the team's data keeps its history. Default: 30 days, or all of it if the type cannot have a window. */
  readonly windowMs?: number | undefined;
  readonly keeper?: KeeperChoice | undefined;
  /** The recovery phrase of a person who has one, but no account yet. */
  readonly phrase?: string | undefined;
}

export class NewTeams {
  readonly #tasks: AccountTasks;
  readonly #own: OwnAccount;
  readonly #rollback: AccountRollback;
  /** The creations of one name take turns, so that the second one finds the team of the first. */
  readonly #turnsByName = new Turns();
  /** The work that a page's join has left to the background; see `#settleAfterJoin`. Never rejects. */
  #settling: Promise<void> | undefined;

  constructor(tasks: AccountTasks) {
    this.#tasks = tasks;
    this.#own = tasks.parts.own;
    this.#rollback = new AccountRollback(tasks);
  }

  /** Creates an encrypted team for the account. If the keeper refuses, neither the team nor a new account stays. */
  async create(team: NewAccountTeam): Promise<Entry> {
    const own = this.#own;
    const { name, keeper, phrase, fill } = team;
    // The arguments are checked first, so that a mistake creates no account. An empty name selects the default type.
    const storeType = own.ports.stores.type(team.type ?? "");
    const { type } = storeType;
    const windowMs = teamWindowMs(storeType, team.windowMs);
    checkStoreName(name);
    if (keeper !== undefined) own.encryption.keepers.check(keeper);

    const child = { name: dataChildName(type), type, windowMs };
    const entry = await this.#withFreeName(team, async () => {
      await prepareForNewTeam(this.#tasks, phrase);
      return await this.#createAndMarkForListing({ name, type, child, fill, keeper });
    });
    await this.#tasks.settle(entry.store);
    return entry;
  }

  /**
   * Like `create`, but asks nothing of the user, and waits for no other node. So the account does not list the root if
   * it has ended or is unreadable, or if creating it needs the user's phrase.
   */
  async createRoot(root: NewAccountRoot): Promise<Entry> {
    const own = this.#own;
    const { name, isEncrypted, fill } = root;
    const { type } = own.ports.stores.type(root.type ?? "");
    checkStoreName(name);

    const team = { name, type, isEncrypted, fill, keeper: undefined };
    const entry = await this.#withFreeName(root, async () =>
      (await prepareForNewRoot(this.#tasks))
        ? this.#createAndMarkForListing(team)
        : own.encryption.founder.create(team),
    );
    await this.#tasks.writes.run();
    return entry;
  }

  #withFreeName(
    { name, original, mayShareName }: NewRootFields,
    create: () => Promise<Entry>,
  ): Promise<Entry> {
    if (name === "" || mayShareName === true) return this.#rollback.attempt(create);
    return this.#turnsByName.take(name, () => {
      assertNameIsFree(this.#own, name, {
        roots: this.#own.otherRoots().filter((root) => root !== original),
      });
      return this.#rollback.attempt(create);
    });
  }

  #createAndMarkForListing(team: NewTeam): Promise<Entry> {
    const own = this.#own;
    // A team that is marked as *entering* is listed in the account by a background task. The mark is saved while the
    // team is a hidden *draft*, before it is complete. So no crash leaves a team that the account never lists.
    const onDrafted = ({ genesisHash }: Store): Promise<void> =>
      setEntering(own.ports.inventory, genesisHash, true);
    return own.encryption.founder.create({ ...team, onDrafted });
  }

  /**
   * Joins a team with an invite, for all devices of the account. `phrase` is that of a person who has one, but no
   * account yet. A link to a team, or an invite for a device, serves only that one team, and leaves the account out.
   */
  async *join(invite: string, { phrase, ...choices }: JoinChoices = {}): AsyncIterable<JoinStep> {
    const { ports } = this.#own;
    assertNoAccountLink(invite);
    if (decodeStoreLink(invite)) return yield* startJoin(invite, { ...choices, phrase }, ports);
    const { genesisHash, person } = decodeInviteToken(invite);
    // An invite for a device names the person that it joins. This user's phrase has no part in that, and is dropped.
    const isForDevice = Boolean(person?.length);
    if (isForDevice) return yield* startJoin(invite, choices, ports);

    await prepareForNewTeam(this.#tasks, phrase);
    // If this device is still leaving the team, it finishes that first. Leaving has removed the person's other keys
    // already, and only a readmission of the whole person brings them back. A join as a present member would seem to
    // work, but leave them out.
    const copy = this.#own.storeOf(genesisHash);
    if (copy && ports.departures.stateOf(copy)?.kind === "leaving")
      await ports.departures.leave(copy, choices);
    // The team stays marked as entering if the join fails, because its sync may still finish in the background.
    await setEntering(ports.inventory, genesisHash, true);
    try {
      // `ownPhrase` is used only if the team has readmitted the person, which turns the join into a recovery.
      for await (const step of startJoin(invite, { ...choices, ownPhrase: phrase }, ports)) {
        // This comes before the last step is yielded, because the caller may stop there.
        if (step.stage === "done") await this.#settleAfterJoin(step.entry?.store);
        yield step;
      }
    } catch (error) {
      if (codeIn(reasonOf(error))?.code === "awaiting-admin") await this.#keepAskingBack(genesisHash, invite);
      throw error;
    }
  }

  /** Waits for the work that a join has left to the background. Never rejects. */
  async settled(): Promise<void> {
    await this.#settling;
  }

  /**
   * To *settle* is to list the team, and send it and the account to their keepers. For a new account that takes many
   * round trips, and serves nobody until the user has saved the phrase. A command must still wait, because its process
   * may end next. A web page keeps running, so it shows the team first, and `Account.confirmPhrase` waits instead.
   */
  async #settleAfterJoin(team: Store | undefined): Promise<void> {
    const { ports, phrase } = this.#own;
    const maySettleLater = ports.transport.isPage === true && phrase.unsaved !== undefined;
    if (!maySettleLater) return await this.#tasks.settle(team);
    // Listing the team in the account needs no network, so that is still done now.
    await this.#tasks.writes.run();
    // The background tasks report and repeat what fails.
    this.#settling = this.#tasks.settle(team).catch(() => undefined);
  }

  /**
   * A former member must wait for an admin's readmission. The background task repeats the join until then, also after a
   * restart.
   */
  async #keepAskingBack(team: Hash, invite: string): Promise<void> {
    const { inventory } = this.#own.ports;
    // A change of the absence drops the kept invite, so the invite is saved second.
    await setAbsence(inventory, team, "asked-back");
    await setKeptInvite(inventory, team, invite);
    // The caller reports its error without waiting for this attempt. A task never rejects.
    void this.#tasks.fetches.runAfresh();
  }
}
