/**
 * Defines a store type: a protobuf service for its callers, and a deterministic `apply` for its operations
 * (docs/build/store-types.md).
 *
 *   command ──submit──▶ operation ──log and sync──▶ apply, on every node ──▶ tables ──▶ queries and streams
 *
 * A command runs only on the node that is called. `apply` runs on every node, in any order that respects causality, and
 * must leave the same tables everywhere. `defineStore` checks only the form of a definition; `describeStore` in testkit
 * tests these rules.
 */
import type { IMessageType } from "@protobuf-ts/runtime";
import type { MethodInfo } from "@protobuf-ts/runtime-rpc";
import { checkOptions, LatticeError, type OptionRules } from "@lattice/model";
import type { SealedValuesOf } from "./circles.ts";
import type { Contest } from "./contest.ts";
import type { CommandContext, QueryContext, StreamContext } from "./context.ts";
import {
  serviceInfoOf,
  type ServiceClass,
  type StreamName,
  type StreamReply,
  type StreamRequest,
  type UnaryName,
  type UnaryReply,
  type UnaryRequest,
} from "./methods.ts";
import type { Effect } from "./effect.ts";
import type { FileUse } from "./file-use.ts";
import type { StoreIndexes } from "./indexes.ts";
import { roleProblem } from "./method-role.ts";
import type { PlanMove } from "./move.ts";
import type { Ordering } from "./ordering.ts";
import type { PruningHooks } from "./pruning.ts";
import type { PastUse } from "./past-use.ts";
import type { Authority, AuthorRole, Op, Seeing, StateReader, StateTx } from "./state.ts";
import {
  branded,
  type Awaitable,
  type StoreMethod,
  type StoreType,
  type Undo,
  type TeamCopy,
} from "./store-type.ts";

type Reply<T> = T extends object ? PartialReply<T> : never;

/** A partial message, as `create` takes it, except that its lists may be readonly. */
type PartialReply<T extends object> = { readonly [Key in keyof T]?: PartialField<T[Key]> };
type PartialField<T> = T extends Uint8Array | { oneofKind: string | undefined }
  ? T
  : T extends readonly (infer Item)[]
    ? readonly PartialField<Item>[]
    : T extends object
      ? PartialReply<T>
      : T;

/** What `apply` always knows about an operation. */
interface Judged {
  readonly role: AuthorRole;
  readonly schema: number;
}

