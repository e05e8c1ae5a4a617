/** The edge of a page or a native app. Each error and warning leaves with a line for users, and has the whole line as its `detail`. */
import { LatticeError, say, type Wording } from "@lattice/model";
import type { Handlers } from "../../calls.ts";
import { problemIn, problemOf, reasonIn } from "../../problem-of.ts";
import type { Problem } from "../../types.ts";
import { lineForUsers } from "./line-for-users.ts";

type Handler = (argument: unknown, signal: AbortSignal) => Promise<unknown> | AsyncIterable<unknown>;

/** `wording` is that for the app's developer. */
export function forUsers(handlers: Handlers, wording?: Wording): Handlers {
  const fail = (error: unknown): never => {
    const { text, detail, warnings } = wordedProblem(problemOf(error), wording);
    if (detail === undefined) throw error;
    // The line quotes the warnings, so it has a `detail` if one of them needs other words.
    const worded = warnings && { warnings: JSON.stringify(wordedReply(warnings)) };
    const { code, details } = LatticeError.from(error);
    throw new LatticeError(code, text, { details: { ...details, ...worded, detail } });
  };
  async function* events(stream: AsyncIterable<unknown>): AsyncIterable<unknown> {
    try {
      for await (const event of stream) yield wordedReply(event);
    } catch (error) {
      fail(error);
    }
  }
  const wrap =
    (handler: Handler): Handler =>
    (argument, signal) => {
      const result = handler(argument, signal);
      return "then" in result ? result.then(wordedReply, fail) : events(result);
    };
  const all = Object.entries(handlers).map(([name, handler]) => [name, wrap(handler as Handler)]);
  return Object.fromEntries(all) as Handlers;
}

/** The content of stores is in bytes, so it never passes for a problem. */
function wordedReply(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(wordedReply);
  if (typeof value !== "object" || value?.constructor !== Object) return value;
  if ("code" in value && "advice" in value) return wordedProblem(value as Problem);
  const { problems = [] } = value as { problems?: Problem[] };
  const line = (each: unknown): unknown =>
    typeof each === "string"
      ? lineForUsers(problems.find(({ text }) => text === each) ?? problemIn(each))
      : wordedReply(each);
  const fields = Object.entries(value).map(([name, each]) => [
    name,
    (name === "warnings" || name === "advice") && Array.isArray(each) ? each.map(line) : wordedReply(each),
  ]);
  return Object.fromEntries(fields);
}

function wordedProblem(problem: Problem, wording?: Wording): Problem {
  const detail = say(reasonIn(problem), wording);
  // Only the app's developer can correct a call.
  const text = problem.code === "invalid-argument" ? detail : lineForUsers(problem);
  return text === problem.text && detail === text ? problem : { ...problem, text, detail };
}
