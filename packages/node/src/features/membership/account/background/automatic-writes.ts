/**
 * What a device writes without a user's request, so that each device of an account gets all its teams (accounts.md).
 * `AccountTasks` calls this class after every change, so each step first checks whether it is due.
 *
 * The device writes *consents* to the account: signatures that let the person's other devices admit it to teams. With
 * their consents, it admits them in turn.
 *
 * It also writes a *listing* of each new team to the account. The listing has a *link*, which says where another device
 * or a recovery can fetch the team. The link is renewed when the team changes keepers, or it would lead to the old
 * ones. It is also renewed after a removal, so that a recovery can refuse a copy that hides the removal.
 */
import type { Store } from "@lattice/kernel";
import { equalBytes } from "@lattice/model";
import { NODE_NAME_CHARS_MAX } from "../../../../limits.ts";
import type { OwnAccount } from "../own-account.ts";
import { lacksAllKeys } from "../teams/team-copies.ts";
import { isListingCurrent, listTeam, renewListing } from "../teams/team-listing.ts";
import { enteringTeams, setAbsence, setEntering } from "../teams/team-settings.ts";
import { admitDevices, writeConsents } from "./device-admission.ts";

export class AutomaticWrites {
  readonly #own: OwnAccount;
  /**
   * The person's name in the account at the last look. Only a change of it may replace the name that this node uses.
   * Otherwise the account's old name would undo a rename on this node that has not been written there yet.
   */
  #lastSeenPersonName: string | undefined;

  constructor(own: OwnAccount) {
    this.#own = own;
  }

  /** Call this once the stores are open, so that the account's name at that time does not count as a change. */
  start(): void {
    const { root } = this.#own;
    this.#lastSeenPersonName = root && personNameIn(root);
  }

  /** Any store may close during an `await`, so the conditions are checked again for each team. */
  async writeDue(): Promise<void> {
    const own = this.#own;
    const { inventory } = own.ports;
    const root = own.writableRoot;
    if (root === undefined) return;

    await this.#adoptPhraseAndName(root);
    // The device that has added this one to the account shows this one's name as soon as a consent arrives. So the name
    // is published first.
    await own.ports.name.publish(root);
    await writeConsents(own);

    // A team is marked as *entering* once this node has begun to create or join it. The mark is cleared after the
    // listing, so a crash at most repeats the listing.
    for (const genesisHash of enteringTeams(inventory)) {
      const team = own.storeOf(genesisHash);
      if (team === undefined || !this.#isReadyToList(team)) continue;
      // The listing names the account's present devices, which lets this node admit them to the team.
      await listTeam(own, team, own.devices);
      await setEntering(inventory, genesisHash, false);
    }

    for (const team of own.teams()) {
      if (this.#hasHeardOfRemovals(root)) await admitDevices(own, team);
      if (this.#isRenewalDue(team)) await renewListing(own, team);
      // An *absence* records that this device has left the team or was refused, so that it fetches the team again once
      // it is let back in. The device is a member now, so that record is cleared.
      if (own.isActive(team)) await setAbsence(inventory, team.genesisHash, undefined);
    }
  }

  /**
   * Makes this node use the account's phrase for future teams, and also the person's name if another device has changed
   * that.
   */
  async #adoptPhraseAndName(root: Store): Promise<void> {
    const { people } = this.#own.ports;
    const { phraseKey } = this.#own.notes;
    const name = personNameIn(root);
    const isRenamed = name !== undefined && name !== this.#lastSeenPersonName;
    this.#lastSeenPersonName = name;

    const usedKey = people.phraseKey;
    const isInUse = phraseKey && usedKey && equalBytes(usedKey, phraseKey);
    if (phraseKey && !isInUse) await people.usePhrase(phraseKey);
    if (isRenamed && name !== people.name) await people.useName(name);
  }

  /**
   * A copy without keys comes from a join that has not finished. A *draft* is a team that is still being created, and a
   * crash would remove it. A listing cannot be erased, so the account would then list a team that nobody has.
   */
  #isReadyToList(team: Store): boolean {
    const own = this.#own;
    return own.isActive(team) && !lacksAllKeys(team) && !own.ports.catalog.isDraft(team.id);
  }

  /**
   * A device that was offline must hear which devices the account has removed before it admits any. A thief's device
   * would hide those removals. So if the account has a keeper, only a sync with a keeper counts.
   */
  #hasHeardOfRemovals(root: Store): boolean {
    const { connector, membership } = this.#own.ports;
    const hasKeeper = membership.keepersOf(root).length > 0;
    return connector
      .sessions(root)
      .some(({ peer, isLive }) => isLive && (!hasKeeper || membership.isKeeper(root, peer)));
  }

  /**
   * A listing names the team's latest changes by id. So it waits while writes are *unsent*: seen by no other node.
   * After a correction of the clock, such writes can get new dates, and so new ids.
   */
  #isRenewalDue(team: Store): boolean {
    const own = this.#own;
    const isShareable = team.isOpen && team.history.unsent.isEmpty;
    return own.writableRoot !== undefined && isShareable && !isListingCurrent(own, team);
  }
}

/** Undefined if the person has no name of their own. A long name is shortened to the length that this node allows. */
function personNameIn({ system, author }: Store): string | undefined {
  if (!system.isPersonNamed(author)) return undefined;
  return system.personName(author).slice(0, NODE_NAME_CHARS_MAX) || undefined;
}
