/** Keeps an account on the keepers of its teams, as their guest (accounts.md). Service. */
import type { Store } from "@lattice/kernel";
import {
  bytesKey,
  coded,
  equalBytes,
  LatticeError,
  reasonOf,
  toHex,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { TICKET_LEVEL } from "@lattice/systemstore";
import { GUEST_RENEWAL_MS, KEEPERS_MAX } from "../../../../limits.ts";
import { keeperKey } from "../../../../stores/inventory.ts";
import { addressOf, askKeeper, type KeeperChoice } from "../../../secrecy/keepers/ask-keeper.ts";
import type { NamedKeeper } from "../../../../stores/keeper-list.ts";
import type { OwnAccount } from "../own-account.ts";

interface Host {
  readonly team: Store;
  readonly keeper: NamedKeeper;
}

export class AccountKeepers {
  readonly #own: OwnAccount;
  /** By `bytesKey`. They may have an old copy or none, and seat the account only for a device that they know. */
  readonly #refusing = new Set<string>();
  /** Why the last request has failed; undefined if it has not. */
  refusal: Reason | undefined;

  constructor(own: OwnAccount) {
    this.#own = own;
  }

  /** Resolves with whether all is done. */
  async follow(signal: AbortSignal): Promise<boolean> {
    const root = this.#own.writable;
    if (root === undefined) return true;
    const failures: Reason[] = [];
    const attempt = (work: Promise<void>): Promise<void> =>
      work.catch((error: unknown) => void failures.push(reasonOf(error)));
    for (const host of this.#hosts())
      if (this.#own.writable === root && this.#isDue(root, host))
        await attempt(this.#ask(root, host, signal));
    this.refusal = failures[0];
    if (this.#own.writable === root) await attempt(this.#dropUnwanted(root, signal));
    const isRefused = (host: Host): boolean =>
      this.#refusing.has(bytesKey(host.keeper.identity)) && this.#isDue(root, host);
    return failures.length === 0 && !this.#hosts().some(isRefused);
  }

  /** Gives the account to a keeper with a token, so that it is no guest there. */
  async add(choice: KeeperChoice): Promise<void> {
    const own = this.#own;
    const ownKeeper = await own.encryption.keepers.add(own.active(), choice);
    if (!own.notes.ownKeepers.has(bytesKey(ownKeeper)))
      await own.write({ oneofKind: "ownKeeper", ownKeeper });
  }

  noteRefusal(keeper: PubKey): void {
    this.#refusing.add(bytesKey(keeper));
  }

  /** Whether it has a token for the account, or holds one of its teams. A team that is missing here counts too. */
  isWanted(keeper: PubKey): boolean {
    return (
      this.#own.notes.ownKeepers.has(bytesKey(keeper)) ||
      this.#hosts().some((host) => equalBytes(host.keeper.identity, keeper)) ||
      this.#isListed(keeper, (copy) => copy === undefined)
    );
  }

  /** Whether the link of a team names it, if the copy of that team here passes the test. */
  #isListed(keeper: PubKey, test: (copy: Store | undefined) => boolean): boolean {
    const { notes, ports } = this.#own;
    return notes.teams
      .values()
      .filter(({ isGone, genesisHash }) => !isGone && test(ports.catalog.byGenesis(genesisHash)?.store))
      .some(({ listings }) => listings[0]!.link.members.some(({ peer }) => equalBytes(peer, keeper)));
  }

  #hosts(): Host[] {
    const { keepers } = this.#own.encryption;
    return this.#own
      .teams()
      .flatMap((team) => keepers.listOf(team).present.map((keeper) => ({ team, keeper })));
  }

  #isDue(root: Store, host: Host): boolean {
    const { inventory, clock, membership, connector } = this.#own.ports;
    const { identity } = host.keeper;
    // The keeper must know this device as a member, and this node must know that the team still has that keeper.
    if (connector.session(host.team, identity)?.isLive !== true) return false;
    if (!membership.isKeeper(root, identity)) return membership.keepersOf(root).length < KEEPERS_MAX;
    const askedMs = Number(inventory.setting(settingOf(root, host)) ?? -Infinity);
    return this.#refusing.has(bytesKey(identity)) || Math.abs(clock.now() - askedMs) >= GUEST_RENEWAL_MS;
  }

  async #ask(root: Store, host: Host, signal: AbortSignal): Promise<void> {
    const { ports, encryption } = this.#own;
    const { identity, addresses } = host.keeper;
    if (ports.upgrades.levelOf(identity, TICKET_LEVEL) === "waiting") {
      const keeper = ports.membership.labelOf(host.team, identity);
      const text = `${keeper} runs an older Lattice: its operator must update it`;
      throw new LatticeError("failed-precondition", coded("keeper-outdated", { keeper }, text));
    }
    const choice = { token: addressOf(host.keeper), host: host.team.genesisHash, signal };
    const named = encryption.keepers.listOf(root).present.find((each) => equalBytes(each.identity, identity));
    const isKnown = ports.connector.session(root, identity)?.isLive === true;
    // Teams may know one keeper by different addresses, which must not make each request a write.
    if (named?.addresses.includes(addresses[0] ?? "") === true) await askKeeper(root, choice, ports);
    else await encryption.keepers.name(root, choice);
    if (isKnown) this.#refusing.delete(bytesKey(identity));
    await ports.inventory.putSetting(settingOf(root, host), String(Math.floor(ports.clock.now())));
    await encryption.keepers.tell(root);
  }

  /** A keeper goes only when another one has everything. */
  async #dropUnwanted(root: Store, signal: AbortSignal): Promise<void> {
    const { ports, encryption } = this.#own;
    const all = ports.membership.keepersOf(root);
    // Another device may still be in a team that this one is out of, and would add its keeper again.
    const isOut = (copy: Store | undefined): boolean => copy !== undefined && !this.#own.isActive(copy);
    const isRetained = (keeper: PubKey): boolean =>
      this.#isListed(keeper, isOut) && !ports.receipts.isAbsent(root, keeper);
    const unwanted = all.filter((keeper) => !this.isWanted(keeper) && !isRetained(keeper));
    if (
      unwanted.length === 0 ||
      (unwanted.length === all.length && (all.length < KEEPERS_MAX || this.#hosts().length === 0))
    )
      return;
    for (const keeper of unwanted) {
      await ports.custody.refresh(root);
      const { standings } = await ports.custody.report(root);
      const isSpare = standings.some(
        ({ key, isKeeper, verdict }) =>
          isKeeper &&
          verdict === "complete" &&
          !equalBytes(key, keeper) &&
          (this.isWanted(key) || all.length === unwanted.length),
      );
      if (isSpare) return void (await encryption.keepers.remove(root, keeper, { signal }));
    }
  }
}

function settingOf(root: Store, { team, keeper }: Host): string {
  return `${keeperKey(root.id)}host/${toHex(team.id)}/${toHex(keeper.identity)}`;
}
