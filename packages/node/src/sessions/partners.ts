/**
 * Tells `Connector` and `Reach` which stores sync, with whom, and what each peer may get. Those two know nothing
 * of drafts, repairs or the start of a node. This joins the parts that do, and answers from their present state on
 * each call.
 */
import { equalBytes, LatticeError, toHex, type PubKey } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import type { Logged } from "../error-log.ts";
import type { Keeping } from "../keeping.ts";
import type { RootStores } from "./root-stores.ts";
import type { Membership } from "../stores/membership.ts";
import type { Repairs } from "../stores/repairs.ts";
import type { Startup } from "../stores/startup.ts";
import type { StoreCatalog } from "../stores/store-catalog.ts";
import type { Stores } from "../stores/stores.ts";
import type { SyncPolicy } from "./connector.ts";

interface PartnersOptions {
  readonly catalog: StoreCatalog;
  readonly stores: Stores;
  readonly membership: Membership;
  readonly startup: Startup;
  readonly repairs: Repairs;
  readonly logged: Logged;
  readonly keeping?: Keeping | undefined;
}

export function partnersOf({
  catalog,
  stores,
  membership,
  startup,
  repairs,
  logged,
  keeping,
}: PartnersOptions): SyncPolicy & RootStores {
  const peersOf = (store: Store): PubKey[] => {
    try {
      return membership.peersOf(store).concat(membership.partingFrom(store), membership.listeningTo(store));
    } catch (error) {
      // The store is damaged. Closing it leaves the other stores unaffected.
      void stores.fail(store, LatticeError.from(error)).catch(logged("close a store"));
      return [];
    }
  };
  return {
    peersOf,
    stores: () => (startup.isServing ? catalog.open().filter(({ id }) => !catalog.isDraft(id)) : []),
    roots: () => catalog.open().filter(({ parent }) => parent === undefined),
    rootOf: (store) => store.parent && catalog.rootOf(store)?.store,
    below: (root) => catalog.below(root),
    mayRead: (store, peer) => membership.mayRead(store, peer),
    keeping,
    whyRemoved: (store, peer, appeal) =>
      membership.whyRemoved(store, peer) ?? (appeal && membership.whyAppealFails(store, peer, appeal)),
    withNames: (store, text) => membership.withNames(store, text),
    whenOpen: (genesisHash, peer) => {
      // The members are not known yet, so everybody waits, whatever store they ask for.
      const opening = startup.whenRootsOpen();
      if (opening !== undefined) return opening;
      const entry = catalog.byGenesis(genesisHash);
      if (startup.isDone && entry?.store !== undefined) return undefined;
      const root = entry && catalog.rootAbove(entry.row)?.store;
      // Only members wait, or strangers could tell from the delay that the store exists.
      const isMember = root !== undefined && peersOf(root).some((each) => equalBytes(each, peer));
      if (!isMember) return undefined;
      // A refusal would tell the member that this node lacks the store.
      return (
        repairs.whenSwitched(toHex(entry!.row.id)) ??
        (startup.isDone ? undefined : startup.whenOpenInTurn(entry!.row))
      );
    },
  };
}
