/** The types of rows, which follow from the fields of a table. */
import type { StandardSchemaV1 } from "@standard-schema/spec";
import type { StoredFile } from "../content/stored-file.ts";
import type { RichText } from "../content/rich-text.ts";
import type { Person } from "../people/people.ts";
import type { Fields, FileField, RichTextField, SetField } from "./fields.ts";

type Input<Schema> = Schema extends StandardSchemaV1 ? StandardSchemaV1.InferInput<Schema> : never;
type Output<Schema> = Schema extends StandardSchemaV1 ? StandardSchemaV1.InferOutput<Schema> : never;

type ValueOf<Field> =
  Field extends SetField<infer Element>
    ? readonly Output<Element>[]
    : Field extends RichTextField
      ? RichText
      : Field extends FileField
        ? StoredFile | undefined
        : Output<Field>;

type InputOf<Field> =
  Field extends SetField<infer Element>
    ? readonly Input<Element>[] | undefined
    : Field extends FileField
      ? StoredFile | undefined
      : Input<Field>;

type NamesOf<Own, Kind> = { [Name in keyof Own]: Own[Name] extends Kind ? Name : never }[keyof Own] & string;
type Writable<Own> = Exclude<keyof Own, NamesOf<Own, RichTextField>>;
type Optional<Own> = {
  [Name in Writable<Own>]: undefined extends InputOf<Own[Name]> ? Name : never;
}[Writable<Own>];
/** The fields that have one value at a time, and so can be in conflict. */
type Single<Own> = NamesOf<Own, StandardSchemaV1 | FileField>;

/** A row at one moment. It never changes: a live query gives a new object. */
export type Row<Own extends Fields = Fields> = {
  readonly [Name in keyof Own]: ValueOf<Own[Name]>;
} & RowExtras<Own>;

export interface RowExtras<Own extends Fields> {
  readonly id: string;
  /** Who inserted the row. Under the rule `author`, the person that its id names. */
  readonly $author: Person;
  /** In milliseconds since 1970, by the clock of the author. */
  readonly $created: number;
  readonly $updated: number;
  /** Who has signed the value of each field, and when. */
  readonly $authors: { readonly [Name in Single<Own>]?: Signature };
  /** The fields that got different values in several places at once. The value that the row shows comes first. */
  readonly $conflicts: { readonly [Name in Single<Own>]?: readonly Version<ValueOf<Own[Name]>>[] };
  /** The other members that have confirmed to have this state of the row on disk, with its files and texts. */
  readonly $heldBy: readonly Person[];
  /** Like `update` of the table, but made for typing: quick changes of the same text become one write. */
  readonly $set: (patch: RowEdit<Own>) => Promise<void>;
  /** Returns why `$set` would refuse the patch, in the words of the schema; undefined if it is valid. */
  readonly $check: (patch: RowEdit<Own>) => string | undefined;
  readonly $delete: () => Promise<void>;
}

export interface Signature {
  readonly by: Person;
  readonly at: number;
}

export interface Version<Value> extends Signature {
  readonly value: Value;
  /** Ends the conflict with this value. */
  readonly keep: () => Promise<void>;
}

/** Fields with a default may be left out, and so may `id`. */
export type NewRow<Own extends Fields> = { readonly id?: string | undefined } & {
  readonly [Name in Exclude<Writable<Own>, Optional<Own>>]: InputOf<Own[Name]>;
} & { readonly [Name in Optional<Own>]?: InputOf<Own[Name]> };

export interface SetPatch<Element> {
  readonly add?: readonly Element[];
  readonly remove?: readonly Element[];
}

/** `undefined` removes a field, or sets it to its default. */
export type RowPatch<Own extends Fields> = {
  readonly [Name in Writable<Own>]?: Own[Name] extends SetField<infer Element>
    ? SetPatch<Input<Element>>
    : InputOf<Own[Name]>;
};

/** A set may also be an array, which adds and removes what differs from the row. */
export type RowEdit<Own extends Fields> = {
  readonly [Name in Writable<Own>]?: RowPatch<Own>[Name] | InputOf<Own[Name]>;
};

