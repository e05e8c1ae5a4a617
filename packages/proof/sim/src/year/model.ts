/** Who holds what, and what they were promised. It follows from the events alone, and never from a node's own records. */
import type { Role } from "@lattice/app";
import type { SimKeeper } from "../life/keeper/sim-keeper.ts";
import type { Person } from "../life/person.ts";
import type { Edge, NewRow } from "./edges/edge.ts";

export interface Human {
  name: string;
  /** A plain app has no accounts, and offers no phrase. */
  readonly uses: "app" | "plain app" | "command";
  /** Those that still work. */
  devices: Device[];
  /** The phrase, once it is written down. */
  paper: string | undefined;
  /** The phrase that a passkey has last given to an app. The person has not seen it. */
  phraseInPasskey?: string | undefined;
  /** Whether their account has shown as saved, and nothing has taken that back. */
  isSaved: boolean;
  /** They open no device, whoever asks. */
  isAway: boolean;
  /** The phrase that they have lost keeps its rank. */
  hasLostPaper?: boolean;
}

export interface Device {
  readonly name: string;
  readonly key: string;
  readonly human: Human;
  readonly host: Person;
  /** Undefined while it is off. */
  edge: Edge | undefined;
  isOffline: boolean;
  /** It is older than the present phrase, and the one before is lost. */
  outranksPaper: boolean;
}

/**
 * A *club* is the model of one team: the members and rows that the team must have, after all events so far. The checks compare
 * the real team on each device with it. It has a name of its own, because `Team` is the real one in an app.
 */
export interface Club {
  readonly id: string;
  readonly name: string;
  keeper: SimKeeper;
  readonly roles: Map<Human, Role>;
  readonly former: Map<Human, Departure>;
  /** The last one in the group's chat. It may no longer work. */
  groupLink: string | undefined;
  rows: Row[];
}

/** How somebody has stopped being a member. */
export interface Departure {
  /** The key of a device that they had then. */
  readonly key: string;
  readonly role: Role;
  readonly wasRemoved: boolean;
}

export interface Row extends NewRow {
  /** Set if its author was only a reader by then, and their device did not know. */
  readonly isByFormerWriter?: boolean;
  readonly id: string;
  readonly device: Device;
  readonly atMs: number;
  hasFile: boolean;
  isConfirmed: boolean;
  /** Its author was a second member, who has ended since. */
  isOrphan?: boolean;
  /** A device that could not get this row first has lowered a role, or removed somebody. */
  isOvertaken?: boolean;
}

/** A row that a thief has written with a stolen device. */
export interface Forgery {
  readonly club: Club;
  readonly row: NewRow & { readonly id: string };
}

const ROLES: readonly (Role | undefined)[] = [undefined, "reader", "writer", "admin", "owner"];

export function rankOf({ roles }: Club, human: Human): number {
  return ROLES.indexOf(roles.get(human));
}

/** Those who are not away, and have at least this role. The highest come first. */
export function membersOf(club: Club, least: Role = "reader"): Human[] {
  return [...club.roles.keys()]
    .filter((human) => !human.isAway && rankOf(club, human) >= ROLES.indexOf(least))
    .sort((a, b) => rankOf(club, b) - rankOf(club, a));
}

/** Nobody expects these rows any longer. */
export function giveUp(club: Club, isLost: (row: Row) => boolean): void {
  club.rows = club.rows.filter((row) => !isLost(row));
}
