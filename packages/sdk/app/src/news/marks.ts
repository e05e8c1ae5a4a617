/**
 * Says how far a person has read. Core; no I/O.
 *
 * A *birth* is the write that has inserted a row. A *mark* has the clock of the latest birth that was read, for each
 * device that writes. Each *group*, such as a room, has a mark, and one more counts for all groups. Marks only grow, so
 * they merge in any order.
 *
 * A row that has moved between groups has several *stays*: a group, and the write that has put the row there. It is read
 * if the mark of any stay covers that write. But a mark also grows after an unread row has left its group. So the mark
 * `MOVED_UNREAD` notes such rows, and their earlier stays then do not count.
 */
import { concatBytes } from "@lattice/model";
import {
  coversAll,
  coversAny,
  decodeClocks,
  encodeClocks,
  fromClockText,
  joinClocks,
  toClockText,
  type Clocks,
} from "@lattice/rows/client";

/** Every other group is the `groupOf` a value. */
export const ALL_GROUPS = "";
/** No group has this name. Its mark has the `key` of a row in place of a device, and the clock of the move that was unread. */
export const MOVED_UNREAD = '{"moved":true}';

/** A row that may be unread. */
export interface NewRow {
  readonly group: string;
  readonly births: Clocks;
  /** Undefined if it has never changed its group. */
  readonly moves: Moves | undefined;
}

export interface Moves {
  /** A hash of the row's id, with the length of a device in a mark. */
  readonly key: string;
  /** The present one comes first. */
  readonly stays: readonly [Stay, ...Stay[]];
  /** There are earlier stays, which a checkpoint has replaced. */
  readonly hasLostStays: boolean;
}

export interface Stay {
  readonly group: string;
  readonly arrival: Clocks;
}

/** A clock has the time in milliseconds above this many bits. */
const COUNTER_BITS = 16n;
const NO_CLOCKS: Clocks = new Map();
const ELEMENT = /^[\w+/-]{22}$/;

export class Marks {
  readonly byGroup = new Map<string, Clocks>();
  /** Release 0.6 has marked only births, even of rows that had moved. This is the time until which it has marked each group. */
  readonly birthsOnlyMsByGroup = new Map<string, number>();

  of(group: string): Clocks {
    return this.byGroup.get(group) ?? NO_CLOCKS;
  }

  /** Returns whether the mark has grown. */
  raise(group: string, clocks: Clocks): boolean {
    if (coversAll(this.of(group), clocks)) return false;
    this.byGroup.set(group, joinClocks(this.of(group), clocks));
    return true;
  }

  /** Drops the marks that have not grown beyond these. */
  forget(marks: ReadonlyMap<string, Clocks>): void {
    for (const [group, clocks] of marks) if (coversAll(clocks, this.of(group))) this.byGroup.delete(group);
  }

  isRead({ group, births, moves }: NewRow): boolean {
    if (coversAny(this.of(ALL_GROUPS), births)) return true;
    if (moves === undefined) return coversAny(this.of(group), births);

    const unreadAt = this.of(MOVED_UNREAD).get(moves.key) ?? -1n;
    const [present, ...earlier] = moves.stays;
    const counting = [present, ...earlier.filter((stay) => clockOf(stay) >= unreadAt)];
    if (counting.some((stay) => this.#covers(stay, births))) return true;
    // A lost stay may have been in any other group. Reading a row there has also marked its birth.
    const countsLostStays = moves.hasLostStays && moves.stays.every((stay) => clockOf(stay) > unreadAt);
    return countsLostStays && this.isCoveredElsewhere({ group, births });
  }

  /** Whether the mark of another group covers a birth of the row. */
  isCoveredElsewhere({ group, births }: Pick<NewRow, "group" | "births">): boolean {
    return this.byGroup.entries().some(([name, mark]) => name !== group && coversAny(mark, births));
  }

  #covers(stay: Stay, births: Clocks): boolean {
    const mark = this.of(stay.group);
    const birthsOnlyMs = this.birthsOnlyMsByGroup.get(stay.group) ?? 0;
    const wasThereThen = Number(clockOf(stay) >> COUNTER_BITS) <= birthsOnlyMs;
    return coversAny(mark, stay.arrival) || (wasThereThen && coversAny(mark, births));
  }
}

/** A stay that begins with concurrent births has several clocks, and this is the latest. */
export function clockOf({ arrival }: Stay): bigint {
  return arrival.values().reduce((latest, clock) => (clock > latest ? clock : latest), 0n);
}

/** A mark is stored as a set, with one element for each device: `encodeClocks` of its clock, as text. */
export function elementsOf(clocks: Clocks): string[] {
  return Array.from(clocks, (entry) => toClockText(encodeClocks(new Map([entry]))));
}

/** The greatest clock of each device counts. Anything else is ignored, because a later release may have added it. */
export function clocksIn(elements: unknown): Clocks {
  const texts = (Array.isArray(elements) ? elements : []).map(String).filter((text) => ELEMENT.test(text));
  return decodeClocks(concatBytes(...texts.map((text) => fromClockText(text)!)));
}
