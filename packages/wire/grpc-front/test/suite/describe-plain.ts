import { once } from "node:events";
import { readFileSync } from "node:fs";
import { request as requestHttp, type IncomingMessage } from "node:http";
import { connect as connectHttp2 } from "node:http2";
import { request as requestHttps } from "node:https";
import { connect } from "node:net";
import { join } from "node:path";
import type { Readable, Writable } from "node:stream";
import { buffer, text } from "node:stream/consumers";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { CallCounts, GrpcCode, GrpcError, type HttpHandler, type OpenFront } from "../../src/index.ts";
import { GrpcClient } from "../grpc-client.ts";
import { aborted, ECHO, opened } from "./opened.ts";

const pem = (name: string): Buffer => readFileSync(join(import.meta.dirname, "..", "certificates", name));
const ca = pem("authority.crt");
const TLS = { key: pem("server.key"), cert: pem("server.crt"), clientCa: ca };
const ALICE = { ca, key: pem("alice.key"), cert: pem("alice.crt"), servername: "localhost" };
const OK = { status: 200, headers: {} };

interface Asked {
  readonly request: Writable;
  readonly response: Promise<{ readonly status: unknown; readonly tag: unknown; readonly body: Readable }>;
}

function askHttp1(port: number, tls?: object): Asked {
  const options = {
    host: "127.0.0.1",
    port,
    method: "POST",
    path: "/a?b",
    headers: { host: "h" },
    agent: false,
  };
  const request = tls ? requestHttps({ ...options, ...tls }) : requestHttp(options);
  request.on("error", () => {}).flushHeaders();
  const response = (once(request, "response") as Promise<[IncomingMessage]>).then(([body]) => {
    return { status: body.statusCode, tag: body.headers["x-tag"], body };
  });
  return { request, response };
}

function askHttp2(port: number, tls?: object): Asked {
  const session = connectHttp2(`${tls ? "https" : "http"}://127.0.0.1:${port}`, tls).on("error", () => {});
  const body = session.request({ ":method": "POST", ":path": "/a?b", ":authority": "h" });
  body.on("error", () => {}).on("close", () => session.close());
  const response = (once(body, "response") as Promise<[Record<string, unknown>]>).then(([headers]) => {
    return { status: headers[":status"], tag: headers["x-tag"], body };
  });
  return { request: body, response };
}

const WAYS = [
  { name: "HTTP/1.1", ask: askHttp1, client: undefined },
  { name: "HTTP/1.1 with TLS", ask: askHttp1, client: { ...ALICE, ALPNProtocols: ["http/1.1"] } },
  { name: "HTTP/1.1 with TLS but no ALPN", ask: askHttp1, client: { ...ALICE, ALPNProtocols: [] } },
  { name: "HTTP/2", ask: askHttp2, client: undefined },
  { name: "HTTP/2 with TLS", ask: askHttp2, client: ALICE },
];

const echo: HttpHandler = async (exchange) => {
  const { method, target, headers, isSecure, commonName } = exchange;
  const tag = `${method} ${target} ${headers.get("host")} ${isSecure} ${commonName}`;
  exchange.respond({ status: 201, headers: { "x-tag": tag } });
  for await (const part of exchange.body) if (!exchange.send(part)) await exchange.drained();
};

