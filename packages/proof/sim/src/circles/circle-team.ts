/** A team of `life` whose rows are in circles, with the model of those. */
import type { LatticeClient } from "@lattice/api";
import type { LatticeError, PubKey } from "@lattice/model";
import type { rowsV1 } from "@lattice/rows";
import { circleIdOf } from "@lattice/store/internal/circles";
import { createChild } from "../life/commands/data.ts";
import type { KnownStore } from "../life/data-model.ts";
import { drawPhrases, found } from "../life/founding.ts";
import type { LifePlan } from "../life/life-plan.ts";
import type { Person, User } from "../life/person.ts";
import { rootOf, rootOn } from "../life/step.ts";
import { Team } from "../life/team.ts";
import { CIRCLES, type CirclesPlan, type Command } from "./circles-plan.ts";
import { Chronicle } from "./model/chronicle.ts";
import type { KnownCircle } from "./model/known-circle.ts";

export interface Step extends Pick<Command, "pick"> {
  readonly team: CircleTeam;
  readonly person: Person;
  readonly whom: User;
  readonly circle: KnownCircle;
}

export class CircleTeam extends Team {
  readonly #lifePlan: LifePlan;
  readonly users: User[] = [];
  readonly circles: KnownCircle[] = [];
  readonly chronicle: Chronicle = new Chronicle(this);
  /** All invites that were ever made. */
  readonly tokens: string[] = [];
  /** All that each user has ever had. */
  readonly phrases = new Map<User, Set<string>>();
  /** What takes back the last write of each device. */
  readonly undos = new Map<Person, { readonly circle: KnownCircle; readonly changes: rowsV1.Change[] }>();
  /** By the device in hex: the keys that its modified app has made. */
  readonly madeKeys = new Map<string, Uint8Array[]>();
  /** For each text, the devices that have written it. */
  readonly writers = new Map<string, Set<Person>>();
  /** Removals with a time cut as of this one. */
  notedMs: number | undefined;
  readonly #personKeys = new Map<User, PubKey>();

  constructor({ seed, isCaraAdmin, phrases }: CirclesPlan, options: { keepsTimeline: boolean }) {
    const plan: LifePlan = {
      seed,
      roles: ["admin", isCaraAdmin ? "admin" : "writer", "writer"],
      hasRows: true,
      hasWindows: true,
      isEncrypted: true,
      people: { phrases },
      actions: [],
      untilMs: 0,
    };
    super(plan, options);
    this.#lifePlan = plan;
  }

  /** The child that has the rows, as in an app. */
  get data(): KnownStore {
    return this.dataModel.stores[1]!;
  }

  async begin(): Promise<void> {
    await drawPhrases(this, this.#lifePlan);
    this.tokens.push(...(await this.finish(found(this, this.#lifePlan))));
    await this.finish(
      createChild({ team: this, person: this.owner, store: rootOf(this), pick: 1, insists: false }),
    );
    await this.finish(this.pause(3_000));

    const root = rootOn(this, this.owner)!;
    for (const { user, machine } of this.people) {
      this.users.push(user);
      this.#personKeys.set(user, root.system.personOf(machine.key));
    }
    this.circles.push(...CIRCLES.map((each) => this.#circleOf(each)));
    this.notePhrases();
    // The first look takes the root's key from the owner, who may be down after the first command.
    this.chronicle.watch();
    this.afterStep = () => this.chronicle.watch();
  }

  /** The first key of the person with which the user began. */
  personKeyOf(user: User): PubKey {
    return this.#personKeys.get(user)!;
  }

  /** Those that are still in use, oldest first. */
  devicesOf(user: User): Person[] {
    return this.people.filter((each) => each.user === user);
  }

  notePhrases(): void {
    for (const { user } of this.people)
      if (user.phrase !== undefined) this.phrases.set(user, new Set(this.phrases.get(user)).add(user.phrase));
  }

  override async ask<T>(
    person: Person,
    what: string,
    call: (client: LatticeClient) => Promise<T>,
  ): Promise<T | LatticeError | undefined> {
    const reply = await super.ask(person, what, call);
    const { token } = (reply ?? {}) as { token?: string };
    if (token !== undefined) this.tokens.push(token);
    return reply;
  }

  #circleOf(given: (typeof CIRCLES)[number]): KnownCircle {
    if (typeof given === "string")
      return { label: given, address: { name: given }, id: circleIdOf({ name: given }) };
    const address = { people: given.map((at) => this.personKeyOf(this.users[at]!)) };
    return { label: given.map((at) => this.people[at]!.name).join("+"), address, id: circleIdOf(address) };
  }
}
