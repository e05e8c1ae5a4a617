/**
 * The circles of one open team. Only an app with `circleTables` loads this file.
 *
 *     node ──▶ list ──▶ standing, one for each circle ──▶ people, access, and whether a write is refused
 *     node ──▶ a group of tables, one for each circle in use ──▶ live queries, as for the team's own tables
 */
import { advice, coded, LatticeError, reason, type Reason } from "@lattice/model";
import { addressProblem } from "@lattice/keyring/internal/circle-address";
import type { CircleAddress } from "@lattice/store/internal/circles";
import { liveOf, type Snapshot } from "@lattice/store/live";
import { invalid } from "../schema/table-schema.ts";
import type { TeamOptions } from "../team-options.ts";
import type { TeamExtension, TeamParts } from "../team-parts.ts";
import { addressOf, idOf, listOf } from "./address.ts";
import { checkCircleTables } from "./check-circle-tables.ts";
import { circleOf, type CircleHost } from "./circle-calls.ts";
import { CircleList, type InfoById } from "./circle-list.ts";
import { circleRelationsOf } from "./circle-relations.ts";
import { circleSchemasOf, type AppTables } from "./circle-schema.ts";
import { CircleStanding } from "./circle-standing.ts";
import type { Circle, TeamCircles } from "./circle-types.ts";
import { idsOfPeople } from "./find-people.ts";

const NOT_ENCRYPTED = reason`circles need an encrypted team: create one with a keeper's token, or ${advice("copy-encrypted", "make an encrypted copy")}`;

/** Throws `invalid-argument` if the tables are wrong. */
export function circlesOf(app: AppTables): NonNullable<TeamOptions["addCircles"]> {
  checkCircleTables(app);
  return (parts, options) => addCircles(app, parts, options);
}

function addCircles(app: AppTables, parts: TeamParts, options: TeamOptions): TeamCircles {
  if (!parts.store.isEncrypted) return refusingCalls();
  const circles = new OpenCircles({ app, parts, options, list: new CircleList(parts) });
  parts.extension = circles;
  return circles.calls;
}

function refusingCalls(): TeamCircles {
  const error = new LatticeError("failed-precondition", NOT_ENCRYPTED);
  const refuse = (): never => {
    throw error;
  };
  const failed = { value: [], isReady: false, error };
  const circles = liveOf({ read: () => failed, watch: () => () => undefined });
  return { circle: refuse, circleWith: refuse, circles, unlockCircles: () => Promise.reject(error) };
}

interface Entry {
  readonly standing: CircleStanding;
  readonly circle: Circle;
}

class OpenCircles implements TeamExtension {
  readonly #host: CircleHost;
  readonly #entryById = new Map<string, Entry>();
  #listed:
    | { readonly source: Snapshot<InfoById>; readonly snapshot: Snapshot<readonly Circle[]> }
    | undefined;

  readonly calls: TeamCircles = {
    circleWith: (people) => {
      const { members, people: known } = this.#host.parts;
      return this.#checked(listOf([known.me().id, ...idsOfPeople(people, members)]));
    },
    circle: (name) => {
      return this.#checked({ name });
    },
    circles: liveOf({
      read: () => this.#readCircles(),
      watch: (onChange) => this.#host.list.watch(onChange),
    }),
    unlockCircles: async (options) => {
      const { parts } = this.#host;
      const { phrase, signal } = options;
      const { warnings } = await parts.store.operations.unlockCircles({ phrase, signal });
      await parts.catchUp();
      return warnings;
    },
  };

  constructor(host: CircleHost) {
    this.#host = host;
  }

  problems(): Reason[] {
    const { list } = this.#host;
    return list.doubtfulIds.flatMap((id) => {
      const info = list.read().value.get(id);
      return info?.isInside ? (problemOf(this.#entryOf(addressOf(info)).standing) ?? []) : [];
    });
  }

  catchUp(): Promise<void> {
    return this.#host.list.catchUp();
  }

  everyTable(): ReturnType<TeamExtension["everyTable"]> {
    const { app, parts } = this.#host;
    return { client: parts.tablesStore.client, schemas: circleSchemasOf(app) };
  }

  async ownTables(): ReturnType<TeamExtension["ownTables"]> {
    const { app, parts, list } = this.#host;
    await list.catchUp();
    const { value, error } = list.read();
    if (error !== undefined) throw error;
    return [...value.values()]
      .filter(({ isInside }) => isInside)
      .map((info) => ({
        client: parts.tablesStore.client,
        closed: parts.closed,
        schemas: circleSchemasOf(app, addressOf(info)),
        origin: { circleId: info.id },
      }));
  }

  relations(): ReturnType<TeamExtension["relations"]> {
    return circleRelationsOf(this.#host.app);
  }

  #checked(address: CircleAddress): Circle {
    const problem = addressProblem(address);
    if (problem !== undefined) throw invalid(problem);
    return this.#entryOf(address).circle;
  }

  #entryOf(address: CircleAddress): Entry {
    const known = this.#entryById.get(idOf(address));
    if (known !== undefined) return known;
    const standing = new CircleStanding(address, this.#host.list, this.#host.parts);
    const entry = { standing, circle: circleOf(standing, this.#host) };
    this.#entryById.set(standing.id, entry);
    return entry;
  }

  /** The snapshot stays the same object if only the people of some circle have changed. */
  #readCircles(): Snapshot<readonly Circle[]> {
    const source = this.#host.list.read();
    if (source === this.#listed?.source) return this.#listed.snapshot;

    const last = this.#listed?.snapshot;
    const { isReady, error } = source;
    const circles = Array.from(source.value.values(), (info) => this.#entryOf(addressOf(info)).circle);
    const areSame =
      last?.value.length === circles.length && circles.every((each, at) => each === last.value[at]);
    const value = areSame ? last.value : circles;
    const snapshot =
      areSame && last.isReady === isReady && last.error === error ? last : { value, isReady, error };
    this.#listed = { source, snapshot };
    return snapshot;
  }
}

/** Lost rows are not a problem of the team, because nobody could ever end it. */
function problemOf(standing: CircleStanding): Reason | undefined {
  const { id, name, people, access } = standing;
  const { state, text } = access;
  if (state !== "waiting") return undefined;
  const others = people.filter(({ isMe }) => !isMe).map((person) => person.name);
  const circle = name ?? others.join(", ");
  const subject = name === undefined ? `the circle with ${circle}` : `the circle "${name}"`;
  return coded("circle-locked", { id, circle }, `${subject} is not open. ${text.slice(0, -1)}`);
}