export function describePlain(open: OpenFront): void {
  describe.each(WAYS)("plain requests over $name", ({ ask, client }) => {
    const serve = (http: HttpHandler) => opened(open, {}, { http, ...(client && { tls: TLS }) });

    it("reach the handler, with bodies larger than all windows", async () => {
      await using front = await serve(echo);
      const { request, response } = ask(front.port, client);
      const sent = Buffer.alloc(5 << 20, "abcdefg");
      request.end(sent);
      const { status, tag, body } = await response;
      expect([status, tag]).toEqual([201, `POST /a?b h ${client ? "true alice" : "false undefined"}`]);
      expect((await buffer(body)).equals(sent)).toBe(true);
    });

    it("can be answered before their body ends", async () => {
      await using front = await serve(async (exchange) => {
        exchange.respond({ status: 413, headers: {} });
        exchange.send(Buffer.from("too large"));
      });
      const { request, response } = ask(front.port, client);
      request.write("more");
      const { status, body } = await response;
      expect([status, String(await once(body, "data"))]).toEqual([413, "too large"]);
      request.destroy();
    });

    it("abort the handler when the client leaves", async () => {
      const left = Promise.withResolvers<Error>();
      await using front = await serve(async (exchange) => {
        exchange.respond(OK);
        exchange.send(Buffer.from("hello"));
        left.resolve(await aborted(exchange.signal));
      });
      const { request, response } = ask(front.port, client);
      request.end();
      (await response).body.destroy();
      expect(await left.promise).toMatchObject({ code: GrpcCode.CANCELLED });
    });

    it("do not look complete if the handler fails", async () => {
      const seen = Promise.withResolvers<void>();
      await using front = await serve(async (exchange) => {
        exchange.respond(OK);
        exchange.send(Buffer.from("half"));
        await seen.promise;
        throw new Error("broken");
      });
      const { request, response } = ask(front.port, client);
      request.end();
      const { body } = await response;
      seen.resolve();
      await expect(text(body)).rejects.toThrow(/aborted|INTERNAL_ERROR/);
    });

    it("may finish while the server closes", async () => {
      const front = await serve(echo);
      const { request, response } = ask(front.port, client);
      request.write("one ");
      const { body } = await response;
      const closed = front.close({ graceMs: 1_000_000 });
      request.end("two");
      expect(await text(body)).toBe("one two");
      await closed;
    });

    it("are cut off after the grace period", async () => {
      const front = await serve(echo);
      const { request, response } = ask(front.port, client);
      request.write("one");
      const cut = text((await response).body).catch(() => "cut");
      await front.close({ graceMs: 0 });
      expect(await cut).toBe("cut");
    });
  });

  describe("with a handler for plain requests", () => {
    it("serves gRPC on the same port, and counts its calls", async () => {
      const counts = new CallCounts();
      const handle = (request: Uint8Array): Uint8Array => {
        if (request.length === 0) throw new GrpcError(GrpcCode.NOT_FOUND, "nothing");
        return request.subarray(1);
      };
      await using front = await opened(open, { [ECHO]: { kind: "unary", handle, counts } }, { http: echo });
      using client = new GrpcClient(front.port);
      expect(String((await client.unary(ECHO, Buffer.from("abc"))).response)).toBe("bc");
      await client.unary(ECHO);
      expect(counts).toMatchObject({ started: 2, received: 2, receivedBytes: 3, sent: 1, sentBytes: 2 });
      expect([counts.handled[GrpcCode.OK], counts.handled[GrpcCode.NOT_FOUND]]).toEqual([1, 1]);
    });

    it.each([askHttp1, askHttp2])("refuses clients with an invalid certificate (%o)", async (ask) => {
      await using front = await opened(open, {}, { http: echo, tls: TLS });
      const { request, response } = ask(front.port, {
        ...ALICE,
        key: pem("mallory.key"),
        cert: pem("mallory.crt"),
      });
      request.end("x");
      const closed = new Promise((resolve) => request.on("close", resolve));
      expect(await Promise.race([response.catch(() => undefined), closed])).toBeUndefined();
    });

    it("lets a client of HTTP/2 finish a body that the handler does not read", async () => {
      vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
      onTestFinished(() => void vi.useRealTimers());
      const http: HttpHandler = async (exchange) => {
        exchange.respond({ status: 404, headers: {} });
        exchange.send(Buffer.from("nothing"));
      };
      await using front = await opened(open, {}, { http });
      const { request, response } = askHttp2(front.port);
      const { body } = await response;
      const failure = await new Promise((resolve) => request.write(Buffer.alloc(5 << 20), resolve));
      expect(failure ?? undefined).toBeUndefined();
      expect(body).toMatchObject({ closed: false });
      request.end();
      expect(await text(body)).toBe("nothing");
      vi.useRealTimers();
    });

    it("closes without waiting for idle and silent connections", async () => {
      const front = await opened(open, {}, { http: echo });
      const silent = connect(front.port, "127.0.0.1");
      const idle = connect(front.port, "127.0.0.1");
      onTestFinished(() => void silent.destroy());
      silent.on("error", () => {});
      idle.write("GET / HTTP/1.1\r\nhost: h\r\n\r\n");
      expect(String(await once(idle, "data"))).toMatch(/^HTTP\/1.1 201 /);
      await Promise.all([front.close({ graceMs: 1_000_000 }), once(idle, "close")]);
    });
  });
}
