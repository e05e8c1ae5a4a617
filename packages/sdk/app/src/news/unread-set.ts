/**
 * The unread rows of one table, by group. Core; no I/O.
 *
 * A value that an app has got never changes. So the first change of a group after each value copies that group, and a
 * new message costs nothing in the other rooms.
 */
import { coversAny, groupOf, joinClocks, type Clocks } from "@lattice/rows/client";
import { ALL_GROUPS, clockOf, MOVED_UNREAD, type Marks, type NewRow } from "./marks.ts";
import type { UnreadRows } from "./news-types.ts";

/** By the id of each row. */
type Group = Map<string, NewRow>;

export interface MarkableRows extends UnreadRows {
  /** Marks the rows of this value as read: those of one group, or without an argument all. */
  readonly mark: (...group: unknown[]) => void;
}

export class UnreadSet {
  readonly #marks: Marks;
  readonly #groups = new Map<string, Group>();
  readonly #groupById = new Map<string, string>();
  /** The rows that have moved, for which the marks of other groups count too. */
  readonly #moved = new Map<string, NewRow>();
  /** The groups that have changed since the last value, which therefore does not share them. */
  readonly #changedGroups = new Set<string>();

  constructor(marks: Marks) {
    this.#marks = marks;
  }

  get hasChanged(): boolean {
    return this.#changedGroups.size > 0;
  }

  /** The node knows only the marks from the start of its stream, so it also sends rows that are read by now. */
  put(id: string, row: NewRow): void {
    this.remove(id);
    if (this.#marks.isRead(row)) return;
    this.#toChange(row.group).set(id, row);
    this.#groupById.set(id, row.group);
    if (row.moves !== undefined) this.#moved.set(id, row);
  }

  remove(id: string): void {
    const group = this.#groupById.get(id);
    if (group === undefined) return;
    this.#toChange(group).delete(id);
    this.#groupById.delete(id);
    this.#moved.delete(id);
  }

  /** Call this when the mark of a group has grown. */
  removeRead(marked: string): void {
    for (const group of marked === ALL_GROUPS ? [...this.#groups.keys()] : [marked])
      for (const [id, row] of this.#groups.get(group) ?? []) if (this.#marks.isRead(row)) this.remove(id);
    for (const [id, row] of this.#moved) if (this.#marks.isRead(row)) this.remove(id);
  }

  value(onMark: (group: string, clocks: Clocks) => void): MarkableRows {
    for (const group of this.#changedGroups)
      if (this.#groups.get(group)!.size === 0) this.#groups.delete(group);
    this.#changedGroups.clear();

    const groups = new Map(this.#groups);
    return Object.freeze<MarkableRows>({
      total: this.#groupById.size,
      count: (group) => groups.get(groupOf(group))?.size ?? 0,
      has: ({ id }) => [...groups.values()].some((rows) => rows.has(id)),
      mark: (...given) => {
        const group = given.length === 0 ? ALL_GROUPS : groupOf(given[0]);
        let latest: Clocks = new Map();
        for (const rows of group === ALL_GROUPS ? groups.values() : [groups.get(group)])
          for (const row of rows?.values() ?? []) latest = joinClocks(latest, clocksToMark(row, group));
        // This comes first, so that no tab or device has the new mark without it.
        if (group !== ALL_GROUPS && latest.size > 0) onMark(MOVED_UNREAD, this.#passedBy(group, latest));
        onMark(group, latest);
      },
    });
  }

  /**
   * The moved rows of other groups that could count as read after a new mark: at once, or when a checkpoint has replaced
   * their earlier stays.
   */
  #passedBy(marked: string, mark: Clocks): Clocks {
    const passed = new Map<string, bigint>();
    for (const row of this.#moved.values()) {
      if (row.group === marked) continue;
      const { key, stays } = row.moves!;
      const isCovered = stays.some(({ group, arrival }) => group === marked && coversAny(mark, arrival));
      if (isCovered || coversAny(mark, row.births) || this.#marks.isCoveredElsewhere(row))
        passed.set(key, clockOf(stays[0]));
    }
    return passed;
  }

  #toChange(group: string): Group {
    if (!this.#changedGroups.has(group)) this.#groups.set(group, new Map(this.#groups.get(group)));
    this.#changedGroups.add(group);
    return this.#groups.get(group)!;
  }
}

/** The mark of all groups needs no move, because it holds wherever a row is. */
function clocksToMark({ births, moves }: NewRow, marked: string): Clocks {
  return moves === undefined || marked === ALL_GROUPS ? births : joinClocks(births, moves.stays[0].arrival);
}
