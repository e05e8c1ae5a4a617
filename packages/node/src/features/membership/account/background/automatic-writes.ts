/** What a device writes unasked: its consents, the listings of its teams, and the admissions that it owes. */
import type { Store } from "@lattice/kernel";
import { equalBytes } from "@lattice/model";
import { NODE_NAME_CHARS_MAX } from "../../../../limits.ts";
import { admitDevices, writeConsents } from "./device-admission.ts";
import type { OwnAccount } from "../own-account.ts";
import { entering, isListedAsItIs, listTeam, setAbsence, setEntering } from "../team-listing.ts";

export class AutomaticWrites {
  readonly #own: OwnAccount;
  #personName: string | undefined;

  constructor(own: OwnAccount) {
    this.#own = own;
  }

  /** To be called when the stores have opened. */
  start(): void {
    this.#personName = this.#own.root && nameIn(this.#own.root);
  }

  async writeDue(): Promise<void> {
    const own = this.#own;
    const root = own.writable;
    if (root === undefined) return;
    await this.#followPerson(root);
    // The device that has linked this one waits for its consent, and then shows its name.
    await own.ports.name.publish(root);
    await writeConsents(own);
    for (const genesisHash of entering(own)) {
      const team = own.ports.catalog.byGenesis(genesisHash)?.store;
      if (team === undefined || !own.isActive(team) || team.gate.find("locked")?.authors.length === 0)
        continue;
      // A crash would still remove it.
      if (own.ports.catalog.isDraft(team.id)) continue;
      await listTeam(own, team, own.devices);
      await setEntering(own, genesisHash, false);
    }
    for (const team of own.teams()) {
      if (this.#isCurrent(root)) await admitDevices(own, team);
      if (own.writable && team.isOpen && team.history.unsent.isEmpty && !isListedAsItIs(own, team))
        await listTeam(own, team, []);
      if (own.isActive(team)) await setAbsence(own, team.genesisHash, "");
    }
  }

  /** Takes the account's phrase for future teams, and the name if another device has changed it. */
  async #followPerson(root: Store): Promise<void> {
    const { people } = this.#own.ports;
    const { phraseKey } = this.#own.notes;
    const name = nameIn(root);
    const before = this.#personName;
    this.#personName = name;
    if (phraseKey && !equalBytes(people.newcomer.phraseKey ?? new Uint8Array(0), phraseKey))
      await people.usePhrase(phraseKey);
    if (name !== "" && name !== (before ?? "") && name !== people.name) await people.useName(name);
  }

  /** A device that was away must first hear whom the account has removed. A thief would not tell it. */
  #isCurrent(root: Store): boolean {
    const { connector, membership } = this.#own.ports;
    const hasKeeper = membership.keepersOf(root).length > 0;
    return connector
      .sessions(root)
      .some(({ peer, isLive }) => isLive && (!hasKeeper || membership.isKeeper(root, peer)));
  }
}

function nameIn({ system, author }: Store): string {
  return system.isPersonNamed(author) ? system.personName(author).slice(0, NODE_NAME_CHARS_MAX) : "";
}
