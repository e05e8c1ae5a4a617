/** Defines a store type whose operations, state and value are JSON, so that it needs no .proto file. */
import {
  APPLIED_DEPTH_MAX,
  checkOptions,
  fromHex,
  isStackOverflow,
  LatticeError,
  toHex,
} from "@lattice/model";
import type { CommandContext } from "../context.ts";
import { defineStore } from "../define-store.ts";
import { Refusal, type StateReader } from "../state.ts";
import { decodeOp, engineOf, parse, TABLE, type Engine, type Payload } from "./engine.ts";
import type { JsonStoreDefinition, JsonStoreType } from "./json-definition.ts";
import { answersOf, resultText, type Answering, type JsonQueries, type QueriesOf } from "./json-queries.ts";
import { readMethods } from "./read-methods.ts";
import { jsonService } from "./json-service.ts";
import { decodeEntry, jsonReader, jsonState, type JsonStateReader } from "./json-state.ts";
import { jsonText } from "./json-text.ts";
import { DEPTH_MAX, tooLong, validateToStore, type Verdict } from "./validate.ts";

type Definition = JsonStoreDefinition<any, any, unknown>;

/** Finds the ids of writes in JSON, also after an escape that ends in a hex digit. A node ignores any other text that looks like one. */
const ID = /(?<=[^\da-f]|\\[bf]|\\u....)[\da-f]{80}(?![\da-f])/g;

/**
 * Throws `invalid-argument` if the definition is invalid.
 *
 *     defineJsonStore({
 *       type: "example:score",
 *       op: z.object({ add: z.int32() }),
 *       apply: (state, { add }) => state.set("total", (state.get("total") ?? 0) + add),
 *       read: (state): number => state.get("total") ?? 0,
 *     });
 */
export function defineJsonStore<Input extends object, Op, Value, Row = any, Schemas = {}, Results = {}>(
  definition: JsonStoreDefinition<Input, Op, Value, Row, Schemas, Results>,
): JsonStoreType<Input, Value, QueriesOf<Schemas, Results>> {
  return jsonStoreOf(definition, engineOf);
}

/** Defines a JSON type with the given kind of engine. */
export function jsonStoreOf<Input extends object, Op, Value, Row, Queries extends JsonQueries>(
  definition: JsonStoreDefinition<Input, Op, Value, Row>,
  makeEngine: (definition: Definition) => Engine,
): JsonStoreType<Input, Value, Queries> {
  checkDefinition(definition);
  const engine = makeEngine(definition);
  const { type, schema = 1, layout = 1, tracksSeen, window, recreate, convertRow, describe } = definition;
  if (window !== undefined && recreate === undefined)
    throw invalid(definition, "a team cannot be copied after its window has passed: define recreate");
  const encode = (op: Input): Payload => encodeOp(definition, engine, op);
  const answers = answersOf(definition, engine);
  const { service, payload } = jsonService(type, {
    queries: [...answers.keys()],
    returnsId: engine.refusals !== undefined,
  });
  const defined = defineStore({
    service,
    payload,
    type,
    schema,
    layout,
    ...engine.hooks,
    replaceIds: ({ op }, newIdOf) => ({ op: op.replace(ID, (id) => toHex(newIdOf(fromHex(id)!))) }),
    ...(tracksSeen && { idsInState }),
    // A copy must carry all that the state holds, which may be deeper than one new operation.
    ...(recreate && {
      recreate: (read) =>
        Array.from(recreate(readerOf(read)), (op) => encodeOp(definition, engine, op, APPLIED_DEPTH_MAX)),
    }),
    ...(describe && { describe: (op) => describe(decodeOp(definition, op) as Op) }),
    convertRow:
      convertRow &&
      ((tx, { key, value }, from) => convertRow(jsonState(tx.table(TABLE)), decodeEntry([key, value]), from)),
    commands: { submit: (context, { op }) => submit(definition, engine, context, op) },
    ...readMethods((read) => valueOf(definition, read), answers),
  });
  const empty = (): Value => JSON.parse(valueOf(definition, undefined)) as Value;
  // A query may show any entry. But `recreate` may leave some out on purpose, such as tombstones.
  const comparesEntries = Object.keys(definition.queries ?? {}).length > 0 && recreate === undefined;
  const contentOf = (read: StateReader): string =>
    (comparesEntries ? jsonText(readerOf(read).entries()) : valueOf(definition, read)).replace(ID, "");
  const queryOf = (name: string): Answering => {
    const query = answers.get(name);
    if (query !== undefined) return query;
    const advice = answers.size > 0 ? `use one of ${[...answers.keys()].join(", ")}` : "define it in queries";
    throw invalid(definition, `no query named "${name}": ${advice}`);
  };
  const encodeArgs = (name: string, args: unknown) => ({ args: queryOf(name).encode(args) });
  const emptyResult = (name: string, args: unknown): unknown =>
    JSON.parse(queryOf(name).answer(undefined, encodeArgs(name, args).args));
  return Object.assign(defined, {
    json: { service, encode, encodeArgs, empty, emptyResult, contentOf, window },
  });
}

