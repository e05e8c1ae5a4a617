/**
 * A store type as a node uses it, after `defineStore` has checked its definition. It has a file of its own, so that a page
 * can recognize a type without loading those checks.
 */
import type { IMessageType } from "@protobuf-ts/runtime";
import type { MethodInfo, ServiceInfo } from "@protobuf-ts/runtime-rpc";
import type { IntentionId } from "@lattice/model";
import type { SealedValuesOf } from "./circles.ts";
import type { Contest } from "./contest.ts";
import type { CommandContext, QueryContext, StreamContext } from "./context.ts";
import type { Effect } from "./effect.ts";
import type { FileUse } from "./file-use.ts";
import type { StoreIndexes } from "./indexes.ts";
import type { PlanMove } from "./move.ts";
import type { Ordering } from "./ordering.ts";
import type { PruningHooks } from "./pruning.ts";
import type { PastUse } from "./past-use.ts";
import type { AppliedOp, Authority, Op, StateReader, StateTx } from "./state.ts";

export type Awaitable<T> = T | Promise<T>;

export type Undo<Payload> = (
  tx: StateTx,
  op: AppliedOp<Payload>,
  applied: (id: IntentionId) => AppliedOp<Payload> | undefined,
) => void;

export type StoreMethod =
  | {
      readonly kind: "command";
      readonly info: MethodInfo;
      run(context: CommandContext<any>, request: object): Awaitable<object>;
    }
  | {
      readonly kind: "query";
      readonly info: MethodInfo;
      run(context: QueryContext<any>, request: object): Awaitable<object>;
    }
  | {
      readonly kind: "stream";
      readonly info: MethodInfo;
      run(context: StreamContext<any, any>, request: object, signal: AbortSignal): AsyncIterable<object>;
    };

/** A defined store type. `Client` only carries the types of its methods. */
export interface StoreType<Client = unknown> extends PruningHooks<any> {
  readonly type: string;
  readonly schema: number;
  /** Undefined if every operation needs `schema`, as in types made by older copies of this package. */
  readonly schemaOf?: ((payload: any, storeSchema?: number) => number) | undefined;
  /** Default: `schema`. */
  readonly firstSchema?: number | undefined;
  readonly oldestSchema?: number | undefined;
  /** Default: 1. */
  readonly layout?: number | undefined;
  readonly layoutOf?: ((schema: number) => number) | undefined;
  readonly service: ServiceInfo;
  readonly payload: IMessageType<any>;
  readonly payloadOf?: ((schema: number) => IMessageType<any>) | undefined;
  readonly tables: readonly string[];
  readonly indexes?: StoreIndexes | undefined;
  readonly files?: FileUse<any> | undefined;
  readonly past?: PastUse<any> | undefined;
  readonly replaceIds?: ((payload: any, newIdOf: (id: Uint8Array) => Uint8Array) => any) | undefined;
  /** If true, each operation for `apply` and `applyCut` must have `hasSeen`. */
  readonly tracksSeen?: boolean | undefined;
  /** If true, each operation for `apply` must have `person`, except in a cluster. */
  readonly tracksPeople?: boolean | undefined;
  readonly ordering?: Ordering | undefined;
  /** Yields all that a state shows, in a form that does not depend on its layout. Members with different layouts compare that. */
  readonly results?: ((read: StateReader) => Iterable<Uint8Array>) | undefined;
  /** Yields some of what a state shows. Members with one version must give equal answers to equal questions. */
  readonly samples?: ((read: StateReader) => Iterable<Sample>) | undefined;
  readonly recreate?:
    | ((
        read: StateReader,
        warn?: (text: string) => void,
        target?: StateReader,
        relations?: string,
        team?: TeamCopy,
      ) => Iterable<any>)
    | undefined;
  readonly notRecreated?: ((read: StateReader) => string | undefined) | undefined;
  readonly beforeRecreate?: (() => Promise<unknown>) | undefined;
  readonly loadMove?: (() => Promise<PlanMove<any>>) | undefined;
  readonly loadSealedValues?: (() => Promise<SealedValuesOf<any>>) | undefined;
  /** An operation without a role counts as a writer's. */
  apply(tx: StateTx, op: Op<any>): readonly unknown[];
  readonly allows?: ((op: Op<any> & Authority) => boolean) | undefined;
  readonly applyCut?: ((tx: StateTx, op: Op<any>) => readonly unknown[]) | undefined;
  readonly undo?: Undo<any> | undefined;
  /** Methods by camelCase name, such as `put`. */
  readonly methods: ReadonlyMap<string, StoreMethod>;
  readonly explain?: ((context: QueryContext<any>, subject: Uint8Array) => Contest) | undefined;
  readonly describe?: ((payload: any, schema?: number) => readonly Effect[]) | undefined;
  readonly client?: Client;
  /** Set by the code that loads the type from a file or a bundle. */
  readonly build?: TypeBuild | undefined;
}

export interface Sample {
  readonly question: string;
  readonly answer: string;
}

/** Identifies the code of a type. A store checks the results of earlier writes when that changes. */
interface TypeBuild {
  readonly id: string;
  /** Whether a development server has made it. A store of one person then accepts new results by itself. */
  readonly isInDevelopment?: boolean;
}

/**
 * Recognizes store types from any copy of this package in the process. Its value is the version of the
 * contract.
 */
const BRAND = Symbol.for("lattice.store-type");
/** Raise this if the kernel of the previous release would ignore a new part of a type, so that it refuses to load it. */
const CONTRACT = 4;

/** Whether `defineStore` made this value, in any copy of this package with this contract or an earlier one. */
export function isStoreType(value: unknown): value is StoreType {
  if (typeof value !== "object" || value === null) return false;
  const contract = (value as { [BRAND]?: unknown })[BRAND];
  return typeof contract === "number" && contract <= CONTRACT;
}

/** Marks a type, so that `isStoreType` recognizes it. */
export function branded<Client>(type: StoreType<Client>): StoreType<Client> {
  return Object.assign(type, { [BRAND]: CONTRACT });
}

/** What `recreate` gets for the copy of a whole team, whose only member is the one who copies. */
export interface TeamCopy {
  /** The names of the original's present and former people, by their ids in hex. */
  readonly nameByPerson: ReadonlyMap<string, string>;
  /** Makes the copy incomplete. `what` continues "the copy lacks", and `remedy` says what the user can do. */
  readonly lack: (gap: { readonly what: string; readonly remedy: string }) => void;
}
