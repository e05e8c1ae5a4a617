/** Builds the `Circle` object that an app gets. `circle-types.ts` documents each of its members. */
import type { Problem } from "@lattice/handle";
import { checkCalls, fromHex, LatticeError, type CallRules, type PubKey } from "@lattice/model";
import { mayEditInCircle, notOwnText, rowsV1, storedName } from "@lattice/rows/client";
import { liveOf } from "@lattice/store/live";
import { liveActivity } from "../activity/live-activity.ts";
import { notify } from "../notices/notify.ts";
import type { Person } from "../people/people.ts";
import { derived } from "../reading/derived.ts";
import { invalid, type TableSchema } from "../schema/table-schema.ts";
import type { TableGroup } from "../tables/table-group.ts";
import { tablesOf } from "../tables/tables-of.ts";
import type { TeamOptions } from "../team-options.ts";
import type { TeamParts } from "../team-parts.ts";
import { countAsUnsaved } from "../writing/count-as-unsaved.ts";
import { messageOf } from "./address.ts";
import type { CircleList } from "./circle-list.ts";
import { circleSchemasOf, type AppTables } from "./circle-schema.ts";
import type { CircleStanding } from "./circle-standing.ts";
import type { Circle } from "./circle-types.ts";
import { idOfPerson, idsOfPeople } from "./find-people.ts";
import { stayingReady } from "./staying-ready.ts";

/** What all circles of a team share. */
export interface CircleHost {
  readonly app: AppTables;
  readonly parts: TeamParts;
  readonly options: TeamOptions;
  readonly list: CircleList;
}

export function circleOf(standing: CircleStanding, host: CircleHost): Circle {
  const { parts, options, list } = host;
  // A circle that is only listed gets no tables.
  let group: TableGroup | undefined;
  let tables: Circle["tables"] | undefined;
  const ownGroup = (): TableGroup => {
    if (group === undefined) list.noteUse(standing.id, standing.address);
    return (group ??= newGroup(standing, host));
  };
  const accessSource = {
    read: () => standing.accessSource,
    watch: (onChange: () => void) => list.watchAccess(standing.id, onChange),
  };

  const circle: Circle = {
    id: standing.id,
    name: standing.name,
    get tables() {
      return (tables ??= tablesOf(ownGroup(), parts, options));
    },
    people: liveOf(derived([list], () => standing.people)),
    access: liveOf(stayingReady(derived([accessSource, parts.status], () => standing.access))),
    add: (person, { signal } = {}) => setPerson(standing, host, { person, isIn: true, signal }),
    remove: (person, { force, signal } = {}) =>
      setPerson(standing, host, { person, isIn: false, force, signal }),
    clear: ({ signal } = {}) => clear(standing, host, signal),
    async notify(text, given = {}) {
      const chosen = given.to && idsOfPeople(given.to, parts.members);
      await notify(parts, [], text, async () => {
        await list.catchUp();
        return recipientsOf(standing, host, chosen);
      });
    },
    activity: ((query) => {
      const { client, schemas } = ownGroup().options;
      const { people, reads } = ownGroup();
      return liveActivity({ client, schemas, people, reads }, query);
    }) as Circle["activity"],
    get orphans() {
      return ownGroup().deleted.orphans;
    },
  };
  return Object.freeze(checkCalls("circle.", circle, CIRCLE_RULES));
}

const CIRCLE_RULES: CallRules<Circle> = {
  rejecting: {
    add: ["the person: string|object", { signal: "signal?" }],
    remove: ["the person: string|object", { force: "boolean?", signal: "signal?" }],
    clear: [{ signal: "signal?" }],
    notify: [{ title: "string", body: "string?", url: "string?", tag: "string?" }, { to: "array?" }],
  },
  throwing: { activity: [{ table: "string?", id: "string?", limit: "number?" }] },
};

/** The group has no `previews`, so its rows stay in memory. */
function newGroup(standing: CircleStanding, { app, parts }: CircleHost): TableGroup {
  const { closed } = parts;
  const schemas = circleSchemasOf(app, standing.address);
  const group = parts.addGroup({
    schemas,
    client: parts.tablesStore.client,
    // Node warns if one signal has many listeners.
    closed: AbortSignal.any([closed]),
    assertWritable(change) {
      standing.assertInside();
      assertMayEdit(change, schemas, parts.people.me());
    },
    origin: { circleId: standing.id },
  });
  // The team's status warns of orphans. The stream ends with the team, and exists only if a ref cascades.
  group.deleted.orphans.subscribe(() => parts.listeners.notify());
  if (closed.aborted) group.follower.close(LatticeError.from(closed.reason));
  return group;
}

/** The node refuses this too, but the app would show the edit until then. */
function assertMayEdit(
  { kind, table, id }: rowsV1.Change,
  schemas: readonly TableSchema[],
  me: Person,
): void {
  if (kind === rowsV1.Change_Kind.DELETE || kind === rowsV1.Change_Kind.RESTORE) return;
  const { name, rule } = schemas.find((schema) => schema.storedName === table)!;
  const row = { table: storedName(name, rule), id };
  if (!mayEditInCircle(row, fromHex(me.id) as PubKey))
    throw new LatticeError("permission-denied", notOwnText(row));
}

interface PersonChange {
  readonly person: Person | string;
  readonly isIn: boolean;
  readonly force?: boolean | undefined;
  readonly signal: AbortSignal | undefined;
}

async function setPerson(
  { name }: CircleStanding,
  { parts }: CircleHost,
  { person, ...change }: PersonChange,
): Promise<Problem[]> {
  if (name === undefined)
    throw invalid(
      "the people of this circle never change: call circleWith with others, or use a named circle",
    );
  // The node syncs before it looks for the person, so it may know more people than this team.
  const word = typeof person === "string" ? person : idOfPerson(person, parts.members);
  // An admin who removes themselves must not overtake their own last writes.
  await parts.writer.flush();
  const { warnings } = await parts.store.operations.setCirclePerson({ name, person: word, ...change });
  await parts.catchUp();
  return warnings;
}

async function clear(
  { address }: CircleStanding,
  { parts }: CircleHost,
  signal: AbortSignal | undefined,
): Promise<void> {
  const request = { circle: messageOf(address) };
  const cleared = parts.writer
    .flush()
    .then(() => parts.tablesStore.client.clearCircle(request, signal && { signal }));
  await countAsUnsaved(parts, cleared);
  await parts.catchUp();
}

/** Like `team.notify`, this skips the people who have left the team. */
function recipientsOf(
  standing: CircleStanding,
  { list, parts }: CircleHost,
  chosen: string[] | undefined,
): string[] {
  const { error } = list.read();
  if (error !== undefined) throw error;
  standing.assertInside();
  const present = standing.people.filter(({ isPresent }) => isPresent);
  if (chosen === undefined) return present.filter(({ isMe }) => !isMe).map(({ id }) => id);

  const presentIds = present.map(({ id }) => id);
  const outsider = parts.people.members.find(({ id }) => chosen.includes(id) && !presentIds.includes(id));
  if (outsider === undefined) return chosen.filter((id) => presentIds.includes(id));
  throw new LatticeError(
    "permission-denied",
    `${outsider.name} is not in this circle: leave them out, or use team.notify`,
  );
}