export interface StoreDefinition<Client, Payload extends object, Event> extends PruningHooks<Payload> {
  /** `namespace:name`, such as `example:counter`. */
  readonly type: string;
  /**
   * The newest schema of operations that this code understands, from 1. Raise it for each operation that
   * older code would misread.
   */
  readonly schema: number;
  /**
   * Returns the oldest schema that understands this operation. Default: `schema`, which makes older code wait
   * for an update after any write by newer code. `storeSchema` is the highest that this node may write in: that of the
   * store, or `schema` for its only member. Return it if the rules of `apply` depend on `op.schema`.
   */
  readonly schemaOf?: (payload: Payload, storeSchema: number) => number;
  /** The schema of new stores, if older code must be able to join them. It needs `schemaOf`. Default: `schema`. */
  readonly firstSchema?: number;
  /** Set by `previous` of a JSON type: the schema of its first version. */
  readonly oldestSchema?: number;
  /**
   * Version of the rows that `apply` writes, from 1 (the default). Raise it when they change, and every node
   * rebuilds its state.
   */
  readonly layout?: number;
  /**
   * Gives stores with a newer schema a higher layout, while the others still share digests and snapshots with older code.
   * `apply` must then write each `op.layout`, and ignore an empty payload, which a node writes after such an upgrade.
   * Snapshots in a higher layout than `layout` are compressed.
   */
  readonly layoutOf?: (schema: number) => number;
  /** The client class that protobuf-ts generates for the service. */
  readonly service: ServiceClass<Client>;
  /** The message of an operation. */
  readonly payload: IMessageType<Payload>;
  /**
   * Returns the message that decodes operations of a schema. Without it, an author could put a new field into an operation
   * of an old schema, which only newer code would see. Default: `payload`.
   */
  readonly payloadOf?: (schema: number) => IMessageType<Payload>;
  /** Names of the store's tables. */
  readonly tables: readonly string[];
  /** Additional tables that only speed up queries. They can be added later. */
  readonly indexes?: StoreIndexes;
  /** Lets operations refer to files of up to 1 GiB. */
  readonly files?: FileUse<Payload>;
  /** Speeds up queries for an earlier time, and lets users restore one. */
  readonly past?: PastUse<Payload>;
  /**
   * Returns the payload with each intention id replaced by `newIdOf(id)`. Ids change when a store is copied,
   * and when a node corrects the time of unsent writes. Leave it out if operations contain no ids.
   */
  readonly replaceIds?: (payload: Payload, newIdOf: (id: Uint8Array) => Uint8Array) => Payload;
  /** Lets `apply` and `applyCut` call `op.hasSeen`. Each node then keeps an index of concurrent writes. */
  readonly tracksSeen?: boolean;
  /** Gives `apply` the `op.person`. If a node learns later that it is another one, it treats that like a change of role. */
  readonly tracksPeople?: boolean;
  /** Set by `defineOrderedStore`. */
  readonly ordering?: Ordering;
  /**
   * Returns operations that give an empty store this state, for `store copy`. `warn` shows the user a line about what they
   * do not preserve. Without `recreate`, a copy repeats the whole history, deleted data included, and says so. That makes each
   * operation see all earlier ones, so a type with `tracksSeen` cannot be copied without it. Only `core:rows` is ever given
   * the state of a `target` that has data already, or the `relations` of an app. `team` is set if the copy is a team.
   */
  readonly recreate?: (
    read: StateReader,
    warn: (text: string) => void,
    target?: StateReader,
    relations?: string,
    team?: TeamCopy,
  ) => Iterable<Payload>;
  /** Names the data that `recreate` leaves out, such as "3 rows in circles". A copy then counts as incomplete. */
  readonly notRecreated?: (read: StateReader) => string | undefined;
  /** Runs before `recreate`, to load code that it needs. */
  readonly beforeRecreate?: () => Promise<unknown>;
  /** Loads the code that merges the data of a team's root into its data child. Only keys and tables have it. */
  readonly loadMove?: () => Promise<PlanMove<Payload>>;
  /** Loads the code that finds the values of circles in an operation. Only tables have it. */
  readonly loadSealedValues?: () => Promise<SealedValuesOf<Payload>>;
  /**
   * Applies an operation and returns events for streams. Must be synchronous and deterministic: use only `tx`
   * and `op`, no clock, randomness or I/O. Every causally consistent order of the same operations must give
   * the same state. Throw `Refusal` to reject one.
   */
  apply(tx: StateTx, op: Op<Payload> & Seeing & Judged): readonly Event[];
  /**
   * Whether its author may write this operation. If not, it is cut: see `applyCut`. The answer may depend only on `op`, whose
   * payload nobody has checked, and it must not throw. A cluster has no people, and does not ask.
   */
  readonly allows?: (op: Op<Payload> & Authority) => boolean;
  /**
   * Called instead of `apply` for an operation beyond the cut of a revoked member. It must show nowhere, but later
   * operations may refer to it. The rules of `apply` hold. Default: the operation is ignored.
   */
  readonly applyCut?: (tx: StateTx, op: Op<Payload> & Seeing) => readonly Event[];
  /**
   * Leaves the state as if `op` had never been applied, although later operations were. `applied` returns any other
   * operation that is part of the state. Without `undo`, a revocation that cuts applied operations rebuilds the state.
   */
  readonly undo?: Undo<Payload>;
  /** Methods that read and submit. Each unary method of the service is either here or in `queries`. */
  readonly commands: {
    readonly [Name in UnaryName<Client>]?: (
      context: CommandContext<Payload>,
      request: UnaryRequest<Client, Name>,
    ) => Awaitable<Reply<UnaryReply<Client, Name>>>;
  };
  /** Methods that only read. */
  readonly queries: {
    readonly [Name in UnaryName<Client>]?: (
      context: QueryContext<Payload>,
      request: UnaryRequest<Client, Name>,
    ) => Awaitable<Reply<UnaryReply<Client, Name>>>;
  };
  /**
   * Methods that send the current state, then changes. To let clients resume, send the `position` of each
   * change and accept it in the request.
   */
  readonly streams: {
    readonly [Name in StreamName<Client>]: (
      context: StreamContext<Payload, Event>,
      request: StreamRequest<Client, Name>,
      signal: AbortSignal,
    ) => AsyncIterable<Reply<StreamReply<Client, Name>>>;
  };
  /**
   * Explains which concurrent writes compete for `subject`, such as a key that a person typed. Leave it out
   * if operations cannot conflict.
   */
  readonly explain?: (context: QueryContext<Payload>, subject: Uint8Array) => Contest;
  /**
   * Says what an operation does, for lists of activity: one effect for each thing that it changes. Without it, every
   * operation shows as "made a change".
   */
  readonly describe?: (payload: Payload, schema: number) => readonly Effect[];
}

/** Larger numbers in an operation are protocol levels of the store, not schemas of its type. */
const SCHEMA_MAX = 2 ** 30 - 1;

/** `methodOf` names the method whose handler is missing. */
const DEFINITION_RULES: OptionRules<StoreDefinition<unknown, object, unknown>> = {
  type: "string",
  schema: "number",
  firstSchema: "number?",
  oldestSchema: "number?",
  layout: "number?",
  service: "function",
  payload: "object",
  tables: "array",
  apply: "function",
  commands: "any?",
  queries: "any?",
  streams: "any?",
  indexes: "object?",
  files: "object?",
  past: "object?",
  ordering: "object?",
  undo: "object|function?",
  tracksSeen: "boolean?",
  tracksPeople: "boolean?",
  schemaOf: "function?",
  layoutOf: "function?",
  payloadOf: "function?",
  replaceIds: "function?",
  recreate: "function?",
  notRecreated: "function?",
  beforeRecreate: "function?",
  loadMove: "function?",
  loadSealedValues: "function?",
  allows: "function?",
  applyCut: "function?",
  explain: "function?",
  describe: "function?",
  idsInState: "function?",
  asksSeen: "function?",
  isObsolete: "function?",
  beforeErasure: "function?",
  convertRow: "function?",
};

