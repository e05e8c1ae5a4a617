/** Lists problems that need attention, one line each: for the whole node, and for the users of one store. */
import { durationText, formatStoreId, FUTURE_MS_MAX, type Clock, type PubKey } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { clockText, type ClockDifference } from "./clock-check.ts";
import { mayAdminister } from "@lattice/systemstore";
import type { ClockRepair } from "./clock-repair.ts";
import { secondUses } from "./invites.ts";
import { WAIT_MS_MAX } from "./limits.ts";
import { CutWork } from "./members/cut-work.ts";
import type { Departures } from "./members/departures.ts";
import type { Membership } from "./membership.ts";
import type { PeerStates } from "./peer-states.ts";
import type { Returns } from "./returns.ts";
import type { RootClocks } from "./root-clocks.ts";
import type { Entry, StoreCatalog } from "./store-catalog.ts";

const CLONED =
  "another running node has written with this identity: stop one of the two, and let it join with an empty data directory and an invite";

export class Warnings {
  readonly #catalog: StoreCatalog;
  readonly #clocks: RootClocks;
  readonly #membership: Membership;
  readonly #peerStates: PeerStates;
  readonly #clockRepair: ClockRepair;
  readonly #returns: Returns;
  readonly #departures: Departures;
  readonly #cutWork: CutWork;

  constructor(options: {
    clock: Clock;
    catalog: StoreCatalog;
    clocks: RootClocks;
    membership: Membership;
    peerStates: PeerStates;
    clockRepair: ClockRepair;
    returns: Returns;
    departures: Departures;
  }) {
    this.#catalog = options.catalog;
    this.#clocks = options.clocks;
    this.#membership = options.membership;
    this.#peerStates = options.peerStates;
    this.#clockRepair = options.clockRepair;
    this.#returns = options.returns;
    this.#departures = options.departures;
    this.#cutWork = new CutWork(options);
  }

  ofNode(): string[] {
    const ofStores = this.#catalog.entries().flatMap((entry) => {
      const name = this.#catalog.nameOf(entry) || formatStoreId(entry.row.id).slice(0, 8);
      const ofOpen = ({ store }: Entry) =>
        store === undefined
          ? []
          : [
              ...this.#waitOf(store),
              ...this.#differencesOf(store),
              ...this.#secondUsesOf(store),
              ...this.ofIdentity(store),
              ...(store.parent === undefined
                ? [
                    ...this.#removalOf(store),
                    ...this.#cutAdmissionsOf(store),
                    ...this.#cutWorkOf(store, { isBrief: false }),
                  ]
                : []),
            ];
      const problems = [...problemsOf(entry), ...ofOpen(entry)];
      return problems.map((problem) => `store ${name}: ${problem}`);
    });
    const clock = this.#clock();
    return clock === undefined ? ofStores : [this.#clockText(clock.store, clock.difference), ...ofStores];
  }

  /** Why writes to a store do not reach others, or those of others do not show here. */
  ofStore(store: Store): string[] {
    return [...this.#removalOf(store), ...this.#cutWorkOf(store, { isBrief: true }), ...this.ofClocks(store)];
  }

  #cutWorkOf(store: Store, how: { isBrief: boolean }): string[] {
    const catalog = this.#catalog;
    return this.#cutWork.warnings(catalog.rootOf(store)?.store, () => [store, ...catalog.below(store)], how);
  }

  ofClocks(store: Store): string[] {
    const difference = this.#differenceOf(store);
    return difference === undefined ? this.#waitOf(store) : [this.#clockText(store, difference)];
  }

  #removalOf(store: Store): string[] {
    const state = this.#departures.stateOf(store);
    return state === undefined || state.kind === "left" ? [] : [state.text];
  }

  /** They may be innocent, so an admin should decide. A revocation of them ends the warning. */
  #cutAdmissionsOf(store: Store): string[] {
    const { system } = store;
    if (!mayAdminister(system.roleNow(store.author))) return [];
    return system.formerMembers().flatMap(({ key }) => {
      const { kind, by } = system.lastChangeOf(key)!;
      if (kind !== "cut" || system.standingOf(key)!.revocations.length > 0) return [];
      const [name, admin] = [key, by].map((each) => this.#membership.labelOf(store, each));
      return `${admin} admitted ${name} after its own role was revoked: decide with "peer readmit" or "peer revoke"`;
    });
  }

  /** Warns if others have a write that is dated ahead, because all later writes must come after it. */
  #waitOf(store: Store): string[] {
    const { withheld } = store.replica;
    const waitMs = withheld.waitMs();
    // Otherwise the wrong clock is the reason, which has its own warning.
    if (waitMs <= 0 || this.#clocks.checkOf(store)?.isRight !== true || this.#clockRepair.isRepairable(store))
      return [];
    const ahead = durationText(waitMs + FUTURE_MS_MAX);
    const remedy = waitMs > WAIT_MS_MAX ? "; store copy makes a new store with the right time" : "";
    const wait = `others see what is written here in ${durationText(waitMs)}`;
    return [`${wait}, since an earlier write is dated ${ahead} ahead${remedy}`];
  }

  /** How far this machine's clock is ahead of the others; negative if it is behind, 0 if they agree. */
  clockAheadMs(): number {
    return this.#clock()?.difference.aheadMs ?? 0;
  }

  /** Uses the store in which most members disagree with this machine's clock. */
  #clock(): { store: Store; difference: ClockDifference } | undefined {
    return this.#catalog
      .open()
      .flatMap((store) => {
        const difference = this.#differenceOf(store);
        return difference === undefined ? [] : { store, difference };
      })
      .toSorted((a, b) => b.difference.peers.length - a.difference.peers.length)[0];
  }

  #differenceOf(store: Store): ClockDifference | undefined {
    return this.#clocks.checkOf(store)?.difference();
  }

  /** Lists members that have the same writes but another state. */
  #differencesOf(store: Store): string[] {
    if (!this.#peerStates.hasDifferences) return [];
    return this.#membership.peersOf(store).flatMap((peer) => {
      const difference = this.#peerStates.differenceOf(store, peer);
      return difference === "" ? [] : [`${this.#membership.labelOf(store, peer)}: ${difference}`];
    });
  }

  /** Problems of a restored or cloned identity. */
  ofIdentity(store: Store): string[] {
    return [this.#returns.whyPaused(store), store.replica.isCloned ? CLONED : ""].filter(
      (text) => text !== "",
    );
  }

  #secondUsesOf(store: Store): string[] {
    return secondUses(store).map(({ member, invite }) => {
      const names = [invite.usedBy as PubKey, member].map((key) => this.#membership.labelOf(store, key));
      return `${names.join(" and ")} have joined with the same invite; check that both belong here`;
    });
  }

  #clockText(store: Store, difference: ClockDifference): string {
    return clockText(difference, (peer) => this.#membership.labelOf(store, peer));
  }
}

function problemsOf({ store, problem }: Entry): string[] {
  if (store === undefined) return [problem];
  const { paused } = store.replica.projection;
  return [
    ...(store.diskProblem === undefined ? [] : [store.diskProblem]),
    ...(paused === "" ? [] : [paused]),
  ];
}
