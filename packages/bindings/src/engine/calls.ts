/**
 * Lets a host call the objects of `@lattice/app` and `@lattice/handle` by name, so it has no API of its own to follow.
 *
 * A call names an object and a path from it to a function or a live value. A promise gets one answer. A live value or a stream
 * gets one for each state or item, until it is cancelled. With the option `onProgress: true`, answers `{ progress }` come first.
 */
import { LatticeError, problemOf, type Live } from "@lattice/app";
import { host, onMessages } from "./host.ts";

interface Call {
  readonly object: number;
  readonly path: readonly string[];
  /** Bytes come before these. Null stands for undefined, also as a member of an argument. */
  readonly arguments: readonly unknown[];
  /** Whether the last argument has options with a `signal`. */
  readonly hasSignal?: boolean;
}

type Answer = { readonly isLast: boolean } & ({ readonly value: unknown } | { readonly error: object });

const objects = new Map<number, object>();
const running = new Map<number, AbortController>();
let lastObject = 0;

/** Returns what the host gets in place of an object. A call of its `close` ends that. */
export function lend<Facts extends object>(object: object, facts?: Facts): { readonly object: number } {
  objects.set(++lastObject, object);
  return { ...facts, object: lastObject };
}

/** The root is object 0. */
export function serve(root: object): void {
  objects.set(0, root);
  onMessages({
    call(id: number, json: string, bytes: Uint8Array | null) {
      const ended = new AbortController();
      running.set(id, ended);
      const answer = (value: unknown, isLast = false): void => send(id, { value: value ?? null, isLast });
      run(JSON.parse(json) as Call, { bytes, signal: ended.signal, answer })
        .then((value) => answer(value, true))
        .catch((cause: unknown) => {
          const error = LatticeError.from(cause);
          const { code, message, details } = error;
          send(id, { error: { code, message, details, problem: problemOf(error) }, isLast: true });
        })
        .finally(() => {
          running.delete(id);
          // Signals that depend on this one are freed only then.
          ended.abort();
        });
    },
    cancel: (id: number) => running.get(id)?.abort(),
  });
}

async function run(
  call: Call,
  {
    bytes,
    signal,
    answer,
  }: { bytes: Uint8Array | null; signal: AbortSignal; answer: (value: unknown) => void },
): Promise<unknown> {
  let owner: unknown = undefined;
  let found: unknown = objects.get(call.object);
  if (found === undefined) throw new LatticeError("closed", "that is closed: open it again");
  for (const name of call.path) {
    owner = found;
    found = Reflect.get(found as object, name);
    if (found === undefined) throw new LatticeError("not-found", `there is no ${call.path.join(".")}`);
  }
  const given = [...(bytes ? [bytes] : []), ...call.arguments.map(withoutNull)];
  if (call.hasSignal === true) {
    const options = Object.assign(given.at(-1) as { onProgress?: unknown }, { signal });
    if (options.onProgress === true) options.onProgress = (progress: unknown) => answer({ progress });
  }
  if (call.path.join() === "close") objects.delete(call.object);
  const result: unknown = typeof found === "function" ? await Reflect.apply(found, owner, given) : found;
  if (typeof result !== "object" || result === null) return result;
  if (result instanceof Blob) return await result.bytes();
  if (typeof Reflect.get(result, "subscribe") === "function")
    return await follow(result as Live<unknown>, signal, answer);
  if (!(Symbol.asyncIterator in result)) return result;
  for await (const item of result as AsyncIterable<unknown>) answer(item);
  return undefined;
}

function follow(live: Live<unknown>, signal: AbortSignal, answer: (value: unknown) => void): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const show = (): void => {
    const { value, isReady, error } = live.getSnapshot();
    if (error !== undefined) reject(error);
    else if (isReady) answer(value);
  };
  const stop = live.subscribe(show);
  signal.addEventListener("abort", () => resolve());
  if (signal.aborted) resolve();
  show();
  return promise.finally(stop);
}

function withoutNull(given: unknown): unknown {
  if (typeof given !== "object" || Array.isArray(given)) return given;
  return given
    ? Object.fromEntries(Object.entries(given).map(([name, value]) => [name, value ?? undefined]))
    : undefined;
}

function send(id: number, answer: Answer): void {
  const bytes = "value" in answer && answer.value instanceof Uint8Array ? answer.value : null;
  host("answer", id, JSON.stringify(bytes ? { ...answer, value: null } : answer, plain), bytes);
}

function plain(_name: string, value: unknown): unknown {
  if (typeof value !== "object" || value === null) return typeof value === "bigint" ? Number(value) : value;
  if (value instanceof Map) return Object.fromEntries(value);
  if (!("$heldBy" in value) || Object.hasOwn(value, "$heldBy")) return value;
  // A row has these from its prototype.
  const { $author, $created, $updated, $conflicts } = value as Record<string, unknown>;
  return { ...value, $author, $created, $updated, $conflicts };
}
