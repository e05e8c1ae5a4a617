/** The public types of circles: parts of a team with rows that only their people can read. */
import type { Problem } from "@lattice/handle";
import type { Live } from "@lattice/store/live";
import type { Activity, ActivityQuery } from "../activity/load-activity.ts";
import type { Orphan } from "../deleting/deleted-types.ts";
import type { NoticeText } from "../notices/notice-types.ts";
import type { Person } from "../people/people.ts";
import type { Fields, TableDefinition } from "../schema/fields.ts";
import type { Row, Sealed } from "../schema/row-types.ts";
import type { Table } from "../tables/table.ts";

type Tables = Readonly<Record<string, TableDefinition>>;

/** The fields of a circle's table, of which queries can compare only refs and orders. */
type InCircle<Own extends Fields> = string extends keyof Own
  ? Own
  : {
      readonly [Name in keyof Own]: Own[Name] extends { readonly "~lattice": "ref" | "order" }
        ? Own[Name]
        : Own[Name] & Sealed;
    };

/** The type of a circle's row, for the props of a component: `CircleRowOf<typeof app, "notes">`. */
export type CircleRowOf<
  App extends { readonly schema: { readonly circleTables: Tables } },
  Name extends keyof App["schema"]["circleTables"],
> = Row<InCircle<App["schema"]["circleTables"][Name]["fields"]>>;

/** The type of an app's circles, for the props of a component: `CircleOf<typeof app>`. */
export type CircleOf<App extends { readonly schema: { readonly circleTables: Tables } }> = Circle<
  App["schema"]["circleTables"]
>;

interface SignalOptions {
  /** Cancels the call. */
  readonly signal?: AbortSignal | undefined;
}

/** The calls of a {@link Team} about circles. They need the option `circleTables`, and an encrypted team. */
export interface TeamCircles<Own extends Tables = Tables> {
  /**
   * Returns the circle of this person and some others, as for direct messages. Its people never change. A string is the
   * id or the name of a person. The same people, in any order, give the same object.
   */
  readonly circleWith: (people: readonly (Person | string)[]) => Circle<Own>;
  /** Returns the circle with this name, whose people the admins choose. All members see the name and the people. */
  readonly circle: (name: string) => Circle<Own>;
  /** All named circles that have had a person, and this person's circles from `circleWith` that have had a write. */
  readonly circles: Live<readonly Circle<Own>[]>;
  /**
   * Opens the circles whose `access` waits for this person's phrase, which may be a former one. With a passkey, pass the
   * result of `app.account.phraseFromPasskey()`. Resolves with warnings.
   */
  readonly unlockCircles: (options: SignalOptions & { readonly phrase: string }) => Promise<Problem[]>;
}

/**
 * A part of a team with rows that only its people can read. The team still sees who writes there, when, and how much.
 * The functions need no `this`. Plain `Circle` accepts a circle of any app, and {@link CircleOf} has typed tables.
 */
// oxlint-disable-next-line typescript/no-explicit-any -- A table both takes and returns rows, so no other type fits all.
export interface Circle<Own extends Tables = any> {
  /** Names the circle within its team, as for the `key` of a component. It is the same for all members. */
  readonly id: string;
  /** Undefined for a circle from `circleWith`. */
  readonly name: string | undefined;
  /**
   * One {@link Table} for each of the app's `circleTables`. Queries can compare only ids, authors, `$created`,
   * `$updated`, refs and orders. Other fields are *sealed*, and need `filter`. The tables are empty for an outsider.
   */
  readonly tables: { readonly [Name in keyof Own]: Table<InCircle<Own[Name]["fields"]>> };
  /** The people of the circle, including former ones. */
  readonly people: Live<readonly CirclePerson[]>;
  /** Whether this device can read all rows, and otherwise why not. */
  readonly access: Live<CircleAccess>;
  /** For admins: adds a person to a named circle. That person then reads its past too. Resolves with warnings. */
  readonly add: (person: Person | string, options?: SignalOptions) => Promise<Problem[]>;
  /**
   * For admins: removes a person from a named circle. That person cannot read what is written afterwards.
   * Rejects with `circle-stranded` if nobody who is left can open some rows. With `force`, that is a warning.
   */
  readonly remove: (
    person: Person | string,
    options?: SignalOptions & { readonly force?: boolean | undefined },
  ) => Promise<Problem[]>;
  /** For admins, also outside a named circle: deletes all its rows. `team.undo` does not take that back. */
  readonly clear: (options?: SignalOptions) => Promise<void>;
  /**
   * Like `team.notify`, to the other present people of the circle, or to those of them in `to`. Rejects if this person or
   * a recipient is outside the circle.
   */
  readonly notify: (
    text: NoticeText,
    options?: { readonly to?: readonly (Person | string)[] | undefined },
  ) => Promise<void>;
  /** Like `team.activity`, for the tables of this circle. */
  readonly activity: <Name extends keyof Own & string>(
    query?: ActivityQuery<Name>,
  ) => Live<Activity<Pick<Own, Name>>>;
  /** Like `team.orphans`, for the tables of this circle. */
  readonly orphans: Live<readonly Orphan<Own>[]>;
}

/** One of {@link Circle.people}. */
export interface CirclePerson extends Person {
  /** False for a person who is no longer in the circle, or no longer in the team. */
  readonly isPresent: boolean;
}

/** The value of {@link Circle.access}. */
export interface CircleAccess {
  /**
   * `open`: this device shows all rows. `outside`: its person is not in the circle, or it was removed from the team. `waiting`: it lacks the key of some
   * rows, and can still write. `lost`: nobody in the team has that key.
   */
  readonly state: "open" | "outside" | "waiting" | "lost";
  /** While `waiting`, the devices and phrases that have a missing key, or have written with one. */
  readonly waitsFor: readonly KeyHolder[];
  /** One English sentence for the user, which says what to do. It is empty while the circle is `open`. */
  readonly text: string;
}

/** A device or a recovery phrase that has a key of a circle. */
export interface KeyHolder {
  /** The holder's person. For a device, `person.device` has its name. */
  readonly person: Person;
  /** A phrase passes keys on only when its person gives it to `team.unlockCircles`. */
  readonly isPhrase: boolean;
  /** If this is false, an admin must first add the person to the circle again. */
  readonly isInside: boolean;
}
