/**
 * The step of `assembleNode` that makes the features in the middle floors. They change who is a member of a store, create and
 * destroy stores, and prune their history.
 */
import { PeerStates } from "../features/health/diagnosis/peer-states.ts";
import { Pruning } from "../features/history/pruning/pruning.ts";
import { Lifecycle } from "../features/membership/lifecycle/lifecycle.ts";
import { StoreFactory } from "../features/membership/lifecycle/store-factory.ts";
import { ChildCuts } from "../features/membership/members/child-cuts.ts";
import { Departures } from "../features/membership/members/departures.ts";
import { Handovers } from "../features/membership/members/handover/handovers.ts";
import { Migration } from "../features/membership/people/migration/migration.ts";
import { People } from "../features/membership/people/people.ts";
import { Retirements } from "../features/membership/retirements/retirements.ts";
import { compareWithPeer } from "../sessions/peer-sync.ts";
import type { DataParts } from "./data-parts.ts";
import type { Later } from "./later-parts.ts";
import type { NodePorts } from "./node-ports.ts";
import type { SessionParts } from "./session-parts.ts";
import type { StoreParts } from "./store-parts.ts";

export interface MemberParts {
  readonly people: People;
  readonly migration: Migration;
  readonly childCuts: ChildCuts;
  readonly departures: Departures;
  readonly handovers: Handovers;
  readonly lifecycle: Lifecycle;
  readonly factory: StoreFactory;
  readonly pruning: Pruning;
  readonly retirements: Retirements;
  readonly peerStates: PeerStates;
}

export function makeMemberParts(
  earlier: NodePorts & StoreParts & SessionParts & DataParts,
  later: Later,
): MemberParts {
  const { self, signer, clock, random, keeping, pruningLimits, logged, features } = earlier;
  const { inventory, name, catalog, clocks, repairs, stores, adoption, membership } = earlier;
  const { drafts, listings, maintenance, startup, connector, reach } = earlier;
  const { upgrades, clockRepair, clockWarnings, receipts, holdings, files, copyGuard, rebuilds } = earlier;
  const memberPorts = { clock, catalog, connector, membership, receipts };

  const people = new People({
    signer,
    clock,
    random,
    inventory,
    name,
    catalog,
    connector,
    membership,
    // A person adds a device with an invite.
    admissions: { invite: (root, invite) => later().admissions.invite(root, invite) },
    // A device with an account takes no other phrase than the account's.
    account: {
      get exists() {
        return later().account.exists;
      },
      adoptPhrase: (phrase, force) => later().account.adoptPhrase(phrase, force),
    },
  });

  const migration = new Migration({ clock, catalog, membership, holdings, startup, upgrades, logged });

  const childCuts: ChildCuts = new ChildCuts({
    ...memberPorts,
    holdings,
    // The two need each other: a cut depends on the checkpoint of its store, and a checkpoint on the cuts.
    pruning: { checkpoint: (store, checkpointName) => pruning.checkpoint(store, checkpointName) },
  });
  const departures: Departures = new Departures({
    ...memberPorts,
    random,
    signer,
    stores,
    copyGuard,
    logged,
    // The two need each other: a departure can end by deleting the copy, and a deletion asks whether this node has left.
    lifecycle: { delete: (entry, how) => lifecycle.delete(entry, how) },
  });

  const { dialler } = reach;
  const handovers = new Handovers({
    clock,
    keeping,
    inventory,
    catalog,
    startup,
    membership,
    holdings,
    files,
    dialler,
  });

  const lifecycle = new Lifecycle({ catalog, stores, adoption, membership, holdings, copyGuard, departures });
  const factory = new StoreFactory({
    clock,
    random,
    signer,
    catalog,
    clocks,
    stores,
    adoption,
    drafts,
    listings,
    name,
    people,
    features,
    clockRepair,
    clockWarnings,
    // Encryption founds teams with the factory, which needs it for each encrypted store.
    encryption: {
      typeOf: (plain) => later().encryption.typeOf(plain),
      disguise: (parent, childName) => later().encryption.disguise(parent, childName),
      found: (root) => later().encryption.found(root),
    },
    // The names of an account's children are not disguised.
    account: { isRoot: (store) => later().account.isRoot(store) },
  });
  const pruning = new Pruning({
    ...memberPorts,
    self,
    random,
    inventory,
    repairs,
    maintenance,
    rebuilds,
    childCuts,
    files,
    keeping,
    pruningLimits,
    logged,
  });
  const retirements = new Retirements({
    ...memberPorts,
    departures,
    random,
    stores,
    adoption,
    reach,
    holdings,
    files,
    copyGuard,
    childCuts,
    pruning,
    features,
    logged,
    // Retiring a device depends on the devices and the former phrases that the account knows.
    account: {
      get root() {
        return later().account.root;
      },
      lostPhrases: (root) => later().account.lostPhrases(root),
      newerPhrases: (root) => later().account.newerPhrases(root),
      seniorPhrase: (root, phrase) => later().account.seniorPhrase(root, phrase),
    },
  });
  const peerStates = new PeerStates({
    membership,
    receipts,
    compare: (store, peer) => compareWithPeer(store, peer, { clock, connector }),
    isOutdated: (store, peer) => upgrades.isOutdated(store, peer),
  });

  return {
    people,
    migration,
    childCuts,
    departures,
    handovers,
    lifecycle,
    factory,
    pruning,
    retirements,
    peerStates,
  };
}
