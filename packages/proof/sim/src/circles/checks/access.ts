/**
 * Rule 2: after healing, each device in a circle opens every honest value that its tables have. If the model shows that it
 * cannot, `FollowAccess` says so.
 */
import { keyIdIn } from "@lattice/keyring";
import { equalBytes, toHex } from "@lattice/model";
import type { rowsV1 } from "@lattice/rows";
import type { Person } from "../../life/person.ts";
import { rootOn } from "../../life/step.ts";
import { Violation } from "../../violation.ts";
import type { CircleTeam } from "../circle-team.ts";
import { FORGED } from "../commands/forgeries.ts";
import type { SealedValue } from "../model/chronicle.ts";
import { sealedIn } from "../model/formats.ts";
import { identitiesOf, Reach, type Identity } from "../model/reach.ts";
import type { KnownOp } from "../model/standpoint.ts";
import { accessOf, shownRows, storedRows, versionsOf, type Reading, type Version } from "../tables.ts";

export const EXCEPTION = "exception: ";

/** A device that waits for the keys of some rows. */
export interface Wait extends Reading {
  readonly holders: rowsV1.AccessEvent["holders"];
  /** The identities that really have the key of a hidden row, in hex. */
  readonly useful: ReadonlySet<string>;
}

/** What each present identity can open with the root that the healed devices have. */
export class Access {
  readonly #team: CircleTeam;
  readonly #devices: readonly Person[];
  readonly #notes: readonly KnownOp[];
  readonly #reaches = new Map<Identity, Reach>();
  readonly #count: (what: string) => void;

  /** Each exception counts once in a seed, and only before anybody has followed advice. */
  constructor(team: CircleTeam, devices: readonly Person[], { isFirst }: { isFirst: boolean }) {
    const { chronicle } = team;
    const { log } = rootOn(team, devices[0]!)!;
    const notes = chronicle.keyNotes().filter(({ id }) => log.has(id));
    const usable = chronicle.standpointOf(devices[0]!)!.usableKeys();
    this.#team = team;
    this.#devices = devices;
    this.#notes = notes;
    this.#count = (what) => void (isFirst && !team.trace.counts.has(what) && team.trace.count(what));
    for (const identity of identitiesOf(team).filter(({ key }) => usable.has(key)))
      this.#reaches.set(identity, new Reach(team, identity, { notes }));
  }

