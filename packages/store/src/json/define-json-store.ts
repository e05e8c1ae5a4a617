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
import type { Effect } from "../effect.ts";
import { Refusal, type StateReader } from "../state.ts";
import { acceptingVersion, type VersionedPayload } from "./accepting-version.ts";
import {
  decodeOp,
  engineOf,
  isFence,
  parse,
  TABLE,
  type Engine,
  type Payload,
  type Trial,
} from "./engine.ts";
import { inherit, type Definition } from "./inherit.ts";
import type {
  Inherited,
  JsonStoreDefinition,
  JsonStoreType,
  JsonVersion,
  WithInherited,
} from "./json-definition.ts";
import { answersOf, resultText, type Answering, type JsonQueries, type QueriesOf } from "./json-queries.ts";
import { readMethods } from "./read-methods.ts";
import { resultsOf } from "./results-of.ts";
import { samplesOf } from "./samples-of.ts";
import { jsonService } from "./json-service.ts";
import { decodeEntry, jsonReader, jsonState, type JsonStateReader } from "./json-state.ts";
import { jsonText } from "./json-text.ts";
import { DEPTH_MAX, tooLong, validateToStore, type Verdict } from "./validate.ts";
import { ignoredField } from "./ignored-field.ts";
import { contains, fit, rulesOf, schemaOf, versionsOf } from "./versions.ts";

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
export function defineJsonStore<
  Previous extends JsonStoreType = never,
  Input extends object = Inherited<Previous>["input"],
  Op = Inherited<Previous>["op"],
  Value = Inherited<Previous>["value"],
  Row = any,
  Schemas = {},
  Results = {},
>(
  definition: JsonVersion<JsonStoreDefinition<Input, Op, Value, Row, Schemas, Results>, Previous>,
): JsonStoreType<Input, Value, WithInherited<Previous, QueriesOf<Schemas, Results>>, Op> {
  return jsonStoreOf(definition, engineOf);
}

/** Defines a JSON type with the given kind of engine. */
export function jsonStoreOf<Input extends object, Value, Queries extends JsonQueries>(
  given: { readonly previous?: JsonStoreType },
  makeEngine: (definition: Definition) => Engine,
): JsonStoreType<Input, Value, Queries> {
  checkDefinition(given);
  const definition = inherit(given, makeEngine !== engineOf);
  if ((definition as Partial<Definition>).op?.["~standard"] === undefined)
    throw invalid(definition, "op must be a Standard Schema, such as z.object({ … })");
  const engine = makeEngine(definition);
  const { type, schema = 1, layout = 1, window, recreate, convertRow, describe } = definition;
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
    ...(definition.earlier && {
      oldestSchema: schemaOf(versionsOf(definition)[0]!),
      schemaOf: ({ op }: Payload, storeSchema: number) =>
        storeSchema < schema ? fit(engine.rules, parse(op), storeSchema).schema : schema,
    }),
    replaceIds: ({ op }, newIdOf) => ({ op: op.replace(ID, (id) => toHex(newIdOf(fromHex(id)!))) }),
    ...(engine.hooks.tracksSeen === true && { idsInState }),
    // A copy must carry all that the state holds, which may be deeper than one new operation.
    ...(recreate && {
      recreate: (read) =>
        Array.from(recreate(readerOf(read)), (op) => encodeOp(definition, engine, op, APPLIED_DEPTH_MAX)),
    }),
    ...(describe && { describe: (op, opSchema) => effectsOf(rulesOf(definition, opSchema), op) }),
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
    results: resultsOf(definition, engine),
    samples: samplesOf(definition),
    json: {
      service,
      encode,
      fit: (op: string, storeSchema: number) => wholeOp(definition, engine, op, storeSchema).payload,
      encodeArgs,
      empty,
      emptyResult,
      contentOf,
      acceptingVersion: (trial: Trial, op: Payload) => acceptingVersion(engine, trial, op),
      window,
      previous: given.previous,
      definition,
    },
  });
}

function checkDefinition(given: { readonly previous?: unknown }): void {
  const isLater = typeof given === "object" && given !== null && "previous" in given;
  checkOptions<unknown>("defineJsonStore", given, {
    type: isLater ? "string?" : "string",
    previous: "any?",
    op: "any?",
    apply: isLater ? "function?" : "function",
    read: isLater ? "function?" : "function",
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
}

/** Tries the operation first, because `context.submit` also resolves if `apply` rejects it. */
async function submit(
  definition: Definition,
  engine: Engine,
  context: CommandContext<Payload>,
  text: string,
): Promise<object> {
  const { schema, payload } = wholeOp(definition, engine, text, context.schema);
  try {
    engine.tryOut(context, payload, schema);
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

/** Refuses a field that the schema would drop, because the caller may have a later version of the type than this node. */
function wholeOp(
  definition: Definition,
  { rules }: Engine,
  text: string,
  storeSchema: number | undefined,
): VersionedPayload {
  const excess = tooLong(text);
  if (excess !== undefined) throw invalidOp(definition, excess);
  const input = parse(text || "{}");
  const { schema, verdict } = fit(rules, input, storeSchema);
  const payload = payloadOf(definition, verdict);
  const isKept = verdict.problem === undefined && contains(verdict.value, input);
  const field = isKept ? undefined : ignoredField(rules.op, input);
  if (field === undefined) return { schema, payload };
  throw invalidOp(definition, {
    problem: `version ${schemaOf(rules)} has no field "${field}": leave it out, or update the type on this node`,
  });
}

/** Stores the schema's result, so that only the author works out a default. */
function encodeOp(
  definition: Definition,
  engine: Engine,
  op: unknown,
  depthMax: number = DEPTH_MAX,
): Payload {
  return payloadOf(definition, validateToStore(engine.rules.op, op, depthMax));
}

function payloadOf(definition: Definition, verdict: Verdict): Payload {
  if (verdict.problem === undefined) return { op: JSON.stringify(verdict.value) };
  throw invalidOp(definition, verdict);
}

function invalidOp({ type }: Definition, verdict: Verdict & { problem: string }): LatticeError {
  const code = verdict.excess === "size" ? "too-large" : "invalid-argument";
  return new LatticeError(code, `${type}: invalid operation: ${verdict.problem}`);
}

function effectsOf(rules: Definition, payload: Payload): readonly Effect[] {
  return isFence(rules, payload) ? [] : (rules.describe?.(decodeOp(rules, payload)) ?? []);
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
