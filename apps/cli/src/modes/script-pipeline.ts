/**
 * Sends consecutive lines of a script to the node in one request, with the same effects and output as one by one.
 *
 * It takes only plain calls of the selected store's methods. All other lines, including invalid ones, run alone
 * after the lines before them have finished.
 */
import { isErrorCode, LatticeError } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import { AuthorNames } from "../session/author-names.ts";
import { firstWords } from "../commands/registry.ts";
import { needsJsonFields } from "../session/json-fields.ts";
import { isPaged } from "../session/method-pages.ts";
import { lateSignal } from "../process/late-signal.ts";
import { Output } from "../terminal/output.ts";
import { Progress } from "../terminal/progress.ts";
import { showAnswer } from "../line/run-line.ts";
import type { Session } from "../session/session.ts";
import { storeKey } from "../session/store-key.ts";
import { encodeRequest, type StoreMethod } from "../session/store-methods.ts";
import { tokenize } from "../line/tokenizer.ts";
import { hasInvalidBytes, type ScriptLine } from "./script-lines.ts";

const CALL_COUNT_MAX = 512;
const REQUEST_BYTES_MAX = 1 << 20;
/** After a signal, the lines that were sent get this long to finish, so that the script knows where it stopped. */
const GRACE_MS = 1_000;
/** A flag can change how a line runs, and a file may depend on the lines before it. */
const FLAG_OR_FILE = /^--|(^|=)@/;

interface Call {
  readonly method: StoreMethod;
  readonly message: Uint8Array;
  /** The number of lines before it in this request, including empty ones. */
  readonly offset: number;
}

interface Outcome {
  /** Lines that succeeded. If this is 0 and there is no error, the next line must run alone. */
  readonly doneCount: number;
  /** The error of the line after them. */
  readonly error?: unknown;
}

export class ScriptPipeline {
  readonly #session: Session;
  readonly #signal: AbortSignal;
  readonly #commandWords: ReadonlySet<string> = new Set(firstWords());
  /** Starts small, so that a script stops early if nobody reads its output. */
  #callCountMax = 2;

  constructor(session: Session, signal: AbortSignal) {
    this.#session = session;
    this.#signal = signal;
  }

  /** Runs as many lines from the index `from` on as fit into one request, and prints their output. */
  async run(lines: readonly ScriptLine[], from: number): Promise<Outcome> {
    const calls = this.#isUsable ? this.#collect(lines, from) : [];
    if (calls.length < 2) return { doneCount: 0 };
    let reply: daemon.PipelineReply;
    try {
      using _progress = new Progress(this.#session.options.console, calls[0]!.method.name);
      reply = await this.#send(calls);
    } catch (error) {
      return { doneCount: calls[0]!.offset, error };
    }
    this.#callCountMax = Math.min(CALL_COUNT_MAX, 2 * this.#callCountMax);
    const outcome = await this.#show(calls, reply);
    if (outcome.error !== undefined || !this.#signal.aborted) return outcome;
    const doneCount = Math.min(outcome.doneCount, lines.length - from - 1);
    return { doneCount, error: new LatticeError("cancelled", "the call was cancelled") };
  }

  /** The events of streams appear between the lines that cause them, so those lines run one by one. */
  get #isUsable(): boolean {
    const { options, subscriptions } = this.#session;
    return !options.unread.aborted && subscriptions.list().length === 0;
  }

  #collect(lines: readonly ScriptLine[], from: number): Call[] {
    const calls: Call[] = [];
    let bytes = 0;
    for (let at = from; at < lines.length && calls.length < this.#callCountMax; at++) {
      const call = this.#parse(lines[at]!.text);
      if (call === "empty" && calls.length > 0) continue;
      if (typeof call === "string") break;
      // A query that finds nothing stops the script, but is not an error for the node.
      if (call.method.kind === "command" && calls.at(-1)?.method.kind === "query") break;
      bytes += call.message.length;
      if (bytes > REQUEST_BYTES_MAX) break;
      calls.push({ ...call, offset: at - from });
    }
    return calls;
  }

  #parse(text: string): Omit<Call, "offset"> | "empty" | "alone" {
    if (text.length > REQUEST_BYTES_MAX) return "alone";
    try {
      const [name, ...all] = tokenize(text);
      if (name === undefined) return "empty";
      const method = this.#commandWords.has(name) ? undefined : this.#session.knownMethods?.get(name);
      if (method === undefined || method.kind === "stream" || isPaged(method)) return "alone";
      const end = all.includes("--") ? all.indexOf("--") : all.length;
      const words = all.slice(0, end);
      if (hasInvalidBytes(text) || words.some((word) => FLAG_OR_FILE.test(word))) return "alone";
      const given = { words, literal: all.slice(end + 1) };
      return needsJsonFields(method, given) ? "alone" : { method, message: encodeRequest(method, given) };
    } catch {
      // The line then runs alone, which reports the error with its line number.
      return "alone";
    }
  }

  async #send(calls: readonly Call[]): Promise<daemon.PipelineReply> {
    const { current, options } = this.#session;
    const request = {
      store: storeKey(current!),
      stale: options.stale,
      calls: calls.map(({ method, message }) => ({ method: method.rpc, message })),
    };
    using late = lateSignal(this.#signal, GRACE_MS);
    return await (await this.#session.client()).store.pipeline(request, { signal: late.signal });
  }

  async #show(
    calls: readonly Call[],
    { messages, warnings, errorCode, errorMessage }: daemon.PipelineReply,
  ): Promise<Outcome> {
    const { current, options } = this.#session;
    const names = new AuthorNames(await this.#session.client(), storeKey(current!), this.#signal);
    for (const [at, message] of messages.entries()) {
      const { method, offset } = calls[at]!;
      try {
        const answer = { reply: method.reply.fromBinary(message), warnings };
        await showAnswer(new Output(options.console, options), { method, answer, names });
      } catch (error) {
        return { doneCount: offset, error };
      }
    }
    const doneCount = calls[messages.length]?.offset ?? calls.at(-1)!.offset + 1;
    if (errorCode === "") return { doneCount };
    return {
      doneCount,
      error: new LatticeError(isErrorCode(errorCode) ? errorCode : "internal", errorMessage),
    };
  }
}