type Comparable<Own extends Fields> = {
  [Name in NamesOf<Own, StandardSchemaV1 | SetField>]: ValueOf<Own[Name]>;
} & { id: string; $created: number; $updated: number };

/** A missing field equals `null`. */
type Scalar<Value> =
  | Extract<Value, string | number | boolean | null>
  | (undefined extends Value ? null : never);
type Bound<Value> = Value extends string ? string : Value extends number ? number : never;

export interface Operators<Value> {
  readonly in?: readonly Scalar<Value>[] | undefined;
  readonly not?: Scalar<Value> | undefined;
  readonly gt?: Bound<Value> | undefined;
  readonly gte?: Bound<Value> | undefined;
  readonly lt?: Bound<Value> | undefined;
  readonly lte?: Bound<Value> | undefined;
  /** An element of a set or an array. */
  readonly has?: (Value extends readonly (infer Element)[] ? Scalar<Element> : never) | undefined;
  /** A part of a text, in upper or lower case. */
  readonly contains?: Extract<Bound<Value>, string> | undefined;
  /** The same, with or without accents: "cafe" finds "Café". */
  readonly search?: Extract<Bound<Value>, string> | undefined;
  /** Like `search` for each word, in any order. A text without words selects all rows. */
  readonly words?: Extract<Bound<Value>, string> | undefined;
}

/** All conditions must hold. One that is `undefined` is ignored. */
export type Where<Own extends Fields> = Conditions<Own> & {
  /** At least one of these must match, so an empty list selects nothing. */
  readonly $or?: readonly Conditions<Own>[] | undefined;
};

type Conditions<Own extends Fields> = {
  /** The `id` of a person, which covers all their devices. */
  readonly $author?: string | { readonly in: readonly string[] } | undefined;
} & {
  readonly [Name in keyof Comparable<Own>]?:
    | Scalar<Comparable<Own>[Name]>
    | Operators<Comparable<Own>[Name]>
    | undefined;
};

type OrderName<Own> = NamesOf<Own, StandardSchemaV1> | "id" | "$created" | "$updated";
/** A "-" reverses the order. */
export type Order<Own extends Fields> = OrderName<Own> | `-${OrderName<Own>}`;

export interface Query<Own extends Fields> {
  readonly where?: Where<Own> | undefined;
  /** Default: `$created`. */
  readonly orderBy?: Order<Own> | readonly Order<Own>[] | undefined;
  readonly limit?: number | undefined;
  /** Runs in the app, on the rows that `where` selects, before the limit counts. No index helps it. */
  readonly filter?: ((row: Row<Own>) => boolean) | undefined;
}

export type GroupName<Own extends Fields> = NamesOf<Own, StandardSchemaV1 | SetField> | "$author";

type NumberName<Own> = {
  [Name in keyof Own]: [Extract<Output<Own[Name]>, number>] extends [never]
    ? unknown extends Output<Own[Name]>
      ? Name
      : never
    : Name;
}[keyof Own] &
  string;

export interface TotalsQuery<Own extends Fields, By = undefined> {
  readonly where?: Where<Own> | undefined;
  /** Gives a total for each value of this field, for each element of a set or an array, or for the `id` of each `$author`. */
  readonly by?: By;
  /** The field to add up. */
  readonly sum?: NumberName<Own> | undefined;
}

export interface Total {
  readonly count: number;
  /** 0 without the option `sum`. */
  readonly sum: number;
}

type GroupKey<Value> = Value extends readonly (infer Element)[] ? Scalar<Element> | null : Scalar<Value>;

/** The map has only the groups with rows, in no fixed order. Rows without a value count for `null`. */
export type Totals<Own extends Fields, By> = By extends string
  ? ReadonlyMap<By extends keyof Own ? GroupKey<ValueOf<Own[By]>> : string, Total>
  : Total;

/** A row that fails the schema of this app. */
export interface InvalidRow {
  readonly id: string;
  readonly problem: string;
}
