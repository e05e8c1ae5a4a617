/** Finds what an export needs of the caller's circles in one team: their names, their tables, and whether all rows open. */
import type { StoreHandle } from "@lattice/handle";
import { parseStoredCircleTable, storedCircleTable } from "@lattice/rows/circles";
import type { RowsClient } from "@lattice/rows/client";
import { circleIdOf } from "@lattice/store/internal/circles";
import { addressOf, messageOf } from "../circles/address.ts";

export interface OwnCircle {
  /** The name of a named circle, or those of the other people of a list. */
  readonly label: string;
  /** The names of its present people. */
  readonly people: readonly string[];
  /** As in a circle's `access`. */
  readonly access: string;
  /** Empty for a circle that the caller has left. */
  readonly tables: readonly { readonly name: string; readonly stored: string }[];
}

interface TeamStores {
  readonly root: StoreHandle<RowsClient>;
  readonly tablesStore: StoreHandle<RowsClient>;
}

/** Lists the circles that the caller is in or has been in, unless they have no rows. */
export async function ownCircles(
  { root, tablesStore }: TeamStores,
  { signal }: { readonly signal: AbortSignal | undefined },
): Promise<OwnCircle[]> {
  const callOptions = signal && { signal };
  const tablesWith = async (prefix: string): Promise<OwnCircle["tables"]> =>
    (await tablesStore.client.tables({ prefix }, callOptions)).tables.flatMap(({ name: stored }) => {
      const table = parseStoredCircleTable(stored);
      return table === undefined ? [] : { name: table.name, stored };
    });
  // Most teams have no circles, and need no sync for them.
  if ((await tablesWith("$")).length === 0) return [];
  // The people and keys of circles are in the root. If nobody is reachable, the local copy must do.
  await root.synced({ wait: false, signal }).catch(() => undefined);

  const members = await root.members({ signal });
  const me = members.find(({ isMe }) => isMe)?.person.id;
  const nameById = new Map(members.map(({ person }) => [person.id, person.name]));
  const namesOf = (people: readonly { person: string }[]): string[] =>
    people.map(({ person }) => nameById.get(person) || person.slice(0, 8)).sort();

  const found: OwnCircle[] = [];
  for (const circle of (await root.operations.listCircles({ signal })).circles) {
    const { name, people, isInside } = circle;
    if (!people.some(({ person }) => person === me)) continue;
    const address = addressOf(circle);
    // A list of the tables of all circles has a limit, so each circle gets its own.
    const tables = await tablesWith(storedCircleTable({ circleId: circleIdOf(address), name: "" }));
    if (tables.length === 0) continue;

    const request = { circle: messageOf(address) };
    const access = isInside && (await firstOf(tablesStore.client.followAccess(request, callOptions), signal));
    found.push({
      label: name || namesOf(people.filter(({ person }) => person !== me)).join(", "),
      people: namesOf(people.filter(({ isPresent }) => isPresent)),
      access: access ? access.state : "outside",
      tables: isInside ? tables : [],
    });
  }
  return found;
}

/** A stream ends without a value if the signal aborts. */
export async function firstOf<Item>(
  items: AsyncIterable<Item>,
  signal: AbortSignal | undefined,
): Promise<Item> {
  let first: Item | undefined;
  for await (first of items) break;
  signal?.throwIfAborted();
  return first!;
}
