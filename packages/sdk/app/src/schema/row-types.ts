/**
 * The types of rows, patches and queries. They follow from the fields of a table, so an app's editor checks each call
 * against its schema. This file has no code that runs.
 *
 * `Own` is always the object of fields that the app has passed to `table()`. A schema has an input type, which the app
 * writes, and an output type, which it reads. They differ if the field has a default, for example.
 */
import type { StandardSchemaV1 } from "@standard-schema/spec";
import type { StoredFile } from "../content/stored-file.ts";
import type { RichText } from "../content/rich-text.ts";
import type { Person } from "../people/people.ts";
import type { Fields, FileField, RichTextField, SetField } from "./fields.ts";

type Input<Schema> = Schema extends StandardSchemaV1 ? StandardSchemaV1.InferInput<Schema> : never;
type Output<Schema> = Schema extends StandardSchemaV1 ? StandardSchemaV1.InferOutput<Schema> : never;

/** The type that a field has in a row. */
type ValueOf<Field> =
  Field extends SetField<infer Element>
    ? readonly Output<Element>[]
    : Field extends RichTextField
      ? RichText
      : Field extends FileField
        ? StoredFile | undefined
        : Output<Field>;

/**
 * The type that the app passes for a field. A set and a file include `undefined`, so that a new row may leave them out.
 */
type InputOf<Field> =
  Field extends SetField<infer Element>
    ? readonly Input<Element>[] | undefined
    : Field extends FileField
      ? StoredFile | undefined
      : Input<Field>;

/** The names of the fields of one kind. */
type NamesOf<Own, Kind> = { [Name in keyof Own]: Own[Name] extends Kind ? Name : never }[keyof Own] & string;

/** Marks a field of a circle that the node cannot compare. It exists only in the types. */
export interface Sealed {
  readonly "~sealed": true;
}

/** The names of the fields of one kind that the node can compare. */
type QueriedNames<Own, Kind> = Exclude<NamesOf<Own, Kind>, NamesOf<Own, Sealed>>;

/** The names of the fields that a write can set. A rich text is edited through its document. */
type Writable<Own> = Exclude<keyof Own, NamesOf<Own, RichTextField>>;

/** The names of the fields that a new row may leave out. */
type Optional<Own> = {
  [Name in Writable<Own>]: undefined extends InputOf<Own[Name]> ? Name : never;
}[Writable<Own>];

/**
 * The names of the fields that have one value at a time, and so can be in conflict. Sets and rich texts merge instead.
 * A `ref()` and an `order()` are Standard Schemas too.
 */
type Single<Own> = NamesOf<Own, StandardSchemaV1 | FileField>;

/**
 * A row at one moment, with its fields and its {@link RowExtras}. It is frozen: after a change, a live query gives a
 * new object.
 */
export type Row<Own extends Fields = Fields> = {
  readonly [Name in keyof Own]: ValueOf<Own[Name]>;
} & RowExtras<Own>;

/**
 * What every row has besides its fields. `{ ...row }` and `JSON.stringify` leave out the properties that start with
 * `$`.
 */
export interface RowExtras<Own extends Fields> {
  /** Names the row within its table. It never changes. */
  readonly id: string;
  /** The person who inserted the row. Under the write rule `author`, this is the person that the row's id names. */
  readonly $author: Person;
  /** When the row was inserted, in milliseconds since 1970, by the clock of its author. */
  readonly $created: number;
  /** When the row was last written, in milliseconds since 1970, by the clock of that writer. */
  readonly $updated: number;
  /** Who has signed the value of each field, and when. */
  readonly $authors: { readonly [Name in Single<Own>]?: Signature };
  /** The fields that got different values in several places at once. The value that the row shows comes first. */
  readonly $conflicts: { readonly [Name in Single<Own>]?: readonly Version<ValueOf<Own[Name]>>[] };
  /**
   * The other devices and the keepers that have confirmed this state of the row, with its files and texts. If it is
   * empty, the row may exist only here.
   */
  readonly $heldBy: readonly Person[];
  /** Like `update` of the table, but made for typing: quick changes of the same text become one write. */
  readonly $set: (patch: RowEdit<Own>) => Promise<void>;
  /**
   * Like `$set`, for each keystroke in an input. If the patch is invalid, this returns why, and the fields get their
   * values from before the edit again. So erasing a required title does not leave its first letter.
   */
  readonly $type: (patch: RowEdit<Own>) => string | undefined;
  /** Ends the edit of `$type`, and writes its last keystrokes now. Call it when the input loses the focus. */
  readonly $endTyping: () => void;
  /**
   * Returns why `$set` would refuse the patch, in the words of the schema, or undefined if the patch is valid. It
   * writes nothing.
   */
  readonly $check: (patch: RowEdit<Own>) => string | undefined;
  /** Moves the row to the trash, like `delete` of the table. */
  readonly $delete: () => Promise<void>;
}

