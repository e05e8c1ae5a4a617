/** The last step of `assembleNode`. It makes the highest features: encryption with its keepers, joining, and the account. */
import { Account } from "../features/membership/account/account.ts";
import { Admissions } from "../features/membership/admitting/admissions.ts";
import type { JoinPorts } from "../features/membership/joining/joining.ts";
import { SoleKeys } from "../features/membership/lockout/sole-keys.ts";
import { Encryption } from "../features/secrecy/encryption/encryption.ts";
import type { DataParts } from "./data-parts.ts";
import type { MemberParts } from "./member-parts.ts";
import type { NodePorts } from "./node-ports.ts";
import type { SessionParts } from "./session-parts.ts";
import type { StoreParts } from "./store-parts.ts";

export interface TopParts {
  readonly encryption: Encryption;
  readonly admissions: Admissions;
  /** What `startJoin` needs. */
  readonly joinPorts: JoinPorts;
  readonly account: Account;
  readonly soleKeys: SoleKeys;
}

export function makeTopParts(
  earlier: NodePorts & StoreParts & SessionParts & DataParts & MemberParts,
): TopParts {
  const { self, signer, clock, random, transport, seed, keeping, logged, features, events } = earlier;
  const { inventory, name, catalog, clocks, repairs, stores, adoption, membership, startup } = earlier;
  const { connector, lastSeen, reach } = earlier;
  const { receipts, holdings, files, copyGuard, custody, rebuilds, returns } = earlier;
  const { people, childCuts, departures, lifecycle, factory, pruning, retirements } = earlier;
  const memberPorts = { clock, catalog, connector, membership, receipts };
  // Both the keepers and the account remove holders, and save first what only those hold.
  const rescuePorts = { ...memberPorts, stores, adoption, holdings, files, copyGuard, pruning };

  const encryption: Encryption = new Encryption({
    ...rescuePorts,
    random,
    transport,
    seed,
    inventory,
    name,
    reach,
    custody,
    factory,
    features,
    logged,
    // The account is built on keepers, which treat one differently if it holds the account only as a guest.
    account: { isGuest: (root, keeper) => account.isGuest(root, keeper) },
    // The account keeps the phrases of earlier ones, which may open circles.
    withFormerPhrases: (phrase) => account.withFormerPhrases(phrase),
  });

  const admissions = new Admissions({
    clock,
    random,
    transport,
    inventory,
    catalog,
    clocks,
    people,
    membership,
    departures,
    startup,
    lastSeen,
    reach,
    events,
    features,
    keeping,
  });
  const joinPorts = {
    self,
    clock,
    name,
    catalog,
    clocks,
    stores,
    membership,
    connector,
    reach,
    rebuilds,
    returns,
    people,
    departures,
    retirements,
    encryption,
  };

  const account: Account = new Account({
    ...rescuePorts,
    ...joinPorts,
    signer,
    random,
    transport,
    inventory,
    repairs,
    startup,
    lastSeen,
    custody,
    childCuts,
    lifecycle,
    factory,
    admissions,
    features,
    logged,
    // The account removes devices with a `RoleChanges` of its own, which asks it about former phrases.
    account: {
      lostPhrases: (root) => account.lostPhrases(root),
      newerPhrases: (root) => account.newerPhrases(root),
      seniorPhrase: (root, phrase) => account.seniorPhrase(root, phrase),
    },
  });
  const soleKeys = new SoleKeys({
    self,
    account,
    departures,
    inventory,
    lifecycle,
    people,
    receipts,
    logged,
  });

  return { encryption, admissions, joinPorts, account, soleKeys };
}
