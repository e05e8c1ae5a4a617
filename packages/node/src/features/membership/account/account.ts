/**
 * The calls that the rest of the node and the API make on a person's account (accounts.md). With an account, one phrase
 * brings back all teams, one link adds a device to all of them, and one removal takes a stolen device out of all of
 * them. Service.
 *
 * This class decides little: it creates the parts of the account, and passes each call on to the file that does the
 * work. `loadRareSteps` loads the files that a web page fetches only on first use.
 *
 * A *root* is the top store of a team or of the account. An account is *implicit* if the node has created it unasked,
 * and the user has not used it as one yet. In a *move*, this device takes its teams into another account. A phrase
 * determines its account, so replacing the phrase is a move too.
 */
import type { Store } from "@lattice/kernel";
import { bytesKey, toHex, type Hash, type PubKey, type Reason } from "@lattice/model";
import { loadRareSteps } from "#rare-account-steps";
import type { NodeFeature } from "../../../feature.ts";
import type { Entry } from "../../../stores/store-catalog.ts";
import type { JoinChoices, JoinStep } from "../joining/joining.ts";
import type { MadeInvite } from "../people/invite-types.ts";
import { accountFindings } from "./account-findings.ts";
import type { AccountParts } from "./account-parts.ts";
import type { AccountPorts } from "./account-ports.ts";
import { accountHexIn } from "./account-settings.ts";
import type { AccountStatus } from "./account-status.ts";
import { AccountKeepers } from "./background/account-keepers.ts";
import { AccountTasks } from "./background/account-tasks.ts";
import { ensureAccount } from "./ensure-account.ts";
import { deliverEnding } from "./leaving/deliver-ending.ts";
import type { LeaveRequest } from "./leaving/leave-request.ts";
import { assertMaySignOut, isGivenUp, stepDown } from "./leaving/sign-out.ts";
import {
  lostRecoveryKeys,
  newerRecoveryKeys,
  seniorPhrase,
  withFormerPhrases,
} from "./move/former-phrases.ts";
import type { MoveRequest, RenewalRequest } from "./move/move-request.ts";
import { Move } from "./move/move.ts";
import { pendingMove } from "./move/pending-move.ts";
import { type EntryRequest, enterOrMove, provenPhraseOfLink } from "./move/start-move.ts";
import { OwnAccount } from "./own-account.ts";
import { discardBothAccounts } from "./own/discard-account.ts";
import { makeLink } from "./own/make-link.ts";
import type { SaveRequest } from "./own/open-account.ts";
import { Passkeys } from "./passkeys.ts";
import type { RecoveryRequest } from "./recovery.ts";
import { PhraseCover } from "./removal/phrase-cover.ts";
import type { Removal, RemovalRequest } from "./removal/removal-plan.ts";
import { readStatus } from "./sources/read-status.ts";
import { fetchBriefly, whyTeamIsAwaited } from "./teams/awaited-teams.ts";
import { NewTeams, type NewAccountRoot, type NewAccountTeam } from "./teams/new-teams.ts";
import { teamFindings } from "./teams/team-findings.ts";
import { TeamJoiner, type TeamFailure } from "./teams/team-joiner.ts";
import { assertNameIsFree } from "./teams/team-names.ts";
import { setEntering } from "./teams/team-settings.ts";

export class Account {
  readonly #own: OwnAccount;
  readonly #parts: AccountParts;
  readonly #tasks: AccountTasks;
  readonly #move: Move;
  readonly #newTeams: NewTeams;
  readonly feature: NodeFeature;
  readonly passkeys: Passkeys;