/** Who has written a value, and when. */
export interface Signature {
  /** The person whose device has signed the write. */
  readonly by: Person;
  /** The time of the write, in milliseconds since 1970, by the clock of that device. */
  readonly at: number;
}

/** One of the concurrent values of a field, from `row.$conflicts`. */
export interface Version<Value> extends Signature {
  /** The value that this write has given to the field. */
  readonly value: Value;
  /** Ends the conflict with this value. */
  readonly keep: () => Promise<void>;
}

/**
 * The argument of `insert` and `upsert`. It may leave out optional fields, fields with a default, and for `insert` the
 * `id`.
 */
export type NewRow<Own extends Fields> = { readonly id?: string | undefined } & {
  readonly [Name in Exclude<Writable<Own>, Optional<Own>>]: InputOf<Own[Name]>;
} & { readonly [Name in Optional<Own>]?: InputOf<Own[Name]> };

/** Changes some elements of a set, and leaves the others alone. */
export interface SetPatch<Element> {
  /** The elements to add. */
  readonly add?: readonly Element[];
  /** The elements to remove. One that another member adds at the same time stays. */
  readonly remove?: readonly Element[];
}

/**
 * The fields that `update` changes. `undefined` removes a field, or sets it to its default. A set takes
 * `{ add, remove }`.
 */
export type RowPatch<Own extends Fields> = {
  readonly [Name in Writable<Own>]?: Own[Name] extends SetField<infer Element>
    ? SetPatch<Input<Element>>
    : InputOf<Own[Name]>;
};

/**
 * The argument of `$set`. It is like a {@link RowPatch}, but a set may also be an array, which adds and removes what
 * differs from the row.
 */
export type RowEdit<Own extends Fields> = {
  readonly [Name in Writable<Own>]?: RowPatch<Own>[Name] | InputOf<Own[Name]>;
};

/** The fields that a condition can name, with their types. Queries cannot see files or rich texts. */
type Comparable<Own extends Fields> = {
  [Name in QueriedNames<Own, StandardSchemaV1 | SetField>]: ValueOf<Own[Name]>;
} & { id: string; $created: number; $updated: number };

/** The values that a condition can compare a field with. A missing field equals `null`. */
type Scalar<Value> =
  | Extract<Value, string | number | boolean | null>
  | (undefined extends Value ? null : never);

/** The limit of a range. It may be any text or number, even if the field allows only some. */
type Bound<Value> = Value extends string ? string : Value extends number ? number : never;

/**
 * The conditions on one field. All that are given must hold. Texts compare by UTF-16 code units, so `Z` comes before
 * `a`. Fields that the schema declares as times compare by their instants.
 */
export interface Operators<Value> {
  /** The field equals one of these values. */
  readonly in?: readonly Scalar<Value>[] | undefined;
  /** The field differs from this value. */
  readonly not?: Scalar<Value> | undefined;
  /** The field is greater than this value. */
  readonly gt?: Bound<Value> | undefined;
  /** The field is greater than this value, or equal to it. */
  readonly gte?: Bound<Value> | undefined;
  /** The field is less than this value. */
  readonly lt?: Bound<Value> | undefined;
  /** The field is less than this value, or equal to it. */
  readonly lte?: Bound<Value> | undefined;
  /** The field is a set or an array that has this element. */
  readonly has?: (Value extends readonly (infer Element)[] ? Scalar<Element> : never) | undefined;
  /** The field has this text as a part, in upper or lower case. */
  readonly contains?: Extract<Bound<Value>, string> | undefined;
  /** Like `contains`, and ignores accents and typography: "cafe" finds "Café", and "it's" finds "It’s". */
  readonly search?: Extract<Bound<Value>, string> | undefined;
  /** Like `search` for each word, in any order. A text without words selects all rows. */
  readonly words?: Extract<Bound<Value>, string> | undefined;
}

/**
 * Selects rows. Each field takes a value that it must equal, or {@link Operators}. All conditions must hold, and one
 * that is `undefined` is ignored. An undefined `id`, ref or `in` throws, because it would select all rows.
 */
