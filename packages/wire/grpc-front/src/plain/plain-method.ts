/** Serves plain requests over HTTP/2 as streaming calls without gRPC's framing, so that the same limits apply. */
import { foregroundTimers, waitAtMost } from "@lattice/model/internal/waiting";
import type { GrpcFrontOptions, Method } from "../front.ts";
import type { GrpcCall } from "../grpc-call.ts";
import type { HttpExchange } from "./exchange.ts";
import { SKIP_BODY_MS } from "./limits.ts";

/** Returns undefined if the server has no handler for plain requests. */
export function plainMethodOf({ http, tls }: GrpcFrontOptions): Method | undefined {
  if (http === undefined) return undefined;
  const serve = async (call: GrpcCall): Promise<void> => {
    await http(exchangeOf(call, tls !== undefined));
    // Ending the response first would reset the stream, and curl then discards the response.
    if (!call.hasClientEnded) await waitAtMost(foregroundTimers, SKIP_BODY_MS, call.skipRequests());
  };
  return { kind: "stream", handle: (call) => serve(call as GrpcCall) };
}

function exchangeOf(call: GrpcCall, isSecure: boolean): HttpExchange {
  const { metadata, remote, commonName, signal } = call;
  const method = metadata.get(":method")!;
  return {
    ...{ method, remote, isSecure, commonName, signal },
    target: call.path,
    headers: {
      get: (name) => (name === "host" ? metadata.get(":authority") : undefined) ?? metadata.get(name),
    },
    body: call.requests,
    respond: (head) => call.respond(head),
    send: (part) => method === "HEAD" || part.length === 0 || call.send(part),
    drained: () => call.drained(),
    takeSlot: () => call.takeSlot(),
  };
}
