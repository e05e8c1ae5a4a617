/** Handles calls to `/api/SERVICE/METHOD`. */
import { setPosition } from "@lattice/rpc";
import { LatticeError } from "@lattice/model";
import { decodeBase64url } from "./encoding/base64url.ts";
import { atOf } from "./at-parameter.ts";
import type { BodyReader } from "./body-reader.ts";
import { deadlineOf } from "./deadline.ts";
import type { Endpoint, EndpointCall, Endpoints } from "./endpoints.ts";
import { eventStream } from "./event-stream.ts";
import { header, requireMethod, sendBytes, type Exchange } from "./exchange.ts";
import {
  BODY_BYTES_MAX,
  MEDIA_TYPES,
  queryEncoding,
  replyEncoding,
  requestCompression,
  requestEncoding,
  requireEventStream,
  type Encoding,
} from "./encoding/media.ts";
import { decodeBody, decodeQuery, encodeBody } from "./encoding/message-codec.ts";
import { HttpError, type Problem } from "./problem.ts";
import { sendStream } from "./stream.ts";
import { waitOf } from "./wait-header.ts";
import { warnIn } from "./warning-header.ts";

export const API_PATH = "/api/";

const POST_PARAMETERS = ["store", "at"];
const GET_PARAMETERS = [...POST_PARAMETERS, "message", "encoding"];

export interface ApiOptions {
  readonly endpoints: Endpoints;
  readonly bodies: BodyReader;
  readonly heartbeatMs: number;
  readonly stallMs: number;
}

export class Api {
  readonly #options: ApiOptions;

  constructor(options: ApiOptions) {
    this.#options = options;
  }

  /** Throws `not-found`. */
  endpoint({ path }: Exchange): Endpoint {
    const [service, method, ...rest] = path.slice(API_PATH.length).split("/");
    if (method === undefined || rest.length > 0) {
      throw new LatticeError(
        "not-found",
        "use POST /api/SERVICE/METHOD; /api/openapi.json lists all methods",
      );
    }
    return this.#options.endpoints.find(service!, method);
  }

  /**
   * Answers the call. Returns the problem if a stream fails after its first event; throws all other errors.
   */
  async call(exchange: Exchange, endpoint: Endpoint, signal: AbortSignal): Promise<Problem | undefined> {
    if (endpoint.isSafe) requireMethod(exchange, "POST", "GET");
    else requireMethod(exchange, "POST");
    checkQuery(exchange);
    using deadline = deadlineOf(exchange, signal);
    const { message, encoding } = await this.#requestOf(exchange, endpoint);
    const call = {
      signal: deadline.signal,
      store: exchange.query.get("store") ?? "",
      wait: waitOf(exchange),
      atMs: atOf(exchange),
      onWarnings: warnIn(exchange),
    };
    if (endpoint.method.serverStreaming) {
      resume(exchange, endpoint, message);
      return await this.#stream(exchange, endpoint, { message, encoding, call });
    }
    const accepted = replyEncoding(exchange, encoding);
    const reply = encodeBody(endpoint.method.O, await endpoint.unary(message, call), accepted);
    sendBytes(exchange, MEDIA_TYPES[accepted], reply);
    return undefined;
  }

  async #requestOf(
    exchange: Exchange,
    { method: { I } }: Endpoint,
  ): Promise<{ message: object; encoding: Encoding }> {
    const { request, query } = exchange;
    if (request.method === "GET") {
      const encoding = queryEncoding(exchange);
      return { message: decodeQuery(I, query.get("message") ?? "", encoding), encoding };
    }
    const encoding = requestEncoding(exchange);
    const compression = requestCompression(exchange);
    const { bodies } = this.#options;
    const sent = await bodies.read(exchange, BODY_BYTES_MAX[encoding]);
    const body = await bodies.decompress(sent, compression, BODY_BYTES_MAX[encoding]);
    return { message: decodeBody(I, body, encoding), encoding };
  }

  async #stream(exchange: Exchange, endpoint: Endpoint, called: Called): Promise<Problem | undefined> {
    requireEventStream(exchange);
    const { heartbeatMs, stallMs } = this.#options;
    const format = eventStream(endpoint.method.O, called.encoding);
    const { signal } = called.call;
    const events = endpoint.stream(called.message, called.call);
    return await sendStream(exchange.response, events, { format, heartbeatMs, stallMs, signal });
  }
}

interface Called {
  readonly message: object;
  readonly encoding: Encoding;
  readonly call: EndpointCall;
}

/** A call that ignored a parameter such as `dry_run=true` would do something else than was asked. */
function checkQuery({ request, query }: Exchange): void {
  const isGet = request.method === "GET";
  const known = isGet ? GET_PARAMETERS : POST_PARAMETERS;
  for (const name of query.keys()) {
    if (!known.includes(name)) {
      const place = isGet ? "?message=JSON" : "the body";
      const text = `a call has no parameter ${JSON.stringify(name)}: send the fields of the request in ${place}`;
      throw new LatticeError("invalid-argument", text);
    }
    if (query.getAll(name).length > 1)
      throw new LatticeError("invalid-argument", `the parameter ${name} is given twice: send it once`);
  }
}

/**
 * Copies the `Last-Event-ID` of a reconnecting browser into the request. Throws if the method cannot resume.
 */
function resume(exchange: Exchange, { method }: Endpoint, message: object): void {
  const position = header(exchange, "last-event-id") ?? "";
  if (position === "") return;
  const bytes = decodeBase64url(position);
  if (bytes === undefined) {
    throw new HttpError(400, "invalid-argument", "Last-Event-ID is not a position in a stream of this node");
  }
  setPosition(method.I, message, bytes);
}
