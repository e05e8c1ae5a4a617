/**
 * The public types of `table.trash()` and `team.orphans`.
 *
 * A deleted row goes to the trash, from where it can be restored. If other rows refer to it with a ref that
 * cascades, the delete also hides those that its author had seen. A row that someone adds or changes below it
 * at the same time stays visible, as an *orphan*.
 */
import type { Fields } from "../schema/fields.ts";
import type { Row, Signature } from "../schema/row-types.ts";

type Tables = Readonly<Record<string, { readonly fields: Fields }>>;

/** A row in the trash, with who deleted it and when. */
export interface DeletedRow<Own extends Fields = Fields> extends Signature {
  readonly row: Row<Own>;
}

/**
 * A row that no query from the top reaches. It is below a deleted row, whose deleting device had not seen it added or
 * changed, or it is in a cycle of parents. The type is a union with one member for each table, so that a test of
 * `table` narrows the type of `row`.
 */
export type Orphan<All extends Tables = Tables> = {
  [Name in keyof All]: {
    readonly table: Name;
    readonly row: Row<All[Name]["fields"]>;
    /**
     * The deleted row. For a comment on a card of a deleted column, that is the column. In a cycle, it is the row's own
     * parent, and has no `row` to restore.
     */
    readonly parent: DeletedParent<All>;
    /** Whether the row is its own ancestor, as after two members have moved two folders into each other. */
    readonly isInCycle: boolean;
  };
}[keyof All];

/** A union with one member for each table, so that a test of `table` narrows the type of `row`. */
type DeletedParent<All extends Tables> = {
  [Name in keyof All]: {
    readonly table: Name;
    readonly id: string;
    /** Undefined if nothing can be restored, as after an erasure, or if the row fails the schema. */
    readonly row: Row<All[Name]["fields"]> | undefined;
  };
}[keyof All];
