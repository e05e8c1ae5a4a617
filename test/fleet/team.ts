import { expect } from "vitest";
import { DEADLINE_MS } from "../harness/until.ts";
import type { Rows } from "../harness/fleet/device-calls.ts";
import type { RemoteApp } from "../harness/fleet/remote-app.ts";
import type { Scene } from "./scene.ts";

export interface Person {
  readonly name: string;
  readonly phrase: string;
  device: RemoteApp;
}

const FILE_BYTES_MAX = 600_000;
const PAUSE_MS = 1_000;
/**
 * Only these tell a user to try again. Any other error during a fault is the wrong one. The last is that of a removal,
 * which first fetches the person's files, and can get them only from the keeper.
 */
const PASSING_ERROR =
  /^(unavailable:|timeout:|failed-precondition: only \w+ may hold .* cannot fetch: try again)/;
const LOSS_NOTICE = "later writes may be missing";

/** The people of one team, and all that the keeper has confirmed to them. */
export class Team {
  id = "";
  /** The first is the owner. */
  readonly members: Person[] = [];
  readonly #removed: Person[] = [];
  readonly #rows: Rows = {};
  readonly #scene: Scene;
  #turn: number;
  #writeCount = 0;

  /** `turn` decides the kinds of its devices. */
  static async create(scene: Scene, turn: number): Promise<Team> {
    const team = new Team(scene, turn);
    const device = await team.#newDevice();
    team.id = await team.#repeat("creates", device, () => device.call("create", scene.token));
    await team.#signUp("Ann", device);
    return team;
  }

  private constructor(scene: Scene, turn: number) {
    this.#scene = scene;
    this.#turn = turn;
  }

  get owner(): Person {
    return this.members[0]!;
  }

  async admit(name: string): Promise<Person> {
    const host = this.owner.device;
    const device = await this.#newDevice();
    const invite = await this.#repeat("invites", host, () => host.call("invite"));
    await this.#repeat("joins", device, () => device.call("join", invite));
    return await this.#signUp(name, device);
  }

  /** All members write at the pace of people, for as long as `goesOn` says. */
  async work(goesOn: (round: number) => boolean): Promise<void> {
    const { random } = this.#scene;
    await Promise.all(
      this.members.map(async (person) => {
        for (let round = 0; goesOn(round); round++) {
          await this.write(person, { hasFile: round % 8 === 0 });
          await this.#scene.pause(random(2 * PAUSE_MS));
        }
      }),
    );
  }

  /** A write may wait, but never fail. Resolves with its title. With `isLost`, no recovery may have it. */
  async write({ name, device }: Person, { hasFile = false, isLost = false } = {}): Promise<string> {
    const title = `${name} ${++this.#writeCount}`;
    const rows = await device.call("write", title, hasFile ? 1 + this.#scene.random(FILE_BYTES_MAX) : 0);
    if (!isLost) Object.assign(this.#rows, rows);
    this.#count(hasFile ? "uploads" : "writes", device, title);
    return title;
  }

  /**
   * Removes a person, whose device stays online. The others then write, whether they have heard of it or not. Returns a check that
   * the device has none of those writes, not even encrypted.
   */
  async remove(person: Person): Promise<() => Promise<void>> {
    const { device } = this.owner;
    await this.#repeat("removes", device, () => device.call("remove", person.name));
    this.#removed.push(...this.members.splice(this.members.indexOf(person), 1));
    const later = await Promise.all(this.members.map((member) => this.write(member)));
    return async () => {
      const titles = await person.device.call("titles");
      const what = `what ${person.name} has of team ${this.id}`;
      expect(titles, what).not.toEqual([]);
      expect(
        titles.filter((title) => later.includes(title)),
        what,
      ).toEqual([]);
      expect(await person.device.lockedCount(), what).toBe(0);
    };
  }

  async destroyDevices(): Promise<void> {
    await Promise.all([...this.members, ...this.#removed].map(({ device }) => device[Symbol.asyncDispose]()));
  }

  /** One person at a time, so that only the keeper can be the source. */
  async expectAllRecover(): Promise<void> {
    for (const person of [...this.members, ...this.#removed]) {
      await this.recover(person);
      await person.device[Symbol.asyncDispose]();
    }
  }

  /** Gives the person a new device, which must get everything back. */
  async recover(person: Person): Promise<void> {
    const device = (person.device = await this.#newDevice());
    const who = `${person.name} of team ${this.id} on a ${device.kind}`;
    const { entrance, hasLostWrites } = this.#scene.fleet;
    const notices = await this.#repeat("recovers", device, async () => {
      const problems = await device.call("recover", person.phrase, entrance.url);
      const isNotice = (text: string): boolean => hasLostWrites && text.includes(LOSS_NOTICE);
      if (!problems.every(isNotice) && this.members.includes(person))
        throw new Error(`unavailable: ${problems.join("; ")}`);
      return problems;
    });
    expect(await device.call("privateTitles"), who).toEqual([person.name]);
    if (!this.members.includes(person)) return;
    if (hasLostWrites) expect(notices, who).not.toEqual([]);
    const members = this.members.map(({ name }) => name).toSorted();
    expect(await device.call("readTeam"), who).toEqual({ rows: this.#rows, members });
  }

  #newDevice(): Promise<RemoteApp> {
    return this.#scene.newDevice(this.#turn++);
  }

  async #signUp(name: string, device: RemoteApp): Promise<Person> {
    const person = { name, device, phrase: await device.call("saveAccount", name) };
    this.members.push(person);
    this.#count("signs up", device, name);
    return person;
  }

  /** These steps need the keeper at once, so a user repeats them during a fault. */
  async #repeat<Result>(step: string, device: RemoteApp, call: () => Promise<Result>): Promise<Result> {
    for (const startMs = performance.now(); ; await this.#scene.pause(PAUSE_MS)) {
      try {
        const result = await call();
        this.#count(step, device);
        return result;
      } catch (error) {
        const { message } = error as Error;
        this.#count(`${step} in vain`, device, message);
        if (performance.now() - startMs > 2 * DEADLINE_MS) throw error;
        expect.soft(message, `a ${device.kind} ${step}`).toMatch(PASSING_ERROR);
      }
    }
  }

  #count(step: string, { kind }: RemoteApp, detail = ""): void {
    this.#scene.tally.add(`${kind} ${step}`);
    this.#scene.fleet.note(`team ${this.id.slice(0, 8)}: a ${kind} ${step} ${detail}`);
  }
}
