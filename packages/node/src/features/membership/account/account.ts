/**
 * One person's account: an encrypted root that lists their teams, so that one phrase, one link and one removal serve all of
 * them (accounts.md). Service.
 *
 *   OwnAccount      which root it is, its ledger and its phrase
 *   AutomaticWrites   writes consents, listings and admissions
 *   AccountKeepers  keeps it on the keepers of its teams
 *   TeamEntry       brings the listed teams to this device
 *   AccountTasks          runs the last three in the background
 *   Move            takes this device into another account
 *   Passkeys        gives passkeys a copy of the phrase
 */
import type { Store } from "@lattice/kernel";
import {
  advice,
  bytesKey,
  coded,
  codeIn,
  equalBytes,
  LatticeError,
  reason,
  reasonOf,
  toHex,
  type Hash,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { decodeInviteToken, decodeStoreLink } from "@lattice/systemstore";
import type { NodeFeature } from "../../../feature.ts";
import { TEAM_WINDOW_MS } from "../../../limits.ts";
import { checkStoreName, teamName } from "../../../stores/store-name.ts";
import type { Entry } from "../../../stores/store-catalog.ts";
import type { MadeInvite } from "../people/invite-types.ts";
import { startJoin, type JoinChoices, type JoinStep } from "../joining/joining.ts";
import { addressOf, type KeeperChoice } from "../../secrecy/keepers/ask-keeper.ts";
import type { NewTeam } from "../../secrecy/keepers/team-founder.ts";
import { Passkeys } from "./passkeys.ts";
import { keysOfPhrase } from "../people/phrase/phrase.ts";
import { isCovered } from "../people/phrases.ts";
import { accountFindings, PHRASE_UNSAVED, teamFindings, type AccountParts } from "./account-findings.ts";
import { AccountKeepers } from "./background/account-keepers.ts";
import { assertNoAccountLink, linkOfTicket, ticketOfLink } from "../joining/account-link.ts";
import type { AccountPorts } from "./account-ports.ts";
import { accountStatus, type AccountStatus } from "./account-status.ts";
import { dataChildName } from "./data-store.ts";
import { removeDevice, type Removal, type RemovalRequest } from "./device-removal.ts";
import { isAddedByRemovedDevice } from "./account-notes.ts";
import { awaitLinked, joinByLink } from "./linking.ts";
import { lostPhrases, seniorPhrase } from "./move/former-phrases.ts";
import { Move, type MoveRequest } from "./move/move.ts";
import { pendingMove } from "./move/pending-move.ts";
import { needsPhrase, OwnAccount, phraseNeeded } from "./own-account.ts";
import { deleteAccount, destroyTeam, leaveTeam, type LeaveRequest } from "./leaving/leave-team.ts";
import { recover, type RecoveryRequest } from "./recovery.ts";
import { signOut } from "./leaving/sign-out.ts";
import { TeamEntry, type TeamFailure } from "./team-entry.ts";
import { keepInvite, listTeam, setAbsence, setEntering } from "./team-listing.ts";
import { AccountTasks } from "./background/account-tasks.ts";

export interface NewAccountTeam extends Pick<NewTeam, "fill"> {
  readonly name: string;
  /** Default: the node's first. */
  readonly type?: string | undefined;
  /** Default: 30 days. */
  readonly windowMs?: number | undefined;
  readonly keeper?: KeeperChoice | undefined;
  /** That of a person who has one, but no account yet. */
  readonly phrase?: string | undefined;
}

export class Account {
  readonly #own: OwnAccount;
  readonly #parts: AccountParts;
  readonly #tasks: AccountTasks;
  readonly #move: Move;
  /** What a join has left to the background. Never rejects. */
  #settling: Promise<void> | undefined;
  readonly feature: NodeFeature;
  readonly passkeys: Passkeys;

  constructor(ports: AccountPorts) {
    const own = new OwnAccount(ports);
    this.#own = own;
    this.#parts = { own, keepers: new AccountKeepers(own), entry: new TeamEntry(own) };
    this.#tasks = new AccountTasks(this.#parts);
    const findings = (store: Store): Reason[] =>
      store.parent || !ports.startup.isDone
        ? []
        : store === own.root
          ? accountFindings(this.#parts)
          : teamFindings(own, store);
    this.#move = new Move(this.#tasks);
    this.passkeys = new Passkeys(this.#tasks);
    const ofTasks = this.#tasks.feature();
    const onStarted: NodeFeature["onStarted"] = () =>
      own.isMoving ? this.#move.goBack().then(ofTasks.onStarted) : ofTasks.onStarted?.();
    this.feature = { ...ofTasks, findings, onStarted };
  }

  /** Also while its root is not open. */
  get exists(): boolean {
    return !!this.#own.ports.inventory.setting("account");
  }

  isRoot({ genesisHash }: { readonly genesisHash: Uint8Array }): boolean {
    const { inventory } = this.#own.ports;
    return [inventory.setting("account"), pendingMove(inventory)?.account].includes(toHex(genesisHash));
  }

  /** Whether this is the account's root, and has no token of its own for that keeper. */
  isGuest(root: Store, keeper: PubKey): boolean {
    return this.isRoot(root) && !this.#own.notes.ownKeepers.has(bytesKey(keeper));
  }

  /** Whether this is the account's root, or a team that it lists. */
  includes(root: Store): boolean {
    return this.isRoot(root) || this.#own.listed(root)?.isGone === false;
  }

  /** Undefined if this node has no account. */
  get root(): Store | undefined {
    return this.#own.root;
  }

  /** Returns the account's root. Throws `failed-precondition` if there is none. */
  open(): Store {
    return this.#own.open();
  }

  /** Undefined once the user has typed it back. */
  get unsavedPhrase(): string | undefined {
    return this.#own.unsavedPhrase;
  }

  /** The roots that the account lists, and that this node is a member of. */
  teams(): Store[] {
    return this.#own.teams();
  }

  /** With `isFresh`, connected keepers first get a moment to confirm what they hold. */
  async status({ isFresh = false } = {}): Promise<AccountStatus> {
    const own = this.#own;
    const roots = isFresh && own.root ? [own.root, ...own.teams()] : [];
    await Promise.all(roots.map((root) => own.encryption.keepers.status(root)));
    if (roots.length > 0) await this.settle().then(() => own.root && own.ports.custody.refresh(own.root));
    return await accountStatus(this.#parts);
  }

  /** See `OwnAccount.privateStore`. */
  privateStore(type: string): Promise<Entry> {
    return this.#own.privateStore(type);
  }

  /** See the function `lostPhrases`. */
  lostPhrases(root: Store): PubKey[] {
    return lostPhrases(this.#own.notes, root);
  }

  /** See the function `seniorPhrase`. */
  seniorPhrase(root: Store, phrase: string): string {
    return seniorPhrase(this.#own.notes, root, phrase);
  }

  /** Yields whenever the teams or the devices may have changed. */
  changes(signal: AbortSignal): AsyncIterable<unknown> {
    return this.#tasks.changes(signal);
  }

  /** Returns the account's root, and creates it if there is none. */
  ensure(phrase?: string): Promise<Store> {
    const own = this.#own;
    return own.inTurn(async () => {
      const isKnown = own
        .otherRoots()
        .some(({ system, author }) => system.recoveryKeyOf(author) !== undefined);
      if (phrase === undefined && own.root === undefined && own.unsavedPhrase === undefined && isKnown)
        throw phraseNeeded();
      return await own.ensure(phrase).finally(() => this.#tasks.noteChange());
    });
  }

  async confirmPhrase(phrase: string): Promise<void> {
    await this.#settling;
    await this.#own.confirmPhrase(phrase);
    this.#tasks.noteChange();
  }

  /** Creates an encrypted team with a window for all devices. If the keeper refuses, there is no team. */
  async createTeam({
    name,
    keeper,
    phrase,
    fill,
    windowMs = TEAM_WINDOW_MS,
    ...wanted
  }: NewAccountTeam): Promise<Entry> {
    const own = this.#own;
    const { type } = own.ports.stores.type(wanted.type ?? "");
    checkStoreName(name);
    if (keeper !== undefined) own.encryption.keepers.check(keeper);
    await this.#prepare(phrase);
    const child = { name: dataChildName(type), type, windowMs };
    const onDrafted = ({ genesisHash }: Store): Promise<void> => setEntering(own, genesisHash, true);
    const entry = await own.encryption.founder.create({ name, type, child, fill, keeper, onDrafted });
    await this.settle(entry.store);
    return entry;
  }

  /** Joins for all devices; `phrase` is as in `NewAccountTeam`. A link or an invite for a device serves that one team, without the account. */
  async *joinTeam(invite: string, { phrase, ...choices }: JoinChoices = {}): AsyncIterable<JoinStep> {
    const own = this.#own;
    assertNoAccountLink(invite);
    const token = decodeStoreLink(invite) ? undefined : decodeInviteToken(invite);
    if (token === undefined || token.person?.length)
      return yield* startJoin(invite, { ...choices, phrase: token ? undefined : phrase }, own.ports);
    await this.#prepare(phrase);
    // The person's other keys have gone already, so they can only return together.
    const copy = own.ports.catalog.byGenesis(token.genesisHash)?.store;
    if (copy && own.ports.departures.stateOf(copy)?.kind === "leaving")
      await own.ports.departures.leave(copy, choices);
    await setEntering(own, token.genesisHash, true);
    try {
      for await (const step of startJoin(invite, { ...choices, ownPhrase: phrase }, own.ports)) {
        if (step.stage === "done") await this.#settleJoin(step.entry?.store);
        yield step;
      }
    } catch (error) {
      if (codeIn(reasonOf(error))?.code === "awaiting-admin") {
        await setAbsence(own, token.genesisHash, "asked-back");
        await keepInvite(own, token.genesisHash, invite);
        void this.#tasks.fetches.runAfresh();
      }
      throw error;
    }
  }

  /** Puts a team that the person had left back on the list. A readmission alone does not, because the person may not want it. */
  async relist(root: Store): Promise<void> {
    if (this.#own.listed(root)?.isGone !== true) return;
    await setEntering(this.#own, root.genesisHash, true);
    await this.settle(root);
  }

  /**
   * Giving a new account to a keeper takes many round trips, and serves nobody until the phrase is saved. A page runs on, so it
   * shows the team first, and `confirmPhrase` waits instead.
   */
  async #settleJoin(team: Store | undefined): Promise<void> {
    const { ports, unsavedPhrase } = this.#own;
    if (ports.transport.isPage !== true || unsavedPhrase === undefined) return await this.settle(team);
    await this.#tasks.writes.run();
    // The tasks report and repeat what fails.
    this.#settling = this.settle(team).catch(() => undefined);
  }

  /** The new team gets the devices that the account has now, so this node first hears of those. */
  async #prepare(phrase: string | undefined): Promise<void> {
    await this.#own.encryption.keepers.tell(await this.ensure(phrase));
    await this.#tasks.writes.run();
    if (!this.#own.ports.people.hasPhrase)
      throw new LatticeError(
        "unavailable",
        reason`this device lacks the keys of its account: ${advice("retry", "try again")} when it has synced`,
      );
  }

  /** See `AccountTasks.settle`. */
  settle(...teams: (Store | undefined)[]): Promise<void> {
    return this.#tasks.settle(...teams);
  }

  /** Adds the root stores that this node has to the account, which it creates if necessary. With `force`, their own phrase is not needed. Returns warnings. */
  async save({
    phrase,
    force,
    keeper,
  }: Pick<NewAccountTeam, "phrase" | "keeper"> & { force?: boolean }): Promise<Reason[]> {
    const own = this.#own;
    const { people } = own.ports;
    const moved = own.isMoving ? await this.#finishMove(phrase ?? own.unsavedPhrase) : [];
    if (own.root === undefined && phrase !== undefined) await this.#findAccount(phrase, force === true);
    if (own.root === undefined && force === true && own.unsavedPhrase === undefined)
      await people.usePhrase(undefined);
    await (force === true ? own.inTurn(() => own.ensure(phrase)) : this.ensure(phrase));
    await this.#prepare(undefined);
    const { phraseKey } = people.newcomer;
    const due = own.otherRoots().filter((root) => {
      const listed = own.listed(root);
      return listed?.isGone !== false || isAddedByRemovedDevice(listed) || !isCovered(root, phraseKey!);
    });
    const late: string[] = [];
    for (const root of due) {
      if (!isCovered(root, phraseKey!) && (await people.cover(root))) late.push(teamName(root));
      await listTeam(own, root, own.devices);
    }
    if (keeper !== undefined) await this.#parts.keepers.add(keeper);
    await this.settle(...own.teams());
    const warning = `in ${late.join(", ")}, the phrase can remove only the devices that you add from now on`;
    return late.length > 0
      ? [...moved, coded("phrase-added-late", { teams: late.join(", ") }, warning)]
      : moved;
  }

  async #finishMove(phrase: string | undefined): Promise<Reason[]> {
    if (phrase === undefined) throw needsPhrase("finishing the move needs the phrase of the new account");
    this.#own.assertPhrase(phrase);
    return (await this.move({ phrase, signal: new AbortController().signal }, async () => undefined))
      .warnings;
  }

  /** See `Move.run`. */
  move<Result>(
    request: MoveRequest,
    enter: () => Promise<Result>,
  ): Promise<{ result: Result; warnings: Reason[] }> {
    return this.#move.run(request, enter);
  }

  /** Moves to a fresh account, whose phrase stays on this device until it is confirmed. Returns warnings. */
  async renew(request: Pick<MoveRequest, "force" | "signal">): Promise<Reason[]> {
    const own = this.#own;
    own.active();
    // A phrase that is still here is not lost, and may be that of an earlier attempt.
    const phrase = own.unsavedPhrase ?? (await own.ports.people.newPhrase());
    return (await this.#move.run({ ...request, phrase, isFresh: true }, () => this.ensure())).warnings;
  }

  /** Throws unless the link leads to the account of this phrase. Otherwise a stranger's link would get all teams. */
  phraseOfLink(link: string, phrase: string | undefined): string {
    const { genesisHash } = decodeInviteToken(ticketOfLink(link));
    if (phrase === undefined)
      throw needsPhrase("the phrase of the link's account must show that it is yours");
    if (equalBytes(this.#own.genesisOf(phrase).hash, genesisHash)) return phrase;
    const text =
      "this is not the phrase of the account that has made the link: give that of the other device";
    throw new LatticeError("permission-denied", coded("phrase-wrong", {}, text));
  }

  /** Another device of the person may have made the account already. If no keeper says so, two copies are founded and merge later. */
  async #findAccount(phrase: string, force: boolean): Promise<void> {
    const own = this.#own;
    const { publicKey } = keysOfPhrase(phrase);
    const { phraseKey } = own.ports.people.newcomer;
    const withPhrase = own.otherRoots().filter(({ system, author }) => system.recoveryKeyOf(author));
    const isOwn =
      withPhrase.some((root) => isCovered(root, publicKey)) ||
      (equalBytes(phraseKey ?? publicKey, publicKey) && (phraseKey !== undefined || withPhrase.length === 0));
    if (!isOwn && !force)
      throw new LatticeError(
        "permission-denied",
        coded("phrase-wrong", {}, "this phrase covers none of this node's stores: check each word"),
      );
    await own.ports.people.usePhrase(publicKey);
    const keepers = own
      .otherRoots()
      .flatMap((root) => own.encryption.keepers.listOf(root).present.map(addressOf));
    // Most keepers do not have it, or there is none yet.
    for (const keeper of new Set(keepers))
      if (!own.root) await this.recover({ phrase, keeper }).catch(() => undefined);
  }

  /** Makes a link for another device, with `make`. Throws while the phrase is on this device, which would then outrank the others. */
  async link(
    make = (root: Store): Promise<MadeInvite> => this.#own.ports.people.addDevice(root),
  ): Promise<MadeInvite> {
    const root = await this.ensure();
    if (this.unsavedPhrase !== undefined) throw new LatticeError("failed-precondition", PHRASE_UNSAVED);
    await this.settle();
    const made = await make(root);
    return { ...made, token: linkOfTicket(made.token) };
  }

  /** See `awaitLinked`. */
  linked(link: string, signal: AbortSignal): Promise<{ name: string; isDone: boolean }> {
    return awaitLinked(this.#tasks, link, signal);
  }

  /** See `joinByLink`. */
  join(link: string, choices?: Pick<JoinChoices, "name" | "signal">): Promise<{ isDone: boolean }> {
    return joinByLink(this.#tasks, link, choices);
  }

  /** See the function `recover`. */
  recover(request: RecoveryRequest): Promise<TeamFailure[]> {
    return recover(this.#tasks, request);
  }

  /** See the function `removeDevice`. */
  async removeDevice(request: RemovalRequest): Promise<Removal> {
    const removal = await removeDevice(this.#parts, request);
    if (request.isDryRun !== true) await this.settle();
    return removal;
  }

  /** This and the next two return warnings. */
  leaveTeam(genesisHash: Hash, request: LeaveRequest): Promise<Reason[]> {
    return leaveTeam(this.#parts, genesisHash, request);
  }

  destroyTeam(genesisHash: Hash): Promise<Reason[]> {
    return destroyTeam(this.#own, genesisHash);
  }

  /** On a device whose account has ended, this only removes the copies. */
  delete(request: LeaveRequest): Promise<Reason[]> {
    return this.#own
      .inTurn(() => deleteAccount(this.#parts, request))
      .finally(() => this.#tasks.noteChange());
  }

  /** See the function `signOut`. */
  async signOut(signal: AbortSignal): Promise<void> {
    await this.settle();
    await signOut(this.#parts, signal);
  }

  /** Removes the account from this device, whatever is lost with it. */
  async discard(): Promise<void> {
    await this.#own.inTurn(() => this.#own.discard());
    this.#tasks.noteChange();
  }
}
