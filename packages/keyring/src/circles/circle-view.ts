/** Decides who is in one circle, whose writes count, and who gets its keys, for one state of the root (circles.md §2, §3). Core. */
import type { KeySource } from "@lattice/kernel/internal";
import { bytesKey, compareBytes, equalBytes, sha256All, type PubKey } from "@lattice/model";
import { sortedPeople, type CircleAddress } from "@lattice/store/internal/circles";
import { mayAdminister } from "@lattice/systemstore";
import type { Offer } from "../offer.ts";
import type { CircleNotes, PersonChange } from "./circle-log.ts";
import type { TeamView } from "./team-view.ts";

export class CircleView {
  /** Those who are in the circle and in the team. */
  readonly people: readonly PubKey[];
  /** Everybody whom a list names, or whom an admin has added. It ignores cuts, so it only grows. */
  readonly everPeople: readonly PubKey[];
  /** The present devices and recovery keys of the people, sorted. */
  readonly recipients: readonly PubKey[];
  /** The keys whose authors count, newest first. */
  readonly offers: readonly Offer[];
  /** The changes by anybody who was ever an admin, oldest first. */
  readonly changes: readonly PersonChange[];

  readonly #team: TeamView;
  readonly #isNamed: boolean;
  /** By author. */
  readonly #counts = new Map<string, boolean>();
  #basis: Uint8Array | undefined;

  constructor(notes: CircleNotes, team: TeamView, source: KeySource) {
    this.#team = team;
    this.#isNamed = "name" in notes.address;
    this.changes = notes.changes.filter(({ author }) => mayAdminister(source.system.highestRole(author)));
    this.everPeople = everPeopleOf(notes.address, this.changes);
    const chosen = this.#isNamed ? chosenPeople(this.changes, team, source) : this.everPeople;
    this.people = chosen.filter((person) => team.presentKeysOf(person).length > 0);
    this.recipients = this.people.flatMap((person) => team.presentKeysOf(person)).sort(compareBytes);
    this.offers = notes.offers.filter(({ author }) => this.counts(author)).reverse();
  }

  /** Whether any note of the circle counts. */
  get exists(): boolean {
    return this.changes.length > 0 || this.offers.length > 0;
  }

  /** It changes with each op that can change the recipients, even if they end up the same. Other people's joins leave it. */
  get basis(): Uint8Array {
    if (this.#basis !== undefined) return this.#basis;
    const { history } = this.#team;
    const keys = this.everPeople.flatMap((person) => history.claimedKeysOf(person));
    const authors = this.changes.map(({ author }) => author);
    // An addition that is still on its way may have given the present key to whoever was removed.
    const revoked = this.#isNamed ? this.#team.revokedKeys() : [];
    const memberIds = history.idsBehind([...keys, ...authors, ...revoked]);
    return (this.#basis = sha256All([...memberIds, ...this.changes.map(({ id }) => id)]));
  }

  isRecipient(key: Uint8Array): boolean {
    return this.recipients.some((each) => equalBytes(each, key));
  }

  /** Whether the key has ever belonged to somebody who was ever in the circle. */
  counts(author: Uint8Array): boolean {
    const name = bytesKey(author);
    if (!this.#counts.has(name)) {
      const hasBelonged = this.everPeople.some((person) => this.#team.hasBelonged(author, person));
      this.#counts.set(name, hasBelonged);
    }
    return this.#counts.get(name)!;
  }
}

function everPeopleOf(address: CircleAddress, changes: readonly PersonChange[]): PubKey[] {
  const added = changes.filter(({ isIn }) => isIn).map(({ person }) => person);
  return sortedPeople("name" in address ? added : address.people);
}

/** For each person, the last change that counts as an admin's decides. An addition ends when the person is out of the team. */
function chosenPeople(changes: readonly PersonChange[], team: TeamView, source: KeySource): PubKey[] {
  const lastByPerson = new Map<string, PersonChange>();
  for (const change of changes)
    if (source.isByAdmin(change)) lastByPerson.set(bytesKey(change.person), change);
  const additions = [...lastByPerson.values()].filter(
    ({ isIn, person, id }) => isIn && team.hasStayedSince(person, id),
  );
  return sortedPeople(additions.map(({ person }) => person));
}
