/**
 * The members' side of keepers (encryption.md §6). Service.
 *
 * A keeper gets sessions and counts as a holder, but has no role. So every check of a right refuses it, and only `Membership`
 * adds it to the peers of a store.
 */
import type { Store } from "@lattice/kernel";
import { assertAdmin, cipherOf } from "@lattice/kernel/internal";
import {
  advice,
  bytesKey,
  coded,
  codeIn,
  equalBytes,
  joinReasons,
  LatticeError,
  reason,
  reasonOf,
  withOutcome,
  withTimeout,
  type Hash,
  type IntentionId,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { OUTDATED, type SyncSession } from "@lattice/sync";
import type { InviteToken, StoreLink } from "@lattice/systemstore";
import type { NodeFeature } from "../../../feature.ts";
import { CONFIRM_MS, CUT_WARNING_MS, KEEPER_WAIT_MS, KEEPERS_MAX, SYNC_WAIT_MS } from "../../../limits.ts";
import { syncWithPeer } from "../../../sessions/peer-sync.ts";
import { teamName } from "../../../stores/store-name.ts";
import { Rescue, type RescueOptions } from "../../copies/custody/rescue.ts";
import { risksText, type Risk } from "../../copies/custody/risk.ts";
import { RESTORED_KEEPER_ADVICE } from "../../history/recovery/restored-keeper-advice.ts";
import { askKeeper, findKeeper, parseKeeperChoice, type KeeperChoice } from "./ask-keeper.ts";
import { KeeperList, keeperOp, type NamedKeeper } from "../../../stores/keeper-list.ts";
import { keeperStatuses, type KeeperStatus, type KeeperStatusPorts } from "./keeper-status.ts";
import { membersNotMoved, notMovedText } from "./members-not-moved.ts";
import { FormerKeepers, type FormerKeepersOptions } from "./former-keepers.ts";
import { Quotas } from "./quotas.ts";
import { Renewals, type RenewalsOptions } from "./renewals.ts";

export type KeepersOptions = RescueOptions & KeeperStatusPorts & FormerKeepersOptions & RenewalsOptions;

interface KeeperRemoval {
  readonly force?: boolean;
  /** Only returns warnings: who has not moved, and what would have to be fetched. */
  readonly isDryRun?: boolean | undefined;
  readonly signal?: AbortSignal;
}

interface Kept {
  readonly list: KeeperList;
  readonly formerKeepers: FormerKeepers;
  /** Those that `formerKeepers` and the address book have got. */
  seen: readonly NamedKeeper[];
  /** See `follow`. */
  readonly linked: Set<PubKey>;
}

const ADD_AGAIN = advice("add-keeper", "add it again");

export class Keepers implements NodeFeature {
  readonly #options: KeepersOptions;
  readonly #kept = new WeakMap<Store, Kept>();
  readonly #rescue: Rescue;

  readonly quotas: Quotas;
  readonly renewals: Renewals;

  constructor(options: KeepersOptions) {
    this.#options = options;
    this.#rescue = new Rescue(options);
    this.quotas = new Quotas(options);
    this.renewals = new Renewals(options);
  }

  identitiesOf(store: Store): PubKey[] {
    return this.#present(this.#of(store)).map(({ identity }) => identity);
  }

  /** The present keepers of a root, and the id of the op that has last changed them. */
  listOf(root: Store): { present: readonly NamedKeeper[]; changeId: IntentionId | undefined } {
    const kept = this.#kept.get(root);
    return { present: this.#present(kept), changeId: kept?.list.changeId() };
  }

  /** The ids of the ops that have added the other present keepers of a root. */
  additionsBesides(root: Store, keeper: PubKey): IntentionId[] {
    return this.#kept.get(root)?.list.additionsBesides(keeper) ?? [];
  }

  /** The former keepers of a root that have not heard of that yet; see `FormerKeepers`. Empty for a child. */
  partingFrom(store: Store): PubKey[] {
    return (
      this.#kept
        .get(store)
        ?.formerKeepers.recent()
        .flatMap(({ identity, isTold }) => (isTold ? [] : [identity])) ?? []
    );
  }

  /**
   * Former keepers that a root without another one still listens to, although they get nothing. If a thief has removed the keeper, the
   * owner recovers there, and this node may know no other way to hear of that.
   */
  listeningTo(store: Store): PubKey[] {
    const kept = this.#kept.get(store);
    if (kept?.linked.size) return [...kept.linked].filter((key) => !kept.list.isNamed(key));
    const isAlone = kept !== undefined && this.#present(kept).length === 0;
    return isAlone
      ? kept.formerKeepers.recent().flatMap(({ identity, isTold }) => (isTold ? identity : []))
      : [];
  }

  /**
   * If no keeper of a root answers, listens once to those that a link or an invite names. A dead keeper cannot name its successor. Anybody can
   * make a link, so being in one gives them no writes.
   *
   * The team may have gone back to a former keeper, so those count too. `skipsFormer` is for a link that may be older than their removal.
   */
  async follow(
    token: InviteToken | (StoreLink & { readonly genesisHash: Hash }),
    { skipsFormer = false }: { readonly skipsFormer?: boolean } = {},
  ): Promise<void> {
    const { catalog, reach, clock } = this.#options;
    const root = catalog.byGenesis(token.genesisHash)?.store;
    const kept = root && this.#kept.get(root);
    if (root === undefined || kept === undefined || !root.roster.wasAdmitted(root.author)) return;
    const isUnknown = (peer: PubKey): boolean =>
      !kept.list.isNamed(peer) &&
      !(skipsFormer && kept.list.isFormer(peer)) &&
      !root.roster.wasAdmitted(peer);
    const members = "secret" in token ? (token.helpers ?? []) : token.members;
    const unknown = members.filter(({ peer, isKeeper }) => isKeeper === true && isUnknown(peer));
    if (unknown.length === 0 || (await this.untold(root)).length < this.identitiesOf(root).length) return;
    for (const { peer, addresses } of unknown) {
      reach.book.learn(peer, addresses, { reporter: root.author, scope: "machine" });
      kept.linked.add(peer);
      reach.evaluate();
      await withTimeout({ clock, timeoutMs: SYNC_WAIT_MS }, (over) => this.#sync(root, peer, over)).finally(
        () => kept.linked.delete(peer),
      );
      reach.evaluate();
    }
  }

  isFormer(root: Store, key: PubKey): boolean {
    return this.#kept.get(root)?.list.isFormer(key) === true;
  }

  /** Asks the connected keepers what they hold of a store's root, and of all stores below it. */
  async status(store: Store): Promise<KeeperStatus[]> {
    const root = this.#options.catalog.openRootOf(store);
    return await keeperStatuses(root, this.#present(this.#of(root)), {
      ...this.#options,
      quotas: this.quotas,
    });
  }

  /** Throws `invalid-argument` if `add` would. */
  check(choice: KeeperChoice): void {
    parseKeeperChoice(choice);
  }

  /** Resolves when the keeper has the root. The children and the files follow. For a present keeper, this renews its token and addresses. */
  async add(store: Store, choice: KeeperChoice): Promise<PubKey> {
    const earlier = this.#of(store)?.list.everNamed() ?? [];
    const identity = await this.name(store, choice);
    const { catalog, files } = this.#options;
    const root = catalog.openRootOf(store);
    // With a larger token, files may fit that did not before.
    for (const each of [root, ...catalog.below(root)]) files?.wake(each, identity);
    const isRefused = (): boolean => this.#options.connector.refusalCode(root, identity) !== undefined;
    let error = await this.#sync(root, identity, choice.signal);
    // A keeper with an old copy may not know this node. A refusal adds an appeal to the next attempt.
    if (error !== undefined && isRefused()) error = await this.#sync(root, identity, choice.signal);
    // It has then ignored the token too. Showing that later, unasked, could override another admin's.
    if (error === undefined) await askKeeper(root, choice, this.#options).catch(tokenInDoubt);
    if (this.outdated(root, identity).length > 0) {
      const text =
        "the keeper is added, but it runs an older Lattice, and lets no newcomer in: its operator must update it";
      throw withOutcome(new LatticeError("failed-precondition", text), "written", text);
    }
    if (error === undefined) return identity;
    const next = earlier.some((each) => equalBytes(each, identity))
      ? reason`it may still use an older token: ${ADD_AGAIN}`
      : "it continues automatically";
    const text = isRefused()
      ? reason`the keeper is added, but its old copy does not know this device: when an older member is online, ${ADD_AGAIN}`
      : reason`the keeper is added, but the first sync has failed: ${error}; ${next}`;
    throw withOutcome(new LatticeError("unavailable", error), "written", text);
  }

  /** Writes a keeper to a draft without asking it, so that the token stays unused. `name` must follow. */
  async propose(draft: Store, choice: KeeperChoice): Promise<void> {
    const { identity, addresses } = await findKeeper(choice, this.#options);
    await draft.submitNote(keeperOp({ identity, addresses, isPresent: true }));
  }

  /** The first half of `add`: asks the keeper, and writes it to the root. */
  async name(store: Store, choice: KeeperChoice): Promise<PubKey> {
    const root = this.#rootToChange(store, "add a keeper");
    root.gate.assert("use");
    const present = this.#of(root)!.list.present();
    const keeper = await askKeeper(root, choice, this.#options);
    const { identity, addresses } = keeper;
    const known = present.find((each) => equalBytes(each.identity, identity));
    if (root.roster.can(identity, "read"))
      throw new LatticeError(
        "failed-precondition",
        "a member cannot be a keeper: give the keeper its own identity",
      );
    if (known === undefined && present.length >= KEEPERS_MAX)
      throw new LatticeError(
        "failed-precondition",
        `a store can have ${KEEPERS_MAX} keepers: remove one first`,
      );
    if (choice.host === undefined) await this.renewals.remember(root, identity, keeper.token);
    if (known?.addresses.join() !== addresses.join())
      await root.submitNote(keeperOp({ ...keeper, isPresent: true }));
    return identity;
  }

  /** First fetches what only the keeper holds. Resolves with whether the keeper has heard of its removal. */
  async remove(
    store: Store,
    identity: PubKey,
    { force = false, isDryRun = false, signal = new AbortController().signal }: KeeperRemoval = {},
  ): Promise<{ isTold: boolean; warnings?: Reason[] }> {
    const root = this.#rootToChange(store, "remove a keeper");
    const { list } = this.#of(root)!;
    if (!list.present().some((each) => equalBytes(each.identity, identity)))
      throw new LatticeError(
        "not-found",
        reason`the store has no such keeper: see ${advice("list-keepers", "the list of keepers")}`,
      );
    const write = async (): Promise<void> => {
      await root.submitNote(keeperOp({ identity, addresses: [], isPresent: false }));
      await this.renewals.remember(root, identity, "");
    };
    await this.#syncBriefly(root, identity);
    const names = await this.#notMoved(root, identity, signal);
    const warnings =
      names.length === 0
        ? []
        : [notMovedText(names, { isLast: list.present().length === 1, isForced: force })];
    const member = this.#options.membership.labelOf(root, identity);
    const onlyThere = (risks: Risk[], next: Reason): Reason =>
      coded("only-there", { member }, reason`only the keeper may hold ${risksText(risks)}, ${next}`);
    if (isDryRun) {
      const planned = await this.#rescue.plan(root, { members: [identity], signal });
      if (planned.length > 0)
        warnings.push(onlyThere(planned, "which a removal without force fetches first"));
      return { isTold: false, warnings };
    }
    if (force) await write();
    else {
      // A refusal advises force, so it comes after the fetch, and names all that force would lose.
      const writeIfMoved = async (): Promise<void> => (names.length === 0 ? await write() : undefined);
      const { risks } = await this.#rescue.run(root, { members: [identity], signal }, writeIfMoved);
      const next = reason`which this node cannot fetch: ${advice("retry", "try again")} when it is online, or ${advice("force", "force it")}`;
      if (risks.length > 0) warnings.push(onlyThere(risks, next));
      if (warnings.length > 0) throw new LatticeError("failed-precondition", joinReasons(warnings, "; "));
    }
    const isTold = (): boolean => !this.partingFrom(root).some((each) => equalBytes(each, identity));
    if (!isTold()) await this.#syncBriefly(root, identity);
    return { isTold: isTold(), ...(warnings.length > 0 && { warnings }) };
  }

  /** Members that are online get a moment to confirm. */
  async #notMoved(root: Store, keeper: PubKey, signal: AbortSignal): Promise<string[]> {
    const { list } = this.#of(root)!;
    const names = (): string[] => membersNotMoved(root, { list, keeper }, this.#options);
    await this.#options.receipts.until(root, () => names().length === 0, { timeoutMs: CONFIRM_MS, signal });
    return names();
  }

  /** Gives the keepers a moment to take the latest writes of a root. Resolves with whether all have, and never rejects. */
  async tell(root: Store): Promise<boolean> {
    return (await this.untold(root)).length === 0;
  }

  /** Like `tell`, but resolves with those that have not. */
  async untold(root: Store): Promise<PubKey[]> {
    const keepers = this.identitiesOf(root);
    const told = await Promise.all(keepers.map((keeper) => this.#syncBriefly(root, keeper)));
    // A sync may show that the keepers have changed. Only the present ones count then. A closed root lists none.
    const hasChanged =
      root.isOpen && this.identitiesOf(root).map(bytesKey).join() !== keepers.map(bytesKey).join();
    return hasChanged ? await this.untold(root) : keepers.filter((_, at) => !told[at]);
  }

  attach(store: Store): void {
    if (store.parent !== undefined || cipherOf(store) === undefined) return;
    const list = new KeeperList(store);
    const contact = this.#options.catalog.entryOf(store)?.row.inviter;
    const formerKeepers = new FormerKeepers(store, { list, contact }, this.#options);
    this.#kept.set(store, { list, formerKeepers, seen: [], linked: new Set() });
    this.onMembersChanged(store);
  }

  onMembersChanged(store: Store): void {
    this.#present(this.#kept.get(store));
  }

  onSessionSame({ store, peer }: SyncSession): void {
    if (this.#kept.get(store)?.formerKeepers.noteSame(peer) === true) this.#options.reach.evaluate();
  }

  /** A warning for each keeper that refuses the root, as after a restore from an older backup. */
  losses(store: Store): Reason[] {
    return (this.#kept.get(store)?.list.present() ?? []).flatMap(({ identity }) =>
      this.#loss(store, identity),
    );
  }

  #loss(root: Store, keeper: PubKey): Reason[] {
    const { account, connector, receipts, membership } = this.#options;
    if (!receipts.isAbsent(root, keeper) || connector.refusalCode(root, keeper) === OUTDATED) return [];
    const name = membership.labelOf(root, keeper);
    if (account.isGuest(root, keeper)) {
      const text = reason`${name} does not have the account, or does not know this node: wait until it has one of your teams again, or ${advice("keep-account", "give the account a token of its own")}`;
      return [coded("account-not-kept", {}, text)];
    }
    const text = reason`${name} does not have the store, or does not know this node: ${RESTORED_KEEPER_ADVICE}`;
    return [coded("team-not-kept", { team: teamName(root) }, text)];
  }

  /** Why one keeper does not take the writes of a root, although it has answered. Staying online does not help then. */
  obstacle(root: Store, keeper: PubKey): Reason | undefined {
    const refusals = this.quotas
      .warnings(root, keeper)
      .filter((each) => codeIn(each)?.code !== "file-too-large");
    return [...this.#loss(root, keeper), ...this.outdated(root, keeper), ...refusals][0];
  }

  /** Why a keeper that answers does not take all of a root and its children: it refuses the root, or has no room. */
  troubles(root: Store): Reason[] {
    const stores = [root, ...this.#options.catalog.below(root)];
    return [
      ...this.losses(root),
      ...this.identitiesOf(root).flatMap((keeper) => this.outdated(root, keeper)),
      ...stores.flatMap((store) => this.quotas.warnings(store)),
    ];
  }

  /** The error of a step that needs a keeper's sync. Only a keeper without a known trouble is called unreachable. */
  notSynced(root: Store, unreachable: Reason): LatticeError {
    const [why = coded("keeper-unreachable", {}, unreachable)] = this.troubles(root);
    return new LatticeError("unavailable", why);
  }

  findings(store: Store): Reason[] {
    const { clock, membership } = this.#options;
    const list = this.#kept.get(store)?.list;
    const isAdmin = store.roster.can(store.author, "admin");
    const cut = ((isAdmin && list?.cut()) || [])
      .filter(({ arrivedMs }) => clock.now() - arrivedMs < CUT_WARNING_MS)
      .map(
        ({ identity }) =>
          reason`a revocation has cut the addition of keeper ${membership.labelOf(store, identity)}: if you trust it, ${ADD_AGAIN}`,
      );
    const outdated = (list?.present() ?? []).flatMap(({ identity }) => this.outdated(store, identity));
    return [
      ...this.losses(store),
      ...cut,
      ...outdated,
      ...this.#leftBehind(store),
      ...this.quotas.warnings(store),
    ];
  }

  warnings(store: Store): Reason[] {
    return this.#leftBehind(store);
  }

  /** Returns a warning if the keeper's software is too old for the root. */
  outdated(root: Store, identity: PubKey): Reason[] {
    if (this.#options.connector.refusalCode(root, identity) !== OUTDATED) return [];
    const keeper = this.#options.membership.labelOf(root, identity);
    const text = `${keeper} runs an older Lattice, and lets no newcomer in or sync: its operator must update it`;
    return [coded("keeper-outdated", { keeper }, text)];
  }

  /** A thief may have replaced the keeper, which then gives a recovered device only the root. */
  #leftBehind(store: Store): Reason[] {
    const { connector, holdings, membership } = this.#options;
    const [former] = this.#of(store)?.formerKeepers.recent() ?? [];
    if (former === undefined || connector.sessions(store).length > 0 || holdings.isFetched(store)) return [];
    return [
      reason`this node has not fetched its writes, and the removed keeper ${membership.labelOf(store, former.identity)} holds them for 30 days: if a thief has removed it, remove the thief as of before that, or ${ADD_AGAIN}`,
    ];
  }

  /** A keeper that this node has seen must hear of its removal, even if that comes before the next event. */
  #present(kept: Kept | undefined): readonly NamedKeeper[] {
    if (kept === undefined) return [];
    const present = kept.list.present();
    const before = kept.seen;
    if (present === before) return present;
    kept.seen = present;
    kept.formerKeepers.review();
    for (const keeper of present)
      if (!before.includes(keeper)) this.#options.reach.book.trustKeeper(keeper.identity, keeper.addresses);
    return present;
  }

  #of(store: Store): Kept | undefined {
    const root = cipherOf(store) && this.#options.catalog.rootOf(store)?.store;
    return root && this.#kept.get(root);
  }

  #rootToChange(store: Store, action: string): Store {
    const root = this.#options.catalog.openRootOf(store);
    if (cipherOf(root) === undefined)
      throw new LatticeError(
        "failed-precondition",
        reason`a keeper takes only encrypted stores: ${advice("copy-encrypted", "make an encrypted copy, as moveToKeeper does for a map or a folder")}`,
      );
    assertAdmin(root, action);
    root.gate.assert("system-write");
    return root;
  }

  async #syncBriefly(root: Store, keeper: PubKey): Promise<boolean> {
    const limit = { clock: this.#options.clock, timeoutMs: KEEPER_WAIT_MS };
    return (await withTimeout(limit, (over) => this.#sync(root, keeper, over))) === undefined;
  }

  /** Returns why the keeper may lack something of the root; undefined if it has all. */
  async #sync(root: Store, keeper: PubKey, signal: AbortSignal | undefined): Promise<Reason | undefined> {
    const { clock, connector } = this.#options;
    connector.retryNow(root);
    const outcome = await syncWithPeer(root, keeper, { clock, connector, signal });
    if (outcome.kind === "failed") return outcome.error;
    return outcome.same ? undefined : (this.quotas.warnings(root)[0] ?? "it has not taken all writes");
  }
}

function tokenInDoubt(cause: unknown): never {
  const text = reason`the keeper is added, but may still use an older token (${reasonOf(cause)}): ${ADD_AGAIN}`;
  throw withOutcome(cause, "written", text);
}
