/**
 * One person's account: an encrypted root that lists their teams, so that one phrase, one link and one removal serve all of
 * them (accounts.md). Service.
 *
 *   OwnAccount      which root it is, its ledger and its phrase
 *   AccountDuties   writes consents, listings and admissions
 *   AccountKeepers  keeps it on the keepers of its teams
 *   TeamEntry       brings the listed teams to this device
 */
import type { Store } from "@lattice/kernel";
import {
  Broadcast,
  bytesKey,
  coded,
  equalBytes,
  LatticeError,
  withTimeout,
  type Hash,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { decodeInviteToken, decodeStoreLink, encodeStoreLink, inviteId } from "@lattice/systemstore";
import type { NodeFeature } from "../../feature.ts";
import { ACCOUNT_RETRY_MS_MIN, LINK_WAIT_MS, TEAM_WINDOW_MS } from "../../limits.ts";
import { checkStoreName } from "../../stores/store-name.ts";
import type { Entry } from "../../stores/store-catalog.ts";
import type { Encryption } from "../encryption/encryption.ts";
import type { MadeInvite } from "../joining/create-invite.ts";
import type { JoinChoices, JoinStep } from "../joining/joining.ts";
import { startJoin } from "../joining/start-join.ts";
import { addressOf, findKeeper, type KeeperChoice } from "../keepers/ask-keeper.ts";
import { keysOfPhrase } from "../people/phrase/phrase.ts";
import { isCovered } from "../people/phrases.ts";
import { AccountDuties } from "./account-duties.ts";
import {
  accountFindings,
  missingTeams,
  PHRASE_UNSAVED,
  teamFindings,
  type AccountParts,
} from "./account-findings.ts";
import { AccountKeepers } from "./account-keepers.ts";
import { assertNoAccountLink, linkOfTicket, ticketOfLink } from "./account-link.ts";
import type { AccountPorts } from "./account-ports.ts";
import { accountStatus, type AccountStatus } from "./account-status.ts";
import { Chore } from "./chore.ts";
import { dataChildName } from "./data-store.ts";
import { removeDevice, type Removal, type RemovalRequest } from "./device-removal.ts";
import { isDoubtful } from "./ledger.ts";
import { OwnAccount, phraseNeeded } from "./own-account.ts";
import { deleteAccount, destroyTeam, leaveTeam, signOut, type PartingRequest } from "./partings.ts";
import { lastOf, TeamEntry, type TeamFailure } from "./team-entry.ts";
import { listTeam, setEntering } from "./team-listing.ts";

export interface NewAccountTeam {
  readonly name: string;
  /** Default: the node's first. */
  readonly type?: string | undefined;
  /** Default: 30 days. */
  readonly windowMs?: number | undefined;
  readonly keeper?: KeeperChoice | undefined;
  /** That of a person who has one, but no account yet. */
  readonly phrase?: string | undefined;
}

export interface RecoveryRequest extends Pick<JoinChoices, "name" | "force" | "signal"> {
  readonly phrase: string;
  /** An address or a token of a keeper. A node that has the account, or has imported it, needs none. */
  readonly keeper?: string | undefined;
}

export class Account {
  readonly #own: OwnAccount;
  readonly #parts: AccountParts;
  readonly #chores: Record<"duties" | "keepers" | "fetches", Chore>;
  readonly #changes = new Broadcast<"change">({ pendingMax: 1, gap: () => "change" });
  readonly features: readonly NodeFeature[];

  constructor(ports: AccountPorts, encryption: Encryption) {
    const own = new OwnAccount(ports, encryption);
    const [duties, keepers, entry] = [new AccountDuties(own), new AccountKeepers(own), new TeamEntry(own)];
    const chore = (what: string, work: (signal: AbortSignal) => Promise<boolean>): Chore =>
      new Chore({
        clock: ports.clock,
        onError: this.#logged(what),
        work: (signal) => work(signal).finally(() => this.#changes.publish("change")),
      });
    this.#own = own;
    this.#parts = { own, keepers, entry };
    this.#chores = {
      duties: chore("keep the account up to date", () => duties.fulfil().then(() => true)),
      keepers: chore("give the account to a keeper", (signal) => keepers.follow(signal)),
      fetches: chore("fetch the teams of the account", (signal) => entry.fetchAll(signal)),
    };
    this.features = [this.#feature()];
    void this.#follow(own.root);
  }

  #feature(): NodeFeature {
    const { own, keepers } = this.#parts;
    const follow = (store: Store): unknown => store.parent === undefined && this.#follow(store);
    return {
      onSystemChanged: (store) => void follow(store),
      onSessionSame: ({ store }) => void follow(store),
      onTick: () => this.#follow(undefined),
      onRefused: ({ store, peer }) => {
        if (store !== own.root || !own.ports.membership.isKeeper(store, peer)) return;
        keepers.noteRefusal(peer);
        return this.#chores.keepers.runUnlessPaused();
      },
      findings: (store) =>
        store.parent ? [] : store === own.root ? accountFindings(this.#parts) : teamFindings(own, store),
      stop: () => {
        for (const chore of Object.values(this.#chores)) chore.stop();
        this.#changes.close();
      },
    };
  }

  #seenNotes: unknown;

  /** Never rejects. */
  #follow(store: Store | undefined): Promise<void> {
    return this.#doChores(store).catch(this.#logged("follow the account"));
  }

  #logged(what: string): (error: unknown) => void {
    return (error) =>
      void (LatticeError.from(error).code === "closed" || this.#own.ports.logged(what)(error));
  }

  async #doChores(store: Store | undefined): Promise<void> {
    const { duties, keepers, fetches } = this.#chores;
    const own = this.#own;
    if (own.root === undefined) return;
    await duties.run();
    const isNews =
      store !== undefined && store === own.root && this.#seenNotes !== (this.#seenNotes = own.notes);
    await Promise.all([keepers.runUnlessPaused(), isNews ? fetches.runAfresh() : fetches.runUnlessPaused()]);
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

  /** Returns the child of the account with this type, and creates it if necessary. */
  async privateStore(type: string): Promise<Entry> {
    const { factory, features } = this.#own.ports;
    const wanted = { parent: this.#own.active(), name: dataChildName(type), type, windowMs: TEAM_WINDOW_MS };
    const entry = await factory.ensureChild(wanted);
    if (entry.store !== undefined) await features.emit("onCreated", entry.store);
    return entry;
  }

  /** Yields whenever the teams or the devices may have changed. */
  changes(signal: AbortSignal): AsyncIterable<unknown> {
    return this.#changes.subscribe(signal);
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
      return await own.ensure(phrase).finally(() => this.#changes.publish("change"));
    });
  }

  async confirmPhrase(phrase: string): Promise<void> {
    await this.#own.confirmPhrase(phrase);
    this.#changes.publish("change");
  }

  /** Creates an encrypted team with a window for all devices. If the keeper refuses, there is no team. */
  async createTeam({
    name,
    keeper,
    phrase,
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
    const entry = await own.encryption.founder.create({ name, type, child, keeper, onDrafted });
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
    await setEntering(own, token.genesisHash, true);
    for await (const step of startJoin(invite, choices, own.ports)) {
      if (step.stage === "done") await this.settle(step.entry?.store);
      yield step;
    }
  }

  /** The new team gets the devices that the account has now, so this node first hears of those. */
  async #prepare(phrase: string | undefined): Promise<void> {
    await this.#own.encryption.keepers.tell(await this.ensure(phrase));
    await this.#chores.duties.run();
    if (!this.#own.ports.people.hasPhrase)
      throw new LatticeError(
        "unavailable",
        "this device lacks the keys of its account: try again when it has synced",
      );
  }

  /** Does now what would follow in a moment, because the caller may end the process next. */
  async settle(...teams: (Store | undefined)[]): Promise<void> {
    const own = this.#own;
    const tell = (roots: (Store | undefined)[]): Promise<unknown> =>
      Promise.all(roots.flatMap((root) => (root?.isOpen === true ? own.encryption.keepers.tell(root) : [])));
    await this.#chores.duties.run();
    await tell(teams);
    await this.#chores.keepers.runAfresh();
    await this.#chores.duties.run();
    await tell([...teams, own.root]);
  }

  /** Adds the root stores that this node has to the account, which it creates if necessary. With `force`, their own phrase is not needed. Returns warnings. */
  async save({
    phrase,
    force,
    keeper,
  }: Pick<NewAccountTeam, "phrase" | "keeper"> & { force?: boolean }): Promise<Reason[]> {
    const own = this.#own;
    const { people } = own.ports;
    if (own.root === undefined && phrase !== undefined) await this.#findAccount(phrase, force === true);
    if (own.root === undefined && force === true && own.unsavedPhrase === undefined)
      await people.usePhrase(undefined);
    await (force === true ? own.inTurn(() => own.ensure(phrase)) : this.ensure(phrase));
    await this.#prepare(undefined);
    const { phraseKey } = people.newcomer;
    const due = own.otherRoots().filter((root) => {
      const listed = own.listed(root);
      return listed?.isGone !== false || isDoubtful(listed) || !isCovered(root, phraseKey!);
    });
    const late: string[] = [];
    for (const root of due) {
      if (!isCovered(root, phraseKey!) && (await people.cover(root))) late.push(root.system.name());
      await listTeam(own, root, own.devices);
    }
    if (keeper !== undefined) await this.#parts.keepers.add(keeper);
    await this.settle(...own.teams());
    const warning = `in ${late.join(", ")}, the phrase can remove only the devices that you add from now on`;
    return late.length > 0 ? [warning] : [];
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

  /** Waits for a device to use a link. `isDone` says whether all teams have admitted it, and their keepers know that. */
  async linked(link: string, signal: AbortSignal): Promise<{ name: string; isDone: boolean }> {
    const own = this.#own;
    const token = decodeInviteToken(ticketOfLink(link));
    const userOf = (): PubKey | undefined =>
      own
        .open()
        .system.invite(inviteId(token))
        ?.users.find((key) => own.open().system.isMember(key as PubKey)) as PubKey | undefined;
    const isUsed = await this.#until(() => userOf() !== undefined, {
      timeoutMs: token.expiresMs - own.ports.clock.now(),
      signal,
    });
    if (!isUsed)
      throw new LatticeError("invite-expired", "no device has used the link in ten minutes: make a new one");
    const device = userOf()!;
    const isAdmitted = (team: Store): boolean =>
      team.system.admissionOf(device) !== undefined || !team.system.hasTickets();
    const isThere = async (): Promise<boolean> =>
      own.notes.consents.has(bytesKey(device) + bytesKey(own.ports.self)) &&
      own.teams().every(isAdmitted) &&
      (await this.#areTold());
    const isDone = await this.#until(isThere, { timeoutMs: LINK_WAIT_MS, signal });
    return {
      name: own.nameOf(device),
      isDone: isDone && own.teams().every((team) => team.system.isMember(device)),
    };
  }

  /** Makes this device one of the account that has made the link. `isDone` says whether it has all teams, and their keepers know it. */
  async join(
    link: string,
    { name, signal }: Pick<JoinChoices, "name" | "signal"> = {},
  ): Promise<{ isDone: boolean }> {
    const own = this.#own;
    const ticket = ticketOfLink(link);
    const { genesisHash, person } = decodeInviteToken(ticket);
    if (!person?.length) throw new LatticeError("invite-invalid", "the link is damaged: ask for a new one");
    await this.#enterAccount(genesisHash, ticket, { name, signal });
    const isThere = async (): Promise<boolean> => {
      if (own.notes.phraseKey === undefined) return false;
      await this.#chores.fetches.runAfresh();
      return missingTeams(own).length === 0 && (await this.#areTold());
    };
    const isDone = await this.#until(isThere, { timeoutMs: LINK_WAIT_MS, signal });
    const over = signal ?? new AbortController().signal;
    await Promise.all([own.open(), ...own.teams()].map((root) => own.ports.custody.catchUp(root, over)));
    return { isDone };
  }

  /** Enters the account with its phrase, and then each team that it has ever listed. Returns those that have failed. */
  async recover({ phrase, keeper, ...choices }: RecoveryRequest): Promise<TeamFailure[]> {
    const { own, entry } = this.#parts;
    const { hash, body, signature } = own.genesisOf(phrase);
    entry.recoveryCount += 1;
    try {
      const copy = own.ports.catalog.byGenesis(hash)?.store;
      if (copy === undefined || copy !== own.root || own.ending !== undefined || copy.gate.find("locked")) {
        const members = await this.#keepersToAsk(keeper, copy, choices.signal);
        const link = encodeStoreLink({ genesis: { body, signature: signature! }, members });
        await this.#enterAccount(hash, link, { ...choices, phrase }).catch(withoutAccount);
      }
      await own.ports.people.usePhrase(keysOfPhrase(phrase).publicKey);
      await own.confirmPhrase(phrase);
      await own.ports.custody.catchUp(own.open(), choices.signal ?? new AbortController().signal);
      const failures = await entry.enterAll({ ...choices, phrase });
      await this.settle(...own.teams());
      return failures;
    } finally {
      entry.recoveryCount -= 1;
    }
  }

  async #keepersToAsk(address: string | undefined, copy: Store | undefined, signal: AbortSignal | undefined) {
    const { ports, encryption } = this.#own;
    if (address === undefined && copy === undefined)
      throw new LatticeError("invalid-argument", "give the address of a keeper that one of your teams is on");
    const keepers =
      address === undefined
        ? encryption.keepers.listOf(copy!).present
        : [await findKeeper({ address, signal }, ports)];
    return keepers.map(({ identity, addresses }) => ({ peer: identity, addresses, isKeeper: true }));
  }

  async #enterAccount(genesisHash: Hash, token: string, choices: JoinChoices): Promise<void> {
    const own = this.#own;
    await own.inTurn(async () => {
      await own.choose(genesisHash);
      try {
        if (choices.name !== undefined) await own.ports.name.set(choices.name);
        await lastOf(startJoin(token, choices, own.ports));
      } finally {
        if (own.entry === undefined) await own.discard();
      }
    });
    await this.#chores.duties.run();
  }

  /** See the function `removeDevice`. */
  async removeDevice(request: RemovalRequest): Promise<Removal> {
    const removal = await removeDevice(this.#parts, request);
    if (request.isDryRun !== true) await this.settle();
    return removal;
  }

  /** This and the next two return warnings. */
  leaveTeam(genesisHash: Hash, request: PartingRequest): Promise<Reason[]> {
    return leaveTeam(this.#parts, genesisHash, request);
  }

  destroyTeam(genesisHash: Hash): Promise<Reason[]> {
    return destroyTeam(this.#own, genesisHash);
  }

  /** On a device whose account has ended, this only removes the copies. */
  delete(request: PartingRequest): Promise<Reason[]> {
    return this.#own
      .inTurn(() => deleteAccount(this.#parts, request))
      .finally(() => this.#changes.publish("change"));
  }

  /** See the function `signOut`. */
  async signOut(signal: AbortSignal): Promise<void> {
    await this.settle();
    await signOut(this.#parts, signal);
  }

  /** Removes the account from this device, whatever is lost with it. */
  async discard(): Promise<void> {
    await this.#own.inTurn(() => this.#own.discard());
    this.#changes.publish("change");
  }

  async #areTold(): Promise<boolean> {
    const own = this.#own;
    await this.#chores.duties.run();
    const told = await Promise.all(
      [own.open(), ...own.teams()].map((root) => own.encryption.keepers.tell(root)),
    );
    return !told.includes(false);
  }

  /** A keeper's receipt comes without an event here, so this also looks now and then. Resolves with false if the time is up. */
  async #until(
    check: () => boolean | Promise<boolean>,
    { timeoutMs, signal }: { timeoutMs: number; signal: AbortSignal | undefined },
  ): Promise<boolean> {
    const { clock } = this.#own.ports;
    const endMs = clock.now() + timeoutMs;
    while (!(await check())) {
      signal?.throwIfAborted();
      if (clock.now() >= endMs) return false;
      await withTimeout({ clock, timeoutMs: ACCOUNT_RETRY_MS_MIN, signal }, async (over) => {
        for await (const _ of this.changes(over)) break;
      });
    }
    return true;
  }
}

function withoutAccount(cause: unknown): never {
  if (LatticeError.from(cause).code !== "invite-invalid") throw cause;
  const text =
    "the keeper has no account with this phrase: check the phrase, or try the keeper of another team";
  throw new LatticeError("not-found", coded("account-not-found", {}, text), { cause });
}
