/** The queries of a JSON type: how it defines them, and how a node answers them. */
import { LatticeError } from "@lattice/model";
import { Refusal, type StateReader } from "../state.ts";
import { parse, TABLE, type Engine } from "./engine.ts";
import { jsonReader, type JsonStateReader } from "./json-state.ts";
import { jsonText, sortedJson } from "./json-text.ts";
import { refusalFilter } from "./refusal-filter.ts";
import { DEPTH_MAX, strangerIn, tooDeep, tooLong, validate, type Validator } from "./validate.ts";

/** The arguments and the result of each query of a type, by its name. */
export type JsonQueries = Readonly<Record<string, { readonly args: unknown; readonly result: unknown }>>;

type InputOf<Schema> = Schema extends Validator<infer Input, unknown> ? Input : never;
type OutputOf<Schema> = Schema extends Validator<unknown, infer Output> ? Output : never;

/** It has two halves, because TypeScript infers only one type for each key of a mapped type. */
export type QueryDefinitions<Schemas, Results, Row> = {
  readonly [Name in keyof Schemas]: {
    /** A Standard Schema for an object. */
    readonly args: Schemas[Name] & Validator<object, unknown>;
    /** Returns JSON. Throw `Refusal` to reject the arguments. */
    readonly read: (state: JsonStateReader<Row>, args: OutputOf<Schemas[Name]>) => unknown;
  };
} & {
  readonly [Name in keyof Results]: {
    readonly read: (
      state: JsonStateReader<Row>,
      args: OutputOf<Schemas[Name & keyof Schemas]>,
    ) => Results[Name];
  };
};

export type QueriesOf<Schemas, Results> = {
  [Name in keyof Schemas]: { args: InputOf<Schemas[Name]>; result: AsSent<Results[Name & keyof Results]> };
};

/** JSON has no `undefined`. */
type AsSent<Result> = Result extends undefined ? null : Result;

export interface Answering {
  /** Returns arguments as JSON, after checking them. Equal arguments give the same text. */
  readonly encode: (args: unknown) => string;
  /** Takes the arguments and returns the result, both as JSON. Without `read`, the store has no writes. */
  readonly answer: (read: StateReader | undefined, args: string) => string;
}

type Run = (read: StateReader | undefined, args: any) => unknown;

export interface Query {
  readonly args: Validator;
  readonly read: (state: JsonStateReader, args: unknown) => unknown;
}

/** Each query becomes two methods of the store. An object with the method `then` would pass for a promise. */
const TAKEN = /^(submit|read|watch([A-Z].*)?|refusals|then)$/;

/** Returns the type's own queries, and `refusals` if its engine lists them. */
export function answersOf(
  { type, queries = {} }: { readonly type: string; readonly queries?: object },
  { refusals }: Engine,
): Map<string, Answering> {
  const answers = new Map<string, Answering>();
  for (const [name, query] of Object.entries(queries) as [string, Query][]) {
    const problem = problemOf(name, query);
    if (problem !== undefined)
      throw new LatticeError("invalid-argument", `${type}: the query "${name}" ${problem}`);
    const run: Run = (read, args) => query.read(jsonReader(read?.table(TABLE)), args);
    answers.set(name, answering({ type, name }, query.args, run));
  }
  if (refusals !== undefined) {
    const run: Run = (read, filter) => (read === undefined ? [] : refusals(read, filter));
    answers.set("refusals", answering({ type, name: "refusals" }, refusalFilter, run));
  }
  return answers;
}

function answering({ type, name }: { type: string; name: string }, schema: Validator, run: Run): Answering {
  const invalid = (problem: string): LatticeError =>
    new LatticeError("invalid-argument", `${type}: invalid arguments for ${name}: ${problem}`);
  const decode = (text: string): unknown => {
    const excess = tooLong(text);
    if (excess !== undefined) throw invalid(excess.problem);
    const args = parse(text || "{}");
    const verdict = tooDeep(args, DEPTH_MAX) ?? validate(schema, args);
    if (verdict.problem !== undefined) throw invalid(verdict.problem);
    return verdict.value;
  };
  return {
    encode(args = {}) {
      const stranger = strangerIn(args);
      if (stranger !== undefined) throw invalid(`they must be JSON, not ${stranger}`);
      const text = sortedJson(args);
      decode(text);
      return text;
    },
    answer(read, text) {
      try {
        return resultText(`${type}: ${name}`, run(read, decode(text)));
      } catch (error) {
        throw error instanceof Refusal ? invalid(error.message) : error;
      }
    },
  };
}

function problemOf(name: string, query: Partial<Query> | undefined): string | undefined {
  if (!/^[a-z][a-zA-Z\d]*$/.test(name)) return "needs a name in camelCase, such as parentOf";
  if (TAKEN.test(name) || name in {}) return "has a reserved name: choose another";
  if (query?.args?.["~standard"] === undefined || typeof query.read !== "function")
    return "must have the form { args: z.object({ … }), read: (state, args) => … }";
  return undefined;
}

/** `source` names the function that has returned the value. */
export function resultText(source: string, result: unknown): string {
  const value = result ?? null;
  const stranger = strangerIn(value);
  if (stranger === undefined) return jsonText(value);
  throw new LatticeError("internal", `${source} must return JSON, not ${stranger}`);
}
