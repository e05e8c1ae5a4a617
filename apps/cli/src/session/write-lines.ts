/**
 * `--lines`: calls a command once for each line of the input, as the lines arrive.
 *
 * Invariants
 *  1. The written lines are always the first ones of the input, in their order.
 *  2. An error says how many they are. If the node has not answered a request, it also names the lines of that.
 */
import { createReadStream, openSync } from "node:fs";
import { counted, isErrorCode, LatticeError } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import type { LatticeClient } from "@lattice/rpc";
import { errorText, UsageError } from "../errors.ts";
import type { ArgumentWords } from "../fields/arguments.ts";
import { unreadableFile } from "../fields/bytes.ts";
import { inputLines } from "../files/input-lines.ts";
import type { Context } from "../line/context.ts";
import { lateSignal } from "../process/late-signal.ts";
import { storeKey } from "./store-key.ts";
import type { StoreMethod } from "./store-methods.ts";
import { itemsUntilAborted } from "./subscriptions.ts";

const CALL_COUNT_MAX = 2048;
const REQUEST_BYTES_MAX = 1 << 20;
/** After a signal, the lines that were sent get this long to finish, so that the command knows where it stopped. */
const GRACE_MS = 5_000;
/** A request that fails with one of these has had no effect. */
const REFUSALS: ReadonlySet<string> = new Set(["invalid-argument", "too-large", "permission-denied"]);

export async function writeLines(context: Context, method: StoreMethod, given: ArgumentWords): Promise<void> {
  const { output, signal } = context;
  const store = storeKey(await context.store());
  const writer = new LineWriter(context, { client: await context.client(), store, method });
  const input = openInput(context, method, given);
  using _windingUp = context.allowWindingUp();
  try {
    for await (const lines of itemsUntilAborted(inputLines(input), signal)) await writer.write(lines);
    if (signal.aborted) throw new LatticeError("cancelled", "interrupted");
  } catch (error) {
    throw writer.withOutcome(error);
  }
  if (output.json) output.document({ count: writer.writtenCount });
}

function openInput(
  { session, progress }: Context,
  { name }: StoreMethod,
  { words, literal = [] }: ArgumentWords,
): AsyncIterable<Uint8Array> {
  const [word = "-", ...others] = words;
  if (others.length + literal.length > 0 || (word !== "-" && !word.startsWith("@")))
    throw new UsageError("--lines reads standard input or one @FILE", `${name} --lines [@FILE]`);
  if (word !== "-") return openFile(word.slice(1));
  const { streams } = session.options;
  if (streams === undefined)
    throw new UsageError("--lines reads standard input only for a single command: name a file as @FILE");
  // The progress would overwrite what the user types.
  if (streams.input.isTTY === true) progress(undefined);
  return streams.input;
}

function openFile(path: string): AsyncIterable<Uint8Array> {
  try {
    return createReadStream(path, { fd: openSync(path, "r") });
  } catch (error) {
    throw unreadableFile(path, { name: "--lines", error });
  }
}

interface Target {
  readonly client: LatticeClient;
  readonly store: string;
  readonly method: StoreMethod;
}

class LineWriter {
  writtenCount = 0;
  readonly #context: Context;
  readonly #target: Target;
  readonly #warned = new Set<string>();
  /** The lines that the node has got, but not answered. */
  #unansweredCount = 0;
  #hasPipeline = true;

  constructor(context: Context, target: Target) {
    this.#context = context;
    this.#target = target;
  }

  /** Resolves when the lines are on disk, or early after a signal. */
  async write(lines: readonly Uint8Array[]): Promise<void> {
    const firstCount = this.writtenCount;
    while (this.writtenCount - firstCount < lines.length && !this.#context.signal.aborted) {
      const messages = this.#requestsFor(lines, this.writtenCount - firstCount);
      this.#unansweredCount = messages.length;
      const reply = await this.#send(messages);
      this.#unansweredCount = 0;
      this.writtenCount += reply.messages.length;
      this.#report(reply);
    }
  }

  /** Adds what is written, and how to go on. */
  withOutcome(cause: unknown): LatticeError {
    const { code } = LatticeError.from(cause);
    const doubtfulCount = REFUSALS.has(code) ? 0 : this.#unansweredCount;
    const outcome = outcomeText({ writtenCount: this.writtenCount, doubtfulCount });
    return new LatticeError(code, `line ${this.writtenCount + 1}: ${errorText(cause)}; ${outcome}`, {
      cause,
    });
  }

  /** Encodes as many lines from the index `from` on as fit into one request. */
  #requestsFor(lines: readonly Uint8Array[], from: number): Uint8Array[] {
    const { request } = this.#target.method;
    const messages: Uint8Array[] = [];
    let bytes = 0;
    for (const content of lines.slice(from, from + (this.#hasPipeline ? CALL_COUNT_MAX : 1))) {
      messages.push(request.toBinary({ content }));
      bytes += content.length;
      if (bytes >= REQUEST_BYTES_MAX) break;
    }
    return messages;
  }

  async #send(messages: readonly Uint8Array[]): Promise<daemon.PipelineReply> {
    const { client, store, method } = this.#target;
    const none = { messages: [], errorCode: "", errorMessage: "", warnings: [] };
    using late = lateSignal(this.#context.signal, GRACE_MS);
    const options = { signal: late.signal };
    if (!this.#hasPipeline) {
      const reply = await client.dynamic.call({ store, method: method.rpc, message: messages[0]! }, options);
      return { ...none, messages: [reply.message], warnings: reply.warnings };
    }
    try {
      const calls = messages.map((message) => ({ method: method.rpc, message }));
      return await client.store.pipeline({ store, calls }, options);
    } catch (error) {
      if (LatticeError.from(error).code !== "unimplemented") throw error;
      // A cluster takes one call at a time.
      this.#hasPipeline = false;
      return none;
    }
  }

  /** Throws the error of a line that the node has refused. */
  #report({ warnings, errorCode, errorMessage }: daemon.PipelineReply): void {
    this.#context.progress(`${counted(this.writtenCount, "line")} written`);
    for (const text of warnings) {
      if (!this.#warned.has(text)) this.#context.output.warn(text);
      this.#warned.add(text);
    }
    if (errorCode !== "")
      throw new LatticeError(isErrorCode(errorCode) ? errorCode : "internal", errorMessage);
  }
}

function outcomeText({
  writtenCount,
  doubtfulCount,
}: {
  writtenCount: number;
  doubtfulCount: number;
}): string {
  const next = writtenCount + 1;
  const written = `${spanText(1, writtenCount)} ${writtenCount === 1 ? "is" : "are"} written`;
  if (doubtfulCount === 0)
    return writtenCount === 0
      ? "no line is written"
      : `${written}, and no later one: continue from line ${next}`;
  const doubtful = `${spanText(next, writtenCount + doubtfulCount)} may be written`;
  const known = writtenCount === 0 ? doubtful : `${written}, and ${doubtful}`;
  return `${known}: look at the end of the store before you send the rest`;
}

function spanText(first: number, last: number): string {
  return first === last ? `line ${first}` : `lines ${first} to ${last}`;
}