  async check(): Promise<Wait[]> {
    const waits: Wait[] = [];
    for (const person of this.#devices)
      for (const circle of this.#team.circles)
        waits.push(...(await this.#checkCircle({ team: this.#team, person, circle })));
    return waits;
  }

  async #checkCircle(reading: Reading): Promise<Wait[]> {
    const { person, circle } = reading;
    const { state, holders } = await accessOf(reading);
    const isInside = this.#isInside(toHex(person.machine.key), reading);
    const hidden = isInside ? await this.#hiddenValues(reading) : [];
    for (const value of hidden) this.#count(EXCEPTION + this.#causeOf(reading, value));

    const expected = isInside
      ? await this.#statesInside(reading, hidden)
      : await this.#statesOutside(reading);
    if (!expected.includes(state))
      throw new Violation(
        "access",
        `${person.name} says "${state}" of ${circle.label}, but it is "${expected[0]}"`,
      );
    this.#count(`access ${state}`);
    const useful = new Set(hidden.flatMap(({ sealed }) => this.#holdersOf(sealed)).map(({ key }) => key));
    return state === "waiting" ? [{ ...reading, holders, useful }] : [];
  }

  /** The true state comes first. */
  async #statesInside(reading: Reading, hidden: readonly SealedValue[]): Promise<string[]> {
    if (hidden.some(({ sealed }) => this.#holdersOf(sealed).length > 0)) return ["waiting"];
    const reach = this.#reachOf(reading.person);
    const noted = this.#keyIdsOf(reading);
    // Only a holder sees what a key encloses, so a device must hope for each key that it lacks.
    const mayHope = noted.some((id) => reach.keyWith(id) === undefined && this.#isHeld(id));
    const statesFor = (sealed: Uint8Array, author: Uint8Array): string[] => {
      const keyId = keyIdIn(sealed);
      if (keyId === undefined || reach.keyWith(keyId) !== undefined) return [];
      if (noted.some((id) => equalBytes(id, keyId))) return ["lost", ...(mayHope ? ["waiting"] : [])];
      return [this.#isAwaited(reading, author) ? "waiting" : "lost"];
    };
    const ofHonest = hidden.map(({ sealed, author }) => statesFor(sealed, author.machine.key));
    if (ofHonest.some(([state]) => state === "waiting")) return ["waiting"];
    // A former insider's forgery may need a key too.
    const ofAll = (await storedRows(reading)).flatMap((row) => {
      const [shown] = versionsOf(row);
      const sealed = shown && sealedIn(shown.json);
      return sealed === undefined ? [] : statesFor(sealed, shown!.author);
    });
    return [ofHonest.some(({ length }) => length > 0) ? "lost" : "open", ...ofAll];
  }

  /** Whether a device may still send the note of a key. */
  #isAwaited({ person }: Reading, writer: Uint8Array): boolean {
    const isPresent = this.#reaches.keys().some(({ key }) => key === toHex(writer));
    return isPresent && !equalBytes(writer, person.machine.key);
  }

  /** A circle without people is lost only if adding somebody again cannot help. */
  async #statesOutside(reading: Reading): Promise<string[]> {
    const { team, person, circle } = reading;
    if (team.chronicle.standpointOf(person)!.peopleOf(circle).size > 0) return ["outside"];
    const rows = await storedRows(reading);
    const values = rows.flatMap(versionsOf).flatMap((version) => this.#honestValue(version) ?? []);
    if (rows.length === 0 || values.some(({ sealed }) => this.#holdersOf(sealed).length > 0))
      return ["outside"];
    const mayHope = values.length === 0 || this.#keyIdsOf(reading).some((id) => this.#isHeld(id));
    return ["lost", ...(mayHope ? ["outside"] : [])];
  }

  /** The honest values that the device's identity cannot open. Throws if it does not show another. */
  async #hiddenValues(reading: Reading): Promise<SealedValue[]> {
    const { team, person, circle } = reading;
    const reach = this.#reachOf(person);
    const shown = await shownRows(reading);
    const hidden: SealedValue[] = [];
    for (const row of (await storedRows(reading)).filter(({ id }) => !id.startsWith(FORGED))) {
      const [first, ...others] = versionsOf(row).map((version) => this.#honestValue(version));
      const texts = shown
        .filter(({ id }) => id === row.id)
        .flatMap(versionsOf)
        .map(({ json }) => json);
      if (first === undefined) this.#count(`${EXCEPTION}a modified app has spoilt the row`);
      else if (reach.open(first) === undefined) hidden.push(first);
      else
        for (const text of [first, ...others].flatMap((value) => (value && reach.open(value)) ?? [])) {
          if (!texts.includes(text))
            throw new Violation(
              "hidden",
              `${person.name} could open ${text} in ${circle.label}, but does not show it`,
            );
          team.trace.count("values shown");
        }
    }
    return hidden;
  }

  #honestValue({ json, author }: Version): SealedValue | undefined {
    const value = this.#team.chronicle.values.get(json);
    return value && equalBytes(value.author.machine.key, author) ? value : undefined;
  }

  #causeOf(reading: Reading, value: SealedValue): string {
    const holders = this.#holdersOf(value.sealed);
    const insiders = holders.filter(({ key }) => this.#isInside(key, reading));
    const online = insiders.find(({ key }) =>
      this.#devices.some(({ machine }) => toHex(machine.key) === key),
    );
    if (online !== undefined)
      throw new Violation(
        "missing key",
        `${online.label} has not passed the key of ${value.id} on to ${reading.person.name}`,
      );
    if (!this.#keyIdsOf(reading).some((id) => equalBytes(id, keyIdIn(value.sealed)!)))
      return this.#causeOfMissingNote(value);
    if (holders.length === 0) return "every device and phrase that had the key is removed";
    if (insiders.some(({ phrase }) => phrase !== undefined)) return "only a phrase has the key";
    return insiders.length > 0
      ? "only an absent device has the key"
      : "only people outside the circle have the key";
  }

  #causeOfMissingNote({ id, sealed }: SealedValue): string {
    const team = this.#team;
    const notes = team.chronicle.notesWithKeyOf(sealed);
    if (notes.length === 0) throw new Violation("missing key", `no log has ever had the key of ${id}`);
    const isKept = team.people.some((each) => notes.some((note) => rootOn(team, each)?.log.has(note.id)));
    return isKept
      ? "the key's note is only on a device that is shut out"
      : "the key's note was lost with a disk";
  }

  #holdersOf(sealed: Uint8Array): Identity[] {
    return [...this.#reaches].flatMap(([identity, reach]) =>
      reach.keyWith(keyIdIn(sealed)!) === undefined ? [] : identity,
    );
  }

  #isHeld(keyId: Uint8Array): boolean {
    return this.#reaches.values().some((reach) => reach.keyWith(keyId) !== undefined);
  }

  #keyIdsOf({ circle }: Reading): Uint8Array[] {
    return this.#notes.flatMap(({ note, ...op }) =>
      op.circle === circle && note?.oneofKind === "key" ? [note.key.id] : [],
    );
  }

  #reachOf({ machine }: Person): Reach {
    return [...this.#reaches].find(([{ key }]) => key === toHex(machine.key))![1];
  }

  #isInside(key: string, { person, circle }: Reading): boolean {
    return this.#team.chronicle.standpointOf(person)!.isInside(key, circle);
  }
}
