/** The parts of the messages of `lattice.rows.v1.Rows` that the page uses. */

export interface Table {
  readonly name: string;
  readonly count: number;
  readonly fields: readonly { readonly name: string; readonly kind: string; readonly count: number }[];
}

export interface FileField {
  readonly field: string;
  readonly size: bigint;
  readonly hash: Uint8Array;
  readonly name: string;
  readonly type: string;
}

export interface Row {
  readonly id: string;
  /** A JSON object. */
  readonly fields: string;
  readonly files: readonly FileField[];
  readonly updatedMs: number;
  readonly conflicts: readonly { readonly field: string }[];
}

/** As `Get` has it. */
export interface WholeRow extends Row {
  readonly author: Uint8Array;
  readonly createdMs: number;
  readonly writes: readonly {
    readonly author: Uint8Array;
    readonly timeMs: number;
    readonly fields: readonly string[];
  }[];
}

export interface Version {
  readonly id: Uint8Array;
  readonly author: Uint8Array;
  readonly timeMs: number;
  /** JSON. Empty for a file, and if the field was removed. */
  readonly value: string;
  readonly file?: FileField | undefined;
}

export interface RowConflict {
  readonly table: string;
  readonly id: string;
  readonly field: string;
  readonly versions: readonly Version[];
}
