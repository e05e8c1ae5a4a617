/** How hard tests search. `pnpm soak` sets both variables; every other run of a commit tries the same cases. */

export const isSoak = process.env["LATTICE_LONG_TESTS"] !== undefined;

/** Decides all random cases. Pass it to any generator that is not fast-check's. */
export const SEED = Number(process.env["LATTICE_TEST_SEED"] ?? 1);

export function effort<Value>(usual: Value, inSoak: Value): Value {
  return isSoak ? inSoak : usual;
}
