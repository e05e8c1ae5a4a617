/** The parts of a JSON type's definition that say how operations change its state. */
import type { AuthorRole } from "../state.ts";
import type { JsonState } from "./json-state.ts";
import type { Validator } from "./validate.ts";

/** Members without a comment mean the same as in `StoreDefinition`. */
export interface EngineOptions<Input = any, Op = any, Row = any> {
  /** `namespace:name`, such as `example:score`. */
  readonly type: string;
  /** A Standard Schema for an object. Every node runs it before `apply`, so all must get the same verdict. */
  readonly op: Validator<Input, Op>;
  /**
   * Must be deterministic. Unless the type is ordered, it must also give the same state for every order of concurrent
   * operations. Throw `Refusal` to reject one.
   */
  readonly apply: (state: JsonState<Row>, op: Op, write: JsonWrite) => void;
  readonly tracksSeen?: boolean;
  /** Lets `apply` read `write.person`. An ordered type always may. */
  readonly tracksPeople?: boolean;
  readonly applyCut?: (state: JsonState<Row>, op: Op, write: Omit<JsonWrite, "role" | "person">) => void;
  /** The number of this version. Default: 1, or one more than that of `previous`. */
  readonly schema?: number;
  /** The options of the version before this one. */
  readonly earlier?: EngineOptions | undefined;
}

/** The write that carries an operation. */
export interface JsonWrite {
  /** 80 hex digits. Ids sort by time, and each comes after all that its author had seen. */
  readonly id: string;
  /** The key of the device, in hex. */
  readonly author: string;
  /**
   * The `id` that the author's person has in this team, on all their devices: their first key, in hex. It needs an
   * ordered type, or `tracksPeople`.
   */
  readonly person: string;
  readonly role: AuthorRole;
  /** Whether the author had seen the write with this id. It needs `tracksSeen`. */
  readonly hasSeen: (id: string) => boolean;
}
