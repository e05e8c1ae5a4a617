/** A real server with fake handlers. */
import { request as openRequest, type IncomingHttpHeaders, type OutgoingHttpHeaders } from "node:http";
import { buffer } from "node:stream/consumers";
import type { LatticeClient } from "@lattice/rpc";
import { httpClient, type HttpClientOptions } from "@lattice/http-client";
import { onTestFinished } from "vitest";
import { fakeHandlers, type FakeMethods } from "../../../../test/harness/nodes/fake-handlers.ts";
import { serveHttp, type HttpServer } from "../src/index.ts";
import { type ServeHttpOptions } from "../src/serve-http.ts";

export const TOKEN = "x".repeat(43);
export const NODE_STATUS = "/api/lattice.daemon.v1.NodeService/GetStatus";

export interface Answer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly bytes: Buffer;
  readonly text: string;
  /** The parsed body, if it is JSON. */
  readonly json: Record<string, unknown>;
}

export interface Ask {
  readonly method?: string;
  /** Additional headers; may override `Host`. */
  readonly headers?: OutgoingHttpHeaders;
  readonly body?: string | Uint8Array;
  /** Default: 127.0.0.1. */
  readonly host?: string;
}

export class Served {
  readonly server: HttpServer;

  constructor(server: HttpServer) {
    this.server = server;
  }

  get host(): string {
    return `localhost:${this.server.port}`;
  }

  get origin(): string {
    return `http://${this.host}`;
  }

  /** Sends a request without any default headers except `Host`. */
  async ask(
    path: string,
    { method = "GET", headers = {}, body, host = "127.0.0.1" }: Ask = {},
  ): Promise<Answer> {
    const { promise, resolve, reject } = Promise.withResolvers<Answer>();
    const request = openRequest(
      { host, port: this.server.port, path, method, headers: { host: this.host, ...headers }, agent: false },
      (response) => {
        buffer(response).then((bytes) => {
          const text = bytes.toString();
          const isJson = /\/(problem\+)?json\b/.test(response.headers["content-type"] ?? "");
          const json = isJson && method !== "HEAD" ? (JSON.parse(text) as Record<string, unknown>) : {};
          resolve({ status: response.statusCode!, headers: response.headers, bytes, text, json });
        }, reject);
      },
    );
    request.on("error", reject);
    request.end(body);
    return promise;
  }

  /** Calls a method in JSON, with the token. */
  call(method: string, body: unknown = {}, { headers = {}, ...ask }: Ask = {}): Promise<Answer> {
    return this.ask(`/api/${method}`, {
      method: "POST",
      body: JSON.stringify(body),
      ...ask,
      headers: { authorization: `Bearer ${TOKEN}`, "content-type": "application/json", ...headers },
    });
  }

  client(options: HttpClientOptions = {}): LatticeClient {
    const client = httpClient({ url: this.server.url, token: TOKEN, ...options });
    onTestFinished(() => client.close());
    return client;
  }

  /** Opens a login link and returns the cookie. */
  async cookie(): Promise<string> {
    const link = new URL(this.server.link());
    const { headers } = await this.ask(link.pathname + link.search);
    return headers["set-cookie"]![0]!.split(";", 1)[0]!;
  }
}

export async function serve(
  methods: FakeMethods = {},
  options: Partial<ServeHttpOptions> = {},
): Promise<Served> {
  const server = await serveHttp({
    port: 0,
    token: TOKEN,
    handlers: fakeHandlers(methods),
    types: [],
    ...options,
  });
  onTestFinished(() => server.close());
  return new Served(server);
}
