/** The parts that make one process a member of the fleet, and the `Fleet` that its keeper sees. Service. */
import type { AccountFigures, TeamRecord, Terms } from "@lattice/keeper";
import type { Fleet, ProcessParts } from "@lattice/keeper/internal";
import type { Transport } from "@lattice/net";
import { errorLog } from "@lattice/node/internal/keeper";
import pLimit from "p-limit";
import type { StoredTeamOptions } from "./cache/stored-team.ts";
import { advancePulse } from "./engines/pulse.ts";
import { hostsOf, recordsOf } from "./engines/records.ts";
import { changeTerms } from "./engines/terms.ts";
import { LOADS_AT_ONCE_MAX } from "./limits.ts";
import type { Outages } from "./outages.ts";
import { Housekeeping } from "./owners/housekeeping.ts";
import { Lease } from "./owners/lease.ts";
import { SharedAccounts } from "./owners/shared-accounts.ts";
import { OwnedTeams } from "./owners/owned-teams.ts";
import type { Links } from "./routing/links.ts";
import { Owners } from "./routing/owners.ts";
import { Peers } from "./routing/peers.ts";
import { Router } from "./routing/router.ts";
import { serveLinks } from "./routing/serve-links.ts";

export interface MemberPorts extends Omit<StoredTeamOptions, "queues" | "onLoss"> {
  readonly transport: Transport;
  readonly links: Links;
}

export class FleetMember implements Fleet {
  readonly parts: MemberPorts & ProcessParts;
  readonly lease: Lease;
  readonly ownedTeams: OwnedTeams;
  readonly sharedAccounts: SharedAccounts;
  readonly peers: Peers;
  readonly router: Router;
  readonly housekeeping: Housekeeping;
  readonly call: Fleet["call"];

  constructor(options: MemberPorts & ProcessParts, outages: Outages) {
    const { teams, links, log } = options;
    const load = (): number =>
      teams.diskRoomBytes > 0 && outages.countOf("bucket") === 0 && !teams.signal.aborted ? teams.load : 1;
    const onLapse = (): void => {
      log?.("warn", "this process has lost its lease, and gives up its teams", {
        teams: ownedTeams.all().length,
      });
      ownedTeams.endAll("the lease has lapsed");
    };
    const lease = new Lease({
      ...options,
      address: links.address,
      load,
      onLapse,
      onRenewal: (error) => outages.note("database", error),
    });
    const accounts = new SharedAccounts({ ...options, lease });
    const ownedTeams = new OwnedTeams({
      ...options,
      lease,
      accounts,
      onLoss: (id) =>
        void teams
          .inTurn(id, () => teams.repair(id, { withFiles: false }))
          .catch(errorLog(log)("repair a team")),
      queues: { loads: pLimit(LOADS_AT_ONCE_MAX), snapshots: pLimit(1) },
    });
    const shared = { ...options, lease, accounts, ownedTeams, peers: new Peers({ ...options, lease }) };
    const owners = new Owners({ ...shared, load });
    this.parts = options;
    this.lease = lease;
    this.ownedTeams = ownedTeams;
    this.sharedAccounts = accounts;
    this.peers = shared.peers;
    this.router = new Router({ ...shared, owners });
    this.housekeeping = new Housekeeping({ ...shared, load, outages });
    this.call = (name, request) => owners.call(name, request);
    serveLinks({ ...shared, owners, router: this.router });
  }

  dueTeams(): AsyncIterable<string> {
    return this.housekeeping.dueTeams();
  }

  teams(account?: string): AsyncIterable<TeamRecord> {
    return account === undefined ? recordsOf(this.parts.database) : recordsOf(this.parts.database, account);
  }

  accounts(name?: string): Promise<AccountFigures[]> {
    return this.sharedAccounts.figures(name);
  }

  hostsOf(guest: string): Promise<TeamRecord[]> {
    return hostsOf(this.parts.database, guest);
  }

  /** A process that does not hear of it now reads it at its next tick. */
  async changeTerms(account: string, change: (terms: Terms) => Terms): Promise<void> {
    await changeTerms(this.parts, account, change);
    // Now any restore that undoes it is noticed.
    await advancePulse(this.parts, this.parts.clock.now());
    await Promise.all([this.sharedAccounts.learn([account]), this.peers.greet([account])]);
    this.parts.teams.noteLimits();
  }
}
