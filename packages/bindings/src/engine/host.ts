/**
 * The two functions between a bare engine and its host. Each takes one array: a name, then values. The script calls `host` with:
 *
 *     sql STATEMENT VALUES        returns the rows
 *     random COUNT                returns secure random bytes
 *     now                         returns the milliseconds of a clock that nobody sets
 *     wake MS                     replaces the host's one timer
 *     connect SOCKET URL          opens a WebSocket; also send SOCKET BYTES, and close SOCKET
 *     answer CALL JSON BYTES      see calls.ts
 *     inflate BYTES LIMIT         returns null unless that is exactly one valid stream of raw DEFLATE
 *     log TEXT
 *     readKey, writeKey           if the host has a `KeyStore`; writing null deletes
 *     sha256, seal, open          if it has `Cryptography`
 *
 * The host calls `receive`, never from within `host`, with:
 *
 *     wake
 *     opened SOCKET               also data SOCKET BYTES, and closed SOCKET
 *     call CALL JSON BYTES        also cancel CALL
 */
type Value = string | number | Uint8Array | null | readonly Value[];

const engine = globalThis as unknown as Record<"host" | "receive", (message: readonly Value[]) => unknown>;
const handlers: Record<string, (...values: never[]) => void> = {};

export function host<Result = void>(...message: readonly Value[]): Result {
  return engine.host(message) as Result;
}

export function onMessages(more: typeof handlers): void {
  Object.assign(handlers, more);
}

export function log(...parts: readonly unknown[]): void {
  host(
    "log",
    parts.map((part) => (part instanceof Error ? `${part.message}\n${part.stack}` : part)).join(" "),
  );
}

engine.receive = ([name, ...values]) => {
  try {
    handlers[name as string]!(...(values as never[]));
  } catch (error) {
    log(error);
  }
};
