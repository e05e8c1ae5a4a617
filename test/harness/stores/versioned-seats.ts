/** Three versions of a booking type. The second lowers a limit and adds a field, and the third lowers the limit again. */
import {
  defineJsonStore,
  defineOrderedStore,
  Refusal,
  type JsonState,
  type JsonStoreType,
} from "../../../packages/store/src/index.ts";

export interface Booking {
  readonly name: string;
  readonly count: number;
  readonly note?: string;
}

export type Seats = JsonStoreType<Booking, Record<string, number>>;

/** Drops unknown fields, as most validators do. */
function opWith(...fields: readonly (keyof Booking)[]) {
  const validate = (value: unknown) => {
    const given = value as Booking | null;
    if (typeof given?.name !== "string") return { issues: [{ message: "no name" }] };
    return {
      value: Object.fromEntries(fields.flatMap((name) => (name in given ? [[name, given[name]]] : []))),
    };
  };
  return { "~standard": { validate } };
}

export function upTo(countMax: number) {
  return (state: JsonState, { name, count }: Booking): void => {
    if (count > countMax) throw new Refusal(`at most ${countMax} seats`);
    state.set(name, count);
  };
}

/** The definitions, for tests that vary them. */
export const firstSeats = {
  type: "test:seats",
  op: opWith("name", "count"),
  apply: upTo(6),
  read: (state: Pick<JsonState, "entries">): Record<string, number> => Object.fromEntries(state.entries()),
};
export const secondSeats = { op: opWith("name", "count", "note"), apply: upTo(4) };

export function versionedSeats(kind: "ordered" | "plain" = "ordered"): [Seats, Seats, Seats] {
  const define = kind === "ordered" ? defineOrderedStore : defineJsonStore;
  const first = define(firstSeats);
  const second = define({ ...secondSeats, previous: first });
  return [first, second, define({ previous: second, apply: upTo(2) })];
}
