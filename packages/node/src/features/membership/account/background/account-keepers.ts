/**
 * Keeps an account on keepers. Then the recovery phrase can bring it back after the loss of all devices (accounts.md).
 * Service.
 *
 * A keeper usually holds a store only for those who show a token. A new user has no token, so a keeper also holds an
 * account as the *guest* of a team that it holds. That team is the *host*. In the background, this class offers the
 * account to the keepers of its teams, and takes it from keepers that have none of its teams.
 *
 * It also repeats its requests, which *renews* the guest. A keeper holds only two guests for each person, and prefers
 * the one renewed last. So an account that is in use outlasts those that the person has given up.
 */
import type { Store } from "@lattice/kernel";
import { bytesKey, equalBytes, reasonOf, toHex, type PubKey, type Reason } from "@lattice/model";
import { GUEST_RENEWAL_MS, KEEPERS_MAX } from "../../../../limits.ts";
import { keeperKey } from "../../../../stores/inventory.ts";
import type { NamedKeeper } from "../../../../stores/keeper-list.ts";
import { addressOf, askKeeper, type KeeperChoice } from "../../../secrecy/keepers/ask-keeper.ts";
import type { OwnAccount } from "../own-account.ts";

/** A team, and one keeper on which the account can be its guest. */
interface Host {
  readonly team: Store;
  readonly keeper: NamedKeeper;
}

export class AccountKeepers {
  readonly #own: OwnAccount;
  /**
   * The `bytesKey` of each keeper that has refused a session for the account. Such a keeper has lost the account, or
   * has an old copy that lacks this device. With an old copy, it accepts a request but does not renew the guest. So it
   * is asked again, until one request is made while it knows this device.
   */
  readonly #keepersThatRefuse = new Set<string>();
  #whyRequestFailed: Reason | undefined;

  constructor(own: OwnAccount) {
    this.#own = own;
  }

  /** The first failure in the last round of requests; undefined if there was none. */
  get whyRequestFailed(): Reason | undefined {
    return this.#whyRequestFailed;
  }

  /** Makes the account's keepers follow those of its teams. Resolves with whether all is done. */
  async follow(signal: AbortSignal): Promise<boolean> {
    const root = this.#own.writableRoot;
    // Without an account that this node may write to, there is nothing to do or to retry.
    if (root === undefined) return true;
    // The account may end or be replaced during any request.
    const isStillWritable = (): boolean => this.#own.writableRoot === root;
    const failures: Reason[] = [];
    const noteFailure = (error: unknown): void => {
      failures.push(reasonOf(error));
    };

    for (const host of this.#hosts())
      if (isStillWritable() && this.#isRequestDue(root, host))
        await this.#request(root, host, signal).catch(noteFailure);
    // `whyRequestFailed` explains why the account lacks a keeper. A failed removal does not, and only causes a retry.
    this.#whyRequestFailed = failures[0];
    if (isStillWritable()) await this.#dropOneUnwanted(root, signal).catch(noteFailure);

    // A request can succeed although the keeper goes on refusing this device's sessions.
    const needsRetry = (host: Host): boolean =>
      this.#keepersThatRefuse.has(bytesKey(host.keeper.identity)) && this.#isRequestDue(root, host);
    return failures.length === 0 && !this.#hosts().some(needsRetry);
  }

  /** Gives the account to a keeper with a token, so that it needs no host there. */
  async add(choice: KeeperChoice): Promise<void> {
    const own = this.#own;
    const ownKeeper = await own.encryption.keepers.add(own.activeRootOrThrow(), choice);
    if (!own.notes.ownKeepers.has(bytesKey(ownKeeper)))
      await own.write({ oneofKind: "ownKeeper", ownKeeper });
  }

  noteRefusal(keeper: PubKey): void {
    this.#keepersThatRefuse.add(bytesKey(keeper));
  }

  /**
   * Whether the account should stay on this keeper: it was given to the keeper with a token, or the keeper holds one of
   * its teams. For a team that this device lacks, only the account's link to that team shows its keepers.
   */
  isWanted(keeper: PubKey): boolean {
    const isMissing = (copy: Store | undefined): boolean => copy?.roster.wasAdmitted(copy.author) !== true;
    return (
      this.#own.notes.ownKeepers.has(bytesKey(keeper)) ||
      this.#hosts().some((host) => equalBytes(host.keeper.identity, keeper)) ||
      this.#isInLinkOfTeam(keeper, isMissing)
    );
  }

  /**
   * Whether the account's best link to a team names the keeper. A link's `members` are the nodes to ask, including
   * keepers. A *listing* is the account's note with such a link. The first listing has the best link: the most current
   * one, preferably not from a removed device. Only teams whose copy on this device passes the test count.
   */
  #isInLinkOfTeam(keeper: PubKey, test: (copy: Store | undefined) => boolean): boolean {
    const own = this.#own;
    return own.notes.teams
      .values()
      .filter(({ isGone, genesisHash }) => !isGone && test(own.storeOf(genesisHash)))
      .some(({ listings }) => listings[0]!.link.members.some(({ peer }) => equalBytes(peer, keeper)));
  }

  #hosts(): Host[] {
    const { keepers } = this.#own.encryption;
    return this.#own
      .teams()
      .flatMap((team) => keepers.listOf(team).present.map((keeper) => ({ team, keeper })));
  }

