import type { StoreType } from "../store-type.ts";
import type { Effect } from "../effect.ts";
import type { AuthorRole, StateReader } from "../state.ts";
import type { JsonClient } from "./json-service.ts";
import type { JsonState, JsonStateReader } from "./json-state.ts";
import type { Validator } from "./validate.ts";

/** Members without a comment mean the same as in `StoreDefinition`. */
export interface JsonStoreDefinition<Input, Op, Value, Row = any> {
  /** `namespace:name`, such as `example:score`. */
  readonly type: string;
  /** A Standard Schema for an object. Every node runs it before `apply`, so all must get the same verdict. */
  readonly op: Validator<Input, Op>;
  /** Must be deterministic, and give the same state for every order of concurrent operations. Throw `Refusal` to reject one. */
  readonly apply: (state: JsonState<Row>, op: Op, write: JsonWrite) => void;
  /** Returns the JSON that readers see. */
  readonly read: (state: JsonStateReader<Row>) => Value;
  /** Returns operations that give an empty store this state, for copies. */
  readonly recreate?: (state: JsonStateReader<Row>) => Iterable<NoInfer<Input>>;
  /** The window of the stores that apps create: milliseconds, or a text such as `30d`. It needs `recreate`. */
  readonly window?: string | number;
  /** Default: 1. */
  readonly schema?: number;
  readonly layout?: number;
  readonly tracksSeen?: boolean;
  readonly applyCut?: (state: JsonState<Row>, op: Op, write: Omit<JsonWrite, "role">) => void;
  readonly convertRow?: (state: JsonState<Row>, entry: [key: string, value: any], layout: number) => void;
  readonly describe?: (op: Op) => readonly Effect[];
}

/** The write that carries an operation. */
export interface JsonWrite {
  /** 80 hex digits. Ids sort by time, and each comes after all that its author had seen. */
  readonly id: string;
  /** The key of the device, in hex. */
  readonly author: string;
  readonly role: AuthorRole;
  /** Whether the author had seen the write with this id. It needs `tracksSeen`. */
  readonly hasSeen: (id: string) => boolean;
}

export interface JsonStoreType<Input = any, Value = unknown> extends StoreType<JsonClient> {
  readonly json: {
    /** Returns the request for `submit`. Throws `invalid-argument` if the operation fails its schema. */
    readonly encode: (op: Input) => { op: string };
    /** Returns the value of a store without writes. */
    readonly empty: () => Value;
    /** Returns a text that is the same for a store and a true copy: the value without the ids of writes. */
    readonly contentOf: (read: StateReader) => string;
    readonly window: string | number | undefined;
  };
}

export function isJsonStoreType(type: StoreType): type is JsonStoreType {
  return "json" in type;
}