  constructor(ports: AccountPorts) {
    const own = new OwnAccount(ports);
    this.#own = own;
    this.#parts = { own, keepers: new AccountKeepers(own), joiner: new TeamJoiner(own) };
    this.#tasks = new AccountTasks(this.#parts);
    this.#move = new Move(this.#tasks);
    this.#newTeams = new NewTeams(this.#tasks);
    this.passkeys = new Passkeys(this.#tasks);

    // The node calls `feature` on its events, most of which only start the background tasks.
    const handlers = this.#tasks.feature();
    this.feature = {
      ...handlers,
      findings: (store) => this.#findings(store),
      // A crash may have left this device between two accounts. Before any task runs, the device goes back to the old
      // account, unless the new one has admitted it.
      onStarted: () => (own.isMoving ? this.#move.goBack().then(handlers.onStarted) : handlers.onStarted?.()),
    };
  }

  #findings(store: Store): Reason[] {
    const own = this.#own;
    // During the start, teams that have not opened yet would seem to be missing.
    if (store.parent || !own.ports.startup.isDone) return [];
    return store === own.root ? accountFindings(this.#parts) : teamFindings(own, store);
  }

  /** Whether this node has an account, even one whose root is not open. */
  get exists(): boolean {
    return accountHexIn(this.#own.ports.inventory) !== undefined;
  }

  /** Whether this is the root of the account, or of the one that this device is moving out of. */
  isRoot({ genesisHash }: { readonly genesisHash: Uint8Array }): boolean {
    const { inventory } = this.#own.ports;
    return [accountHexIn(inventory), pendingMove(inventory)?.accountHex].includes(toHex(genesisHash));
  }

  /** Whether this is the account's root, and that keeper holds it only for the sake of a team, without a token. */
  isGuest(root: Store, keeper: PubKey): boolean {
    return this.isRoot(root) && !this.#own.notes.ownKeepers.has(bytesKey(keeper));
  }

  get root(): Store | undefined {
    return this.#own.root;
  }

  /** Returns the account's root. Throws `failed-precondition` if there is none. */
  open(): Store {
    return this.#own.rootOrThrow();
  }

  /** The phrase that this device has generated. It is *unsaved*, and stays here, until the user has typed it back. */
  get unsavedPhrase(): string | undefined {
    return this.#own.phrase.unsaved;
  }

  /** The phrase of an implicit account. Its user has never seen it, so calls that need it take it from here. */
  get implicitPhrase(): string | undefined {
    return this.#own.isImplicit ? this.#own.phrase.unsaved : undefined;
  }

  /** The roots that the account lists, and that this node is a member of. */
  teams(): Store[] {
    return this.#own.teams();
  }

  /** `wanted` is a team's name or the start of its id, or undefined for any team. */
  whyTeamIsAwaited(wanted: string | undefined): Reason | undefined {
    return whyTeamIsAwaited(this.#parts, wanted);
  }

  /** Gives the teams that this device lacks a short time to arrive. */
  fetchBriefly(signal: AbortSignal | undefined): Promise<void> {
    return fetchBriefly(this.#tasks, signal);
  }

  /** With `isFresh`, connected keepers and members first get a moment to confirm what they hold. */
  status({ isFresh = false } = {}): Promise<AccountStatus> {
    return readStatus(this.#tasks, { isFresh });
  }

  /** Returns the account's child with the person's private data of this type, and creates it if necessary. */
  privateStore(type: string): Promise<Entry> {
    return this.#own.privateStore(type);
  }

  /** The recovery keys in a root whose phrases are those of earlier accounts, and are lost. */
  lostPhrases(root: Store): PubKey[] {
    return lostRecoveryKeys(this.#own.notes, root);
  }

  /** The recovery keys in a root that other devices have added, and that this account does not know. */
  newerPhrases(root: Store): PubKey[] {
    return newerRecoveryKeys(this.#own.notes, root);
  }

  /**
   * Returns `phrase`, or an earlier account's phrase that it decrypts: whichever is oldest in the root. A phrase can
   * remove only the devices that are younger than it.
   */
  seniorPhrase(root: Store, phrase: string): string {
    return seniorPhrase(this.#own.notes, root, phrase);
  }

  /** Returns the phrase, and those of earlier accounts that it opens. */
  withFormerPhrases(phrase: string): string[] {
    return withFormerPhrases(this.#own.notes, phrase);
  }

  /** Yields whenever the teams or the devices may have changed. */
  changes(signal: AbortSignal): AsyncIterable<unknown> {
    return this.#tasks.changes(signal);
  }

  /** Returns the account's root, and creates it if there is none. */
  ensure(phrase?: string): Promise<Store> {
    return ensureAccount(this.#tasks, phrase);
  }

  /** Deletes the phrase from this device, because the user has typed it back. Throws unless it is the account's. */
  async confirmPhrase(phrase: string): Promise<void> {
    // The phrase is useless until a keeper has the account, so this waits for the background work of a recent join.
    await this.#newTeams.settled();
    await this.#own.phrase.confirm(phrase);
    this.#tasks.noteChange();
  }

  /** Creates an encrypted team for all devices of the account. */
  createTeam(team: NewAccountTeam): Promise<Entry> {
    return this.#newTeams.create(team);
  }

  /** Creates a team that has its data in the root, for all devices of the account. It asks nothing of the user. */
  createRoot(root: NewAccountRoot): Promise<Entry> {
    return this.#newTeams.createRoot(root);
  }

  /** Throws `already-exists` if a team of the account has this name. `createTeam` checks that by itself. */
  assertNameIsFree(name: string): void {
    assertNameIsFree(this.#own, name, { roots: this.teams() });
  }

  /** Joins a team with an invite, for all devices of the account. */
  joinTeam(invite: string, choices?: JoinChoices): AsyncIterable<JoinStep> {
    return this.#newTeams.join(invite, choices);
  }

  /** Lists a team again that the person had left. A readmission alone does not, because they may not want it back. */
  async relist(root: Store): Promise<void> {
    if (this.#own.listed(root)?.isGone !== true) return;
    // The background task lists each team that is marked as *entering*.
    await setEntering(this.#own.ports.inventory, root.genesisHash, true);
    await this.settle(root);
  }

  /** Does the background work now, and sends the account and these teams to their keepers, as before an exit. */
  settle(...teams: (Store | undefined)[]): Promise<void> {
    return this.#tasks.settle(...teams);
  }

  /** Adds the root stores that this node has to the account, which it creates if necessary. Returns warnings. */
  async save(request: SaveRequest): Promise<Reason[]> {
    const { saveAccount } = await loadRareSteps();
    return await saveAccount(this.#tasks, this.#move, request);
  }

  /** Moves this device with its teams into the account of `request.phrase`. `enter` joins or recovers that account. */
  move<Result>(
    request: MoveRequest,
    enter: () => Promise<Result>,
  ): Promise<{ result: Result; warnings: Reason[] }> {
    return this.#move.run(request, enter);
  }

  /** Runs `enter`, which joins or recovers an account. An implicit account makes way, and its teams come along. */
  giveWay<Result>(
    request: EntryRequest,
    enter: () => Promise<Result>,
  ): Promise<{ result: Result; warnings: Reason[] }> {
    return enterOrMove({ own: this.#own, move: this.#move }, request, enter);
  }

  /** Replaces an implicit account with the account of the user's own phrase. Any other account stays. */
  async adoptPhrase(phrase: string, force?: boolean): Promise<void> {
    if (!this.#own.isImplicit) return;
    const { adoptPhrase } = await loadRareSteps();
    await adoptPhrase(this.#tasks, this.#move, { phrase, mayMissAccount: force });
  }

  /** Replaces the phrase. The new one stays on this device until it is confirmed. Returns warnings. */
  async renew(request: RenewalRequest): Promise<Reason[]> {
    const { renewPhrase } = await loadRareSteps();
    return await renewPhrase(this.#tasks, this.#move, request);
  }

  /** Returns the phrase. Throws unless the link leads to that phrase's account. */
  phraseOfLink(link: string, phrase: string | undefined): string {
    return provenPhraseOfLink(this.#own, link, phrase);
  }

  /** Makes a link with which another device joins the account. A caller can replace `makeInvite` to add a check. */
  link(
    makeInvite = (root: Store): Promise<MadeInvite> => this.#own.ports.people.addDevice(root),
  ): Promise<MadeInvite> {
    return makeLink(this.#tasks, makeInvite);
  }

  /** Waits until a device has used this node's link, and returns its name. `isDone`: it is in all teams. */
  async linked(link: string, signal: AbortSignal): Promise<{ name: string; isDone: boolean }> {
    const { awaitLinked } = await loadRareSteps();
    return await awaitLinked(this.#tasks, link, signal);
  }

  /** Joins the account of the device that has made the link. `isDone` says whether this device has all its teams. */
  async join(link: string, choices?: Pick<JoinChoices, "name" | "signal">): Promise<{ isDone: boolean }> {
    const { joinByLink } = await loadRareSteps();
    return await joinByLink(this.#tasks, link, choices);
  }

  /** Enters the account and its teams with the phrase. Returns the teams that have failed. */
  async recover(request: RecoveryRequest): Promise<TeamFailure[]> {
    const { recover } = await loadRareSteps();
    return await recover(this.#tasks, request);
  }

  async removeDevice(request: RemovalRequest): Promise<Removal> {
    const { removeDevice } = await loadRareSteps();
    const removal = await removeDevice(this.#parts, request);
    if (request.isDryRun === true) return removal;
    await this.#noteIfPhraseLost(request);
    // `settle` renews the account's links to the teams, so that a recovery knows of the removal.
    await this.settle();
    return removal;
  }

  /**
   * For the removal of a device from one team alone. If that device has added the account's phrase to the team, the
   * phrase goes with it, and the returned object adds it again.
   */
  phraseCover(root: Store): PhraseCover {
    return new PhraseCover(this.#own, root);
  }

  /** Takes all devices and the phrase out of a team. Returns warnings. */
  async leaveTeam(genesisHash: Hash, request: LeaveRequest): Promise<Reason[]> {
    const { leaveTeam } = await loadRareSteps();
    // A team outside the account may have a phrase of its own, and `withoutPhrase` then means that one.
    const isOfAccount = this.#own.hasTeam({ genesisHash });
    const warnings = await leaveTeam(this.#parts, genesisHash, request);
    if (isOfAccount) await this.#noteIfPhraseLost(request);
    return warnings;
  }

  /** Going on `withoutPhrase` shows that the phrase is lost. Call this after the work: a refusal changes nothing. */
  async #noteIfPhraseLost({
    phrase,
    withoutPhrase,
  }: Pick<LeaveRequest, "phrase" | "withoutPhrase">): Promise<void> {
    if (withoutPhrase !== true || phrase !== undefined) return;
    await this.#own.phrase.noteLost();
    this.#tasks.noteChange();
  }

  /** Destroys a team for all its members. Returns warnings. */
  async destroyTeam(
    genesisHash: Hash,
    signal: AbortSignal = new AbortController().signal,
  ): Promise<Reason[]> {
    const { destroyTeam } = await loadRareSteps();
    return await destroyTeam(this.#own, genesisHash, signal);
  }

  /** Whether the person has left this team, and nothing would be lost with this device's old copy of it. */
  isGivenUp(root: Store): Promise<boolean> {
    return isGivenUp(this.#own, root);
  }

  /** Tells other nodes that this device has left or destroyed a root. Resolves with false if none has heard. */
  deliverEnding(root: Store, signal: AbortSignal): Promise<boolean> {
    return deliverEnding(this.#own, root, signal);
  }

  /** Leaves or destroys all teams, and destroys the account. Returns warnings. */
  async delete(request: LeaveRequest): Promise<Reason[]> {
    const { deleteAccount } = await loadRareSteps();
    try {
      const warnings = await this.#own.inTurn(() => deleteAccount(this.#parts, request));
      // A device that was moving into the deleted account still has the one that it came from.
      await this.#move.goBack();
      return warnings;
    } finally {
      // Even a failed deletion may have ended teams.
      this.#tasks.noteChange();
    }
  }

  /** Takes this device out of the account and its teams. Throws unless the phrase and a keeper bring all back. */
  async signOut(signal: AbortSignal, phrase?: string): Promise<void> {
    await this.assertMaySignOut(signal, phrase);
    await this.stepDown();
  }

  /** The checks of `signOut`, for a caller that has more of its own. It changes nothing. */
  async assertMaySignOut(signal: AbortSignal, phrase?: string): Promise<void> {
    // Background work that is still due, such as listing a new team, would make the account look unsaved.
    await this.settle();
    await assertMaySignOut(this.#parts, signal, phrase);
  }

  /** Runs the steps that follow the checks of a sign-out. The status has no warnings meanwhile. */
  whileSigningOut(work: () => Promise<void>): Promise<void> {
    return this.#own.whileSigningOut(work).finally(() => this.#tasks.noteChange());
  }

  /** The rest of `signOut`, which gives up this device's roles. It never refuses. */
  stepDown(): Promise<void> {
    return stepDown(this.#own);
  }

  /** Removes the account from this device, whatever is lost with it. This is the last step of emptying a device. */
  async discard(): Promise<void> {
    await this.#own.inTurn(() => discardBothAccounts(this.#own));
    this.#tasks.noteChange();
  }
}