  #isRequestDue(root: Store, host: Host): boolean {
    const { inventory, clock, membership, connector } = this.#own.ports;
    const { identity } = host.keeper;
    // The keeper refuses a request unless it knows this device as a member of the host. A live session of that team
    // shows this, and also that the team still has the keeper.
    if (connector.session(host.team, identity)?.isLive !== true) return false;
    // A keeper that does not have the account yet is asked while the account has fewer than `KEEPERS_MAX` keepers.
    if (!membership.isKeeper(root, identity)) return membership.keepersOf(root).length < KEEPERS_MAX;

    const requestedMs = inventory.setting(requestTimeSetting(root, host));
    if (requestedMs === undefined || this.#keepersThatRefuse.has(bytesKey(identity))) return true;
    // The clock may have been set back since the request.
    return Math.abs(clock.now() - Number(requestedMs)) >= GUEST_RENEWAL_MS;
  }

  /** Asks a keeper to hold the account as the guest of a team. */
  async #request(root: Store, host: Host, signal: AbortSignal): Promise<void> {
    const { ports, encryption } = this.#own;
    const { identity } = host.keeper;

    // This token grants nothing, and only says where the keeper is.
    const choice = { token: addressOf(host.keeper), host: host.team.genesisHash, signal };
    // A live session of the account shows that the keeper's copy has this device. That must hold when the request
    // arrives, so it is read first. A session that begins later proves nothing about this request.
    const knewThisDevice = ports.connector.session(root, identity)?.isLive === true;
    // Both branches ask the keeper, but `keepers.name` also writes its addresses to the account. Teams may know one
    // keeper by different addresses, which must not turn each request into a write.
    if (this.#hasAddressOf(root, host.keeper)) await askKeeper(root, choice, ports);
    else await encryption.keepers.name(root, choice);

    if (knewThisDevice) this.#keepersThatRefuse.delete(bytesKey(identity));
    await ports.inventory.putSetting(requestTimeSetting(root, host), String(Math.floor(ports.clock.now())));
    // The request has only asked for a place. `tell` sends the writes, and if it fails, ordinary sync sends them later.
    await encryption.keepers.tell(root);
  }

  /** Whether the account already names this keeper, with the first address that the team has for it. */
  #hasAddressOf(root: Store, { identity, addresses }: NamedKeeper): boolean {
    const { present } = this.#own.encryption.keepers.listOf(root);
    const named = present.find((each) => equalBytes(each.identity, identity));
    return named?.addresses.includes(addresses[0] ?? "") === true;
  }

  /**
   * Removes one keeper that has none of the teams, if another keeper has the whole account. One is enough, because a
   * removal changes the account, which starts the next round.
   */
  async #dropOneUnwanted(root: Store, signal: AbortSignal): Promise<void> {
    const { ports, encryption } = this.#own;
    const all = ports.membership.keepersOf(root);
    const unwanted = all.filter(
      (keeper) => !this.isWanted(keeper) && !this.#mayServeOtherDevice(root, keeper),
    );
    if (unwanted.length === 0) return;

    // Unwanted keepers are better than none. They stay, unless the account has `KEEPERS_MAX` of them while a team's
    // keeper waits to be added.
    const isNoneWanted = unwanted.length === all.length;
    const isPlaceNeeded = (): boolean => all.length >= KEEPERS_MAX && this.#hosts().length > 0;
    if (isNoneWanted && !isPlaceNeeded()) return;

    for (const keeper of unwanted) {
      // The keepers get a moment to confirm recent writes.
      await ports.custody.refresh(root);
      const { copyStatuses } = await ports.custody.report(root);
      const otherCompleteKeepers = copyStatuses.filter(
        ({ key, isKeeper, verdict }) => isKeeper && verdict === "complete" && !equalBytes(key, keeper),
      );
      // If none is wanted, this only frees a place, so any other complete keeper will do.
      const hasReplacement = otherCompleteKeepers.some(({ key }) => this.isWanted(key) || isNoneWanted);
      if (!hasReplacement) continue;
      await encryption.keepers.remove(root, keeper, { signal });
      return;
    }
  }

  /**
   * Another device may still be in a team that this one is out of. That device would add the team's keeper again after
   * each removal, so the keeper stays. A keeper that no longer has the account (`isAbsent`) goes anyway, because adding
   * or removing a device would wait for it in vain.
   */
  #mayServeOtherDevice(root: Store, keeper: PubKey): boolean {
    const own = this.#own;
    const isOutOfTeam = (copy: Store | undefined): boolean => copy !== undefined && !own.isActive(copy);
    return this.#isInLinkOfTeam(keeper, isOutOfTeam) && !own.ports.receipts.isAbsent(root, keeper);
  }
}

/**
 * The name of the setting with the time of the last request for this host. Settings that start with `keeperKey` are
 * deleted together with the store.
 */
function requestTimeSetting(root: Store, { team, keeper }: Host): string {
  return `${keeperKey(root.id)}host/${toHex(team.id)}/${toHex(keeper.identity)}`;
}
