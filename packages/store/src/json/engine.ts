/** Runs the `apply` of a JSON type. This engine applies each operation once, when it arrives. */
import { APPLIED_DEPTH_MAX, assertStackFor, fromHex, ID_BYTES, isStackOverflow, toHex } from "@lattice/model";
import type { CommandContext } from "../context.ts";
import type { StoreDefinition } from "../define-store.ts";
import { Refusal, type Op, type StateReader, type StateTx } from "../state.ts";
import type { EngineOptions, JsonWrite } from "./engine-options.ts";
import { assertApplicable, draftOf, jsonReader, jsonState } from "./json-state.ts";
import { depthOf, validate } from "./validate.ts";
import { rulesOf, versionsOf } from "./versions.ts";

export type Payload = { op: string };

/** The table that `apply` and `read` see. */
export const TABLE = "json";

/** Who would write an operation, and into which state. */
export type Trial = Pick<CommandContext<Payload>, "author" | "person" | "role" | "read">;

export interface Engine {
  /** The newest version. The `op` of each version has the limits of this engine. */
  readonly rules: EngineOptions;
  /** Its part of the store's definition. */
  readonly hooks: Pick<
    StoreDefinition<unknown, Payload, true>,
    "tables" | "tracksSeen" | "tracksPeople" | "ordering" | "apply" | "applyCut" | "undo"
  >;
  /** Throws what `apply` would throw for an operation of this schema now, and changes nothing. */
  readonly tryOut: (trial: Trial, payload: Payload, schema: number) => void;
  /** Lists the operations that are refused at present, newest first. Only the engine of an ordered type has it. */
  readonly refusals?: (read: StateReader, filter: RefusalFilter) => RefusedOp[];
}

/** Keys and ids are in hex. */
export interface RefusalFilter {
  readonly person?: string | undefined;
  readonly id?: string | undefined;
  /** Only writes with a lower id. */
  readonly before?: string | undefined;
  /** Default: 100. A page also ends once it has 1 MiB. */
  readonly limit?: number | undefined;
}

/** An operation that `apply` refuses at its place in the order. */
export interface RefusedOp<Op = unknown> {
  readonly id: string;
  readonly op: Op;
  readonly reason: string;
  readonly author: string;
  readonly person: string;
}

export function engineOf(options: EngineOptions): Engine {
  const versions = versionsOf(options);
  const applying =
    (hook: "apply" | "applyCut") =>
    (tx: StateTx, op: Op<Payload>): true[] => {
      const rules = rulesOf(options, op.schema);
      const reduce = rules[hook];
      if (reduce === undefined || isFence(rules, op.payload)) return [];
      const value = parse(op.payload.op);
      assertApplicable(value, op.payload.op.length);
      assertDone(reduce(jsonState(tx.table(TABLE)), checkedOp(rules, value), writeOf(rules, op)));
      return [true];
    };
  return {
    rules: options,
    hooks: {
      tables: [TABLE],
      tracksSeen: versions.some(({ tracksSeen }) => tracksSeen),
      tracksPeople: versions.some(({ tracksPeople }) => tracksPeople),
      apply: applying("apply"),
      ...(versions.some(({ applyCut }) => applyCut) && { applyCut: applying("applyCut") }),
    },
    tryOut({ author, person, role, read }, payload, schema) {
      const rules = rulesOf(options, schema);
      const { apply, tracksPeople = false } = rules;
      const write = writeOf(rules, {
        id: new Uint8Array(ID_BYTES).fill(0xff),
        author,
        person,
        role: role === "reader" ? undefined : role,
        hasSeen: () => true,
      });
      // Only this trial complains, because a refusal of a logged write would change the state of existing stores.
      if (!tracksPeople) Object.defineProperty(write, "person", { get: refuseUntrackedPerson });
      assertDone(apply(draftOf(jsonReader(read.table(TABLE))), decodeOp(rules, payload), write));
    },
  };
}

/** Whether this is the empty write that follows a raise. It only makes older code pause. */
export function isFence({ earlier }: EngineOptions, { op }: Payload): boolean {
  return earlier !== undefined && op === "";
}

export function decodeOp(options: EngineOptions, { op }: Payload): unknown {
  return checkedOp(options, parse(op));
}

function checkedOp(options: EngineOptions, value: unknown): unknown {
  const verdict = validate(options.op, value);
  if (verdict.problem === undefined) return verdict.value;
  // Some libraries hide what their schema has thrown, so only a trial shows whether the stack was too small.
  if (verdict.hasThrown === true) assertStackFor(depthOf(value, APPLIED_DEPTH_MAX));
  // The message becomes part of the state, and a validator's words depend on its version and language.
  throw new Refusal("the operation fails its schema");
}

export function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    // The parsers of some engines recurse.
    if (isStackOverflow(error)) throw error;
    // The schema rejects this.
    return null;
  }
}

export function writeOf(
  { tracksSeen, tracksPeople }: EngineOptions,
  op: Pick<Op<Payload>, "role" | "hasSeen"> & {
    id: Uint8Array;
    author: Uint8Array;
    person?: Uint8Array | undefined;
  },
): JsonWrite {
  const hasSeen = (id: string): boolean => {
    if (tracksSeen !== true) throw new Refusal("hasSeen needs tracksSeen: true");
    const bytes = fromHex(id);
    return bytes?.length === ID_BYTES && op.hasSeen!(bytes);
  };
  const write = { id: toHex(op.id), author: toHex(op.author), role: op.role ?? "writer", hasSeen };
  if (tracksPeople === true) return { ...write, person: toHex(op.person ?? op.author) };
  return write as JsonWrite;
}

function refuseUntrackedPerson(): never {
  throw new Refusal("write.person needs tracksPeople: true");
}

export function assertDone(result: unknown): void {
  if (result instanceof Promise) throw new Refusal("apply must not be async");
}