/** Defines a store type. Throws `invalid-argument` if the definition is invalid or a method has no handler. */
export function defineStore<Client, Payload extends object, Event>(
  definition: StoreDefinition<Client, Payload, Event>,
): StoreType<Client> {
  checkOptions<unknown>("defineStore", definition, DEFINITION_RULES);
  const { type, schema, schemaOf, layout = 1, payload, tables, tracksSeen, applyCut, recreate } = definition;
  if (!/^[a-z0-9-]+:[a-z0-9-]+$/.test(type)) {
    throw new LatticeError("invalid-argument", `store type "${type}" must have the form namespace:name`);
  }
  if (!Number.isInteger(schema) || schema < 1 || schema > SCHEMA_MAX) {
    throw new LatticeError(
      "invalid-argument",
      `schema of ${type} must be a whole number from 1 to ${SCHEMA_MAX}`,
    );
  }
  if (!Number.isInteger(layout) || layout < 1) {
    throw new LatticeError("invalid-argument", `layout of ${type} must be a whole number from 1 up`);
  }
  const { firstSchema = schema, describe } = definition;
  if (!Number.isInteger(firstSchema) || firstSchema < 1 || firstSchema > schema) {
    throw new LatticeError(
      "invalid-argument",
      `firstSchema of ${type} must be a whole number from 1 to ${schema}`,
    );
  }
  const service = serviceInfoOf(definition.service);
  const methods = new Map<string, StoreMethod>();
  for (const info of service.methods) methods.set(info.localName, methodOf(definition, info));
  const defined: StoreType<Client> = {
    type,
    schema,
    schemaOf: schemaOf && ((op, storeSchema = schema) => schemaOf(op, Math.min(storeSchema, schema))),
    firstSchema,
    oldestSchema: definition.oldestSchema,
    replaceIds: definition.replaceIds,
    layout,
    layoutOf: definition.layoutOf,
    service,
    payload,
    payloadOf: definition.payloadOf,
    tables,
    indexes: definition.indexes,
    files: definition.files,
    past: definition.past,
    tracksSeen,
    tracksPeople: definition.tracksPeople,
    ordering: definition.ordering,
    recreate:
      recreate && ((read, warn = () => {}, ...rest) => recreate.call(definition, read, warn, ...rest)),
    notRecreated: definition.notRecreated,
    beforeRecreate: definition.beforeRecreate,
    loadMove: definition.loadMove,
    loadSealedValues: definition.loadSealedValues,
    // Only a type with `tracksSeen` gets `hasSeen`. Adding a stand-in to every operation would slow all other types down.
    apply: (tx, op) =>
      definition.apply(
        tx,
        (isJudged(op) ? op : { ...op, role: op.role ?? "writer", schema: op.schema ?? schema }) as Op<any> &
          Seeing &
          Judged,
      ),
    allows: definition.allows,
    applyCut: applyCut as StoreType["applyCut"],
    undo: definition.undo,
    methods,
    explain: definition.explain,
    describe: describe && ((op, opSchema = schema) => describe(op, opSchema)),
    idsInState: definition.idsInState,
    asksSeen: definition.asksSeen,
    isObsolete: definition.isObsolete,
    beforeErasure: definition.beforeErasure,
    convertRow: definition.convertRow,
  };
  return branded(defined);
}

function isJudged(op: Op<any>): boolean {
  return op.role !== undefined && op.schema !== undefined;
}

/** A definition that no compiler has checked may leave out a kind of method. */
type Handlers = Readonly<Record<string, unknown>> | undefined;

function methodOf<Client, Payload extends object, Event>(
  definition: StoreDefinition<Client, Payload, Event>,
  info: MethodInfo,
): StoreMethod {
  const name = info.localName;
  const handlers = [
    { kind: "command", run: (definition.commands as Handlers)?.[name] },
    { kind: "query", run: (definition.queries as Handlers)?.[name] },
    { kind: "stream", run: (definition.streams as Handlers)?.[name] },
  ].filter((handler) => handler.run !== undefined);
  const handler = handlers[0];
  if (handler === undefined || handlers.length > 1) {
    throw new LatticeError(
      "invalid-argument",
      `${definition.type}: method ${info.name} needs exactly one handler in commands, queries or streams, but has ${handlers.length}`,
    );
  }
  if (info.clientStreaming || info.serverStreaming !== (handler.kind === "stream")) {
    throw new LatticeError(
      "invalid-argument",
      `${definition.type}: method ${info.name} is not a ${handler.kind}`,
    );
  }
  const method = { ...handler, info } as StoreMethod;
  const problem = roleProblem(method);
  if (problem !== undefined) throw new LatticeError("invalid-argument", `${definition.type}: ${problem}`);
  return method;
}