function checkDefinition(definition: Definition): void {
  checkOptions("defineJsonStore", definition, {
    type: "string",
    op: "any?",
    apply: "function",
    read: "function",
    queries: "object?",
    tracksSeen: "boolean?",
    tracksPeople: "boolean?",
    applyCut: "function?",
    recreate: "function?",
    window: "string|number?",
    schema: "number?",
    layout: "number?",
    convertRow: "function?",
    describe: "function?",
  });
  const { op } = definition as Partial<Definition>;
  if (op?.["~standard"] === undefined)
    throw invalid(definition, "op must be a Standard Schema, such as z.object({ … })");
}

/** Tries the operation first, because `context.submit` also resolves if `apply` rejects it. */
async function submit(
  definition: Definition,
  engine: Engine,
  context: CommandContext<Payload>,
  text: string,
): Promise<object> {
  const payload = payloadOf(definition, tooLong(text) ?? validateToStore(engine.op, parse(text || "{}")));
  try {
    engine.tryOut(context, payload);
  } catch (error) {
    if (error instanceof Refusal) throw invalid(definition, error.message);
    if (isStackOverflow(error))
      throw invalid(definition, "apply has run out of stack: use a loop instead of recursion");
    if (error instanceof LatticeError || engine.refusals === undefined) throw error;
    const why = error instanceof Error ? error.message : String(error);
    throw invalid(definition, `apply has failed: ${why}`);
  }
  const { id } = await context.submit(payload);
  return engine.refusals === undefined ? {} : { id: toHex(id) };
}

/** Stores the schema's result, so that only the author works out a default. */
function encodeOp(
  definition: Definition,
  engine: Engine,
  op: unknown,
  depthMax: number = DEPTH_MAX,
): Payload {
  return payloadOf(definition, validateToStore(engine.op, op, depthMax));
}

function payloadOf(definition: Definition, verdict: Verdict): Payload {
  if (verdict.problem === undefined) return { op: JSON.stringify(verdict.value) };
  const code = verdict.excess === "size" ? "too-large" : "invalid-argument";
  throw new LatticeError(code, `${definition.type}: invalid operation: ${verdict.problem}`);
}

function valueOf(definition: Definition, read: StateReader | undefined): string {
  return resultText(`${definition.type}: read`, definition.read(readerOf(read)));
}

function* idsInState(read: StateReader): Iterable<Uint8Array> {
  for (const row of read.table(TABLE).range())
    for (const [id] of jsonText(decodeEntry(row)).matchAll(ID)) yield fromHex(id)!;
}

function readerOf(read: StateReader | undefined): JsonStateReader {
  return jsonReader(read?.table(TABLE));
}

function invalid({ type }: Definition, problem: string): LatticeError {
  return new LatticeError("invalid-argument", `${type}: ${problem}`);
}
