/** What an app learns about deleted rows, and about the rows that they leave behind. */
import type { Fields } from "../schema/fields.ts";
import type { Row, Signature } from "../schema/row-types.ts";

type Tables = Readonly<Record<string, { readonly fields: Fields }>>;

/** A row in the trash, with who deleted it and when. */
export interface DeletedRow<Own extends Fields = Fields> extends Signature {
  readonly row: Row<Own>;
}

/** A row below a deleted one, whose delete had not seen it as it is now. */
export type Orphan<All extends Tables = Tables> = {
  [Name in keyof All]: {
    readonly table: Name;
    readonly row: Row<All[Name]["fields"]>;
    /** The deleted row. For a comment on a card of a deleted column, that is the column. */
    readonly parent: DeletedParent<All>;
  };
}[keyof All];

type DeletedParent<All extends Tables> = {
  [Name in keyof All]: {
    readonly table: Name;
    readonly id: string;
    /** Undefined if nothing can be restored, as after an erasure. */
    readonly row: Row<All[Name]["fields"]> | undefined;
  };
}[keyof All];
