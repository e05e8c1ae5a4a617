/** Runs in the page, and restores the descriptions of a message's fields that pack-fields.ts has shortened. */

/** `T` is protobuf-ts's name for the type: a number for a scalar, and otherwise a function that returns it. */
type PackedField = readonly [name: string, T: unknown, rest?: object];

export function unpackFields(fields: readonly PackedField[]): object[] {
  let previousNo = 0;
  return fields.map(([name, T, rest]) => {
    const kind = typeof T === "number" ? "scalar" : "message";
    // A map has the types of its keys and values in `rest`, and no `T`.
    const field = { no: previousNo + 1, name, kind, ...(T !== undefined && { T }), ...rest };
    previousNo = field.no;
    return field;
  });
}
