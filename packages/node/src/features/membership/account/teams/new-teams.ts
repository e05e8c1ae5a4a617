/**
 * Gives the account a further team: one that this device creates, or joins with an invite. The account is created first
 * if there is none. Its other devices then get the team through `TeamJoiner`.
 */
import type { Store } from "@lattice/kernel";
import { codeIn, reasonOf, type Hash } from "@lattice/model";
import { decodeInviteToken, decodeStoreLink } from "@lattice/systemstore";
import { TEAM_WINDOW_MS } from "../../../../limits.ts";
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
import { assertNameIsFree } from "./team-names.ts";
import { setAbsence, setEntering, setKeptInvite } from "./team-settings.ts";

interface NewRootFields extends Pick<NewTeam, "fill"> {
  readonly name: string;
  /** Default: the node's first store type. */
  readonly type?: string | undefined;
  /** The team that `fill` copies. The copy may take its name, because the members are about to move on. */
  readonly original?: Store | undefined;
  /** Set for an app, which knows its teams by their ids. */
  readonly mayShareName?: boolean | undefined;
}

/** A team that has its data in the root itself, with its whole history. It needs no name. */
export interface NewAccountRoot extends NewRootFields {
  readonly isEncrypted: boolean;
}

/** An encrypted team that has its data in a child with a window. */
export interface NewAccountTeam extends NewRootFields {
  /** How long the team's data keeps its history. Default: 30 days. */
  readonly windowMs?: number | undefined;
  readonly keeper?: KeeperChoice | undefined;
  /** The recovery phrase of a person who has one, but no account yet. */
  readonly phrase?: string | undefined;
}

export class NewTeams {
  readonly #tasks: AccountTasks;
  readonly #own: OwnAccount;
  /** The creations of one name take turns, so that the second one finds the team of the first. */
  readonly #turnsByName = new Turns();
  /** The work that a page's join has left to the background; see `#settleAfterJoin`. Never rejects. */
  #settling: Promise<void> | undefined;

  constructor(tasks: AccountTasks) {
    this.#tasks = tasks;
    this.#own = tasks.parts.own;
  }

  /** Creates an encrypted team for all devices of the account. If the keeper refuses, there is no team. */
  async create(team: NewAccountTeam): Promise<Entry> {
    const own = this.#own;
    const { name, keeper, phrase, fill, windowMs = TEAM_WINDOW_MS } = team;
    // The arguments are checked first, so that a mistake creates no account. An empty name selects the default type.
    const { type } = own.ports.stores.type(team.type ?? "");
    checkStoreName(name);
    if (keeper !== undefined) own.encryption.keepers.check(keeper);

    const child = { name: dataChildName(type), type, windowMs };
    const entry = await this.#withFreeName(team, async () => {
      await prepareForNewTeam(this.#tasks, phrase);
      return await this.#foundForAccount({ name, type, child, fill, keeper });
    });
    await this.#tasks.settle(entry.store);
    return entry;
  }

  /**
   * Like `create`, but asks nothing of the user, and waits for no other node. So the root stays unlisted if this device
   * cannot have a working account without its user's help.
   */
  async createRoot(root: NewAccountRoot): Promise<Entry> {
    const own = this.#own;
    const { name, isEncrypted, fill } = root;
    const { type } = own.ports.stores.type(root.type ?? "");
    checkStoreName(name);

    const team = { name, type, isEncrypted, fill, keeper: undefined };
    const entry = await this.#withFreeName(root, async () =>
      (await prepareForNewRoot(this.#tasks))
        ? this.#foundForAccount(team)
        : own.encryption.founder.create(team),
    );
    await this.#tasks.writes.run();
    return entry;
  }

  #withFreeName(
    { name, original, mayShareName }: NewRootFields,
    create: () => Promise<Entry>,
  ): Promise<Entry> {
    if (name === "" || mayShareName === true) return create();
    return this.#turnsByName.take(name, () => {
      assertNameIsFree(this.#own, name, {
        roots: this.#own.otherRoots().filter((root) => root !== original),
      });
      return create();
    });
  }

  #foundForAccount(team: NewTeam): Promise<Entry> {
    const own = this.#own;
    // A team that is marked as *entering* is listed in the account by a background task. The mark is saved while the
    // team is still a draft, so that no crash leaves a team that the account never lists.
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
    // If this device is still leaving the team, it finishes that first. The person's other keys have gone already, and
    // they can only return together with this device. A join as a present member would seem to work, and leave them
    // out.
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
   * Giving a new account to a keeper takes many round trips, and serves nobody until the phrase is saved. A command
   * must still wait for that, because its process may end next. A page keeps running, so it shows the team first, and
   * `Account.confirmPhrase` waits for the keeper instead.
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
