/** Random reducers, and the plainest replay of their writes, with which property tests compare an ordered type. */
import { compareBytes, toHex, type Intention, type Signer } from "@lattice/model";
import { Refusal, type JsonState, type JsonWrite } from "@lattice/store";
import fc from "fast-check";
import { ann, ben } from "./ordered-team.ts";

export interface Op {
  readonly key: string;
  readonly n: number;
}
type Writer = Pick<JsonWrite, "id" | "author" | "person" | "role">;
export type Reducer = (state: JsonState<number>, op: Op, write: Writer) => void;

const STEPS = {
  mix: (state, { key, n }) => state.set(key, ((state.get(key) ?? 1) * 31 + n) % 1009),
  copy: (state, { key, n }) => state.set(`k${n % 4}`, state.get(key) ?? -1),
  drop: (state, { key }) => state.delete(key),
  push: (state, { n }, { id }) => state.set(`queue:${id}`, n),
  pop: (state) => state.delete(state.entries("queue:")[0]?.[0] ?? ""),
  count: (state, { key }) => state.set(key, state.entries().length),
  vote: (state, { n }, { person, role }) => state.set(`${role} ${person}`, n),
  sign: (state, { key }, { author }) => state.set(author, state.get(key) ?? 0),
  clear(state) {
    for (const [key] of state.entries("k")) state.delete(key);
  },
  refuse(state, { key, n }) {
    if (((state.get(key) ?? 0) + n) % 3 === 0) throw new Refusal("no");
  },
  crash(state, { key }) {
    if ((state.get(key) ?? 1) % 4 === 0) throw new TypeError("a bug");
  },
} satisfies Record<string, Reducer>;

/** Each operation runs one of the branches. */
export const anyProgram = fc.array(
  fc.array(fc.constantFrom(...(Object.keys(STEPS) as (keyof typeof STEPS)[])), {
    minLength: 1,
    maxLength: 4,
  }),
  { minLength: 1, maxLength: 5 },
);

export function reducerOf(program: readonly (readonly (keyof typeof STEPS)[])[]): Reducer {
  return (state, op, write) => {
    for (const step of program[op.n % program.length]!) STEPS[step](state, op, write);
  };
}

export interface Written {
  readonly signer: Signer;
  readonly intention: Intention;
  readonly op: Op;
  readonly apply: Reducer;
}

/** Applies the writes in the order of their ids, each with its own reducer. */
export function naiveReplay(writes: readonly Written[]) {
  let rows = new Map<string, number>();
  const refused: string[] = [];
  for (const { signer, intention, op, apply } of writes.toSorted((a, b) =>
    compareBytes(a.intention.id, b.intention.id),
  )) {
    const next = new Map(rows);
    const state: JsonState<number> = {
      get: (key) => next.get(key),
      set: (key, value) => void next.set(key, value),
      delete: (key) => void next.delete(key),
      entries: (prefix = "") =>
        [...next].filter(([key]) => key.startsWith(prefix)).sort(([a], [b]) => (a < b ? -1 : 1)),
    };
    const id = toHex(intention.id);
    const [person, role] = signer === ben ? [ben, "writer" as const] : [ann, "admin" as const];
    try {
      apply(state, op, { id, author: toHex(signer.publicKey), person: toHex(person.publicKey), role });
      rows = next;
    } catch {
      refused.push(id);
    }
  }
  return { value: Object.fromEntries(rows), refused };
}
