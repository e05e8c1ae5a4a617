import type { StoreType } from "../store-type.ts";
import type { Effect } from "../effect.ts";
import type { ServiceClass } from "../methods.ts";
import type { StateReader } from "../state.ts";
import type { VersionedPayload } from "./accepting-version.ts";
import type { EngineOptions } from "./engine-options.ts";
import type { Trial } from "./engine.ts";
import type { JsonQueries, QueryDefinitions } from "./json-queries.ts";
import type { JsonClient } from "./json-service.ts";
import type { JsonState, JsonStateReader } from "./json-state.ts";

/** Members without a comment mean the same as in `StoreDefinition`. */
export interface JsonStoreDefinition<Input, Op, Value, Row = any, Schemas = {}, Results = {}> extends Omit<
  EngineOptions<Input, Op, Row>,
  "earlier"
> {
  /** Returns the JSON that readers see. */
  readonly read: (state: JsonStateReader<Row>) => Value;
  /** Reads that take arguments, by name. They are not part of the state, so you can add them at any time. */
  readonly queries?: QueryDefinitions<Schemas, Results, Row>;
  /** Returns operations that give an empty store this state, for copies. */
  readonly recreate?: (state: JsonStateReader<Row>) => Iterable<NoInfer<Input>>;
  /** The window of the stores that apps create: milliseconds, or a text such as `30d`. It needs `recreate`. */
  readonly window?: string | number;
  /** Default: 1. */
  readonly layout?: number;
  readonly convertRow?: (state: JsonState<Row>, entry: [key: string, value: any], layout: number) => void;
  readonly describe?: (op: Op) => readonly Effect[];
}

/** A first version, or a later one, which keeps each option of `previous` that it leaves out. */
export type JsonVersion<Definition, Previous> =
  | (Definition & { readonly previous?: never })
  | (Partial<Definition> & {
      /** The version before this one. It goes on judging the writes that were made in it, so never change it. */
      readonly previous: Previous;
    });

/** The types that a later version inherits. A first version has `never` as its `Previous`. */
export type Inherited<Previous> = [Previous] extends [never]
  ? { input: object; op: unknown; value: unknown; queries: {}; refused: never }
  : Previous extends JsonStoreType<infer Input extends object, infer Value, infer Queries, infer Op>
    ? {
        input: Input;
        op: Op;
        value: Value;
        queries: Queries;
        refused: Queries extends { refusals: { result: { op: infer Refused }[] } } ? Refused : never;
      }
    : never;

/** The inherited queries, and those that a version defines or replaces. */
export type WithInherited<Previous, Own> = [Previous] extends [never]
  ? Own
  : Omit<Inherited<Previous>["queries"], keyof Own> & Own;

export interface JsonStoreType<
  Input = any,
  Value = unknown,
  Queries extends JsonQueries = {},
  Op = any,
> extends StoreType<JsonClient> {
  readonly json: {
    /** The option `service` of `methodsOfStore`. */
    readonly service: ServiceClass<JsonClient>;
    /** Returns the request for `submit`. Throws `invalid-argument` if the operation fails its schema. */
    readonly encode: (op: Input) => { op: string };
    /**
     * Returns a request for `submit` in the form that it would have in a store of this version. Throws `invalid-argument` if the
     * operation fits no version, or has an unknown field.
     */
    readonly fit: (op: string, storeSchema: number) => { op: string };
    /** Returns the request for a query. Throws `invalid-argument` if there is no such query, or `args` fail its schema. */
    readonly encodeArgs: (query: string, args: unknown) => { args: string };
    /** Returns the value of a store without writes. */
    readonly empty: () => Value;
    /** Returns the result of a query in a store without writes. */
    readonly emptyResult: (query: string, args: unknown) => unknown;
    /** Returns a text that is the same for a store and a true copy: its value or its entries, without the ids of writes. */
    readonly contentOf: (read: StateReader) => string;
    /** Returns an operation of `recreate` in the newest version that accepts it now, if there is one. */
    readonly acceptingVersion: (trial: Trial, op: { op: string }) => VersionedPayload | undefined;
    readonly window: string | number | undefined;
    /** The version before this one. */
    readonly previous?: JsonStoreType | undefined;
    /** The options that the next version inherits. */
    readonly definition: object;
    /** Only carries the types of the queries. */
    readonly queries?: Queries;
    /** Only carries the type of the operations that `apply` gets. */
    readonly op?: Op;
  };
}

export function isJsonStoreType(type: StoreType): type is JsonStoreType {
  return "json" in type;
}