export type Where<Own extends Fields> = Conditions<Own> & {
  /** At least one of these must match, so an empty list selects nothing. */
  readonly $or?: readonly Conditions<Own>[] | undefined;
};

/** A {@link Where} without `$or`, which cannot be nested. */
type Conditions<Own extends Fields> = {
  /** The row is from the person with this `id`, or from one of several people. That covers all their devices. */
  readonly $author?: string | { readonly in: readonly string[] } | undefined;
} & {
  readonly [Name in keyof Comparable<Own>]?:
    | Scalar<Comparable<Own>[Name]>
    | Operators<Comparable<Own>[Name]>
    | undefined;
};

type OrderName<Own> = QueriedNames<Own, StandardSchemaV1> | "id" | "$created" | "$updated";

/**
 * The name of a field to sort by. A "-" before it reverses the order, as in `"-$updated"`. With a language, as in
 * `"title@en"`, texts sort alphabetically, and the numbers in them by value.
 */
export type Order<Own extends Fields> = `${"" | "-"}${OrderName<Own>}${"" | `@${string}`}`;

/** The argument of `query` and `list`: which rows, in which order, and how many. */
export interface Query<Own extends Fields> {
  /** The conditions that a row must meet. Default: all rows. */
  readonly where?: Where<Own> | undefined;
  /** The field to sort by, or several of which the first counts most. Default: `$created`. */
  readonly orderBy?: Order<Own> | readonly Order<Own>[] | undefined;
  /** The greatest number of rows in the result. Default: no limit. */
  readonly limit?: number | undefined;
  /**
   * Selects rows by any test. It runs in the app, on the rows that `where` selects, before the limit counts. No index
   * helps it.
   */
  readonly filter?: ((row: Row<Own>) => boolean) | undefined;
}

/** The names by which `totals` can group rows. */
export type GroupName<Own extends Fields> = QueriedNames<Own, StandardSchemaV1 | SetField> | "$author";

/**
 * The names of the fields that can hold a number: their type includes `number`, or is unknown. The brackets are the
 * usual test for `never`.
 */
type NumberName<Own> = {
  [Name in keyof Own]: [Extract<Output<Own[Name]>, number>] extends [never]
    ? unknown extends Output<Own[Name]>
      ? Name
      : never
    : Name;
}[keyof Own] &
  string;

/** The argument of `totals`: which rows to count, how to group them, and what to add up. */
export interface TotalsQuery<Own extends Fields, By = undefined> {
  /** The conditions that a row must meet to count. Default: all rows. */
  readonly where?: Where<Own> | undefined;
  /**
   * Gives a total for each value of this field, for each element of a set or an array, or for the `id` of each
   * `$author`.
   */
  readonly by?: By;
  /** The field to add up. */
  readonly sum?: Exclude<NumberName<Own>, NamesOf<Own, Sealed>> | undefined;
}

/** The count and the sum of some rows, from `totals`. */
export interface Total {
  /** The number of rows. */
  readonly count: number;
  /** The sum of the field that the option `sum` names, or 0 without that option. */
  readonly sum: number;
}

/** The names by which `unread` can group rows. */
export type PlainName<Own extends Fields> = QueriedNames<Own, StandardSchemaV1>;

/** The values by which `unread` names its groups. A row without a value counts for `null`. */
export type UnreadGroup<Own extends Fields, By> = By extends keyof Own
  ? unknown extends ValueOf<Own[By]>
    ? unknown
    : Scalar<ValueOf<Own[By]>> | undefined
  : never;

/** The key of a group. A row counts for each element of a set or an array, and for `null` if it has none. */
type GroupKey<Value> = Value extends readonly (infer Element)[] ? Scalar<Element> | null : Scalar<Value>;

/**
 * The value of `totals`: one {@link Total}, or with the option `by` a map with one for each group. The map has only the
 * groups with rows, in no fixed order. Rows without a value count for `null`.
 */
export type Totals<Own extends Fields, By> = By extends string
  ? ReadonlyMap<By extends keyof Own ? GroupKey<ValueOf<Own[By]>> : string, Total>
  : Total;

/**
 * A row that queries leave out, because it fails the schema of this app. Usually a newer version of the app has written
 * it.
 */
export interface InvalidRow {
  /** The id of the row. `update` and `delete` still take it. */
  readonly id: string;
  /** The first field that fails, and why, in the words of the schema. */
  readonly problem: string;
}
