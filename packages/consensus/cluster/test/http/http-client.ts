/** A client for the plain requests of a member on loopback. */
import { once } from "node:events";
import { request as requestHttp, type IncomingMessage } from "node:http";
import { request as requestHttps, type RequestOptions } from "node:https";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import type { ClusterMember } from "../../src/index.ts";

export const base64 = (value: string): string => Buffer.from(value).toString("base64");

export interface Answer {
  readonly status: number;
  readonly headers: IncomingMessage["headers"];
  readonly text: string;
}

export interface JsonStream extends Disposable {
  send(request: object | string): void;
  /** The next line, or undefined at the end. */
  next(): Promise<unknown>;
}

export class HttpClient {
  readonly #options: RequestOptions;

  /** With `ca` in the options, it uses TLS. */
  constructor({ ports }: ClusterMember, options: RequestOptions = {}) {
    this.#options = { host: "127.0.0.1", port: ports.client, agent: false, ...options };
  }

  /** Sends a GET, or a POST if there is a body. */
  async ask(
    path: string,
    body?: object | string,
    headers: Readonly<Record<string, string>> = {},
  ): Promise<Answer> {
    const request = this.#open({ path, method: body === undefined ? "GET" : "POST", headers });
    request.end(typeof body === "object" ? JSON.stringify(body) : body);
    const [response] = (await once(request, "response")) as [IncomingMessage];
    return { status: response.statusCode!, headers: response.headers, text: await text(response) };
  }

  /** Returns the status and the text. */
  async line(...args: Parameters<HttpClient["ask"]>): Promise<string> {
    const answer = await this.ask(...args);
    return `${answer.status} ${answer.text}`;
  }

  /** Calls the gateway. Throws unless the call succeeds. */
  async call(route: string, body: object | string = {}, headers = {}): Promise<Record<string, unknown>> {
    const answer = await this.ask(`/v3/${route}`, body, headers);
    if (answer.status !== 200) throw new Error(answer.text);
    return JSON.parse(answer.text) as Record<string, unknown>;
  }

  stream(route: string): JsonStream {
    const request = this.#open({ path: `/v3/${route}`, method: "POST" });
    const lines = (once(request, "response") as Promise<[IncomingMessage]>).then(([input]) =>
      createInterface({ input })
        .on("error", () => {})
        [Symbol.asyncIterator](),
    );
    return {
      send: (message) => void request.write(typeof message === "object" ? JSON.stringify(message) : message),
      next: async () => {
        const line = await (await lines).next();
        return line.done === true ? undefined : (JSON.parse(line.value) as unknown);
      },
      [Symbol.dispose]: () => void request.destroy(),
    };
  }

  /** Returns the values of `/metrics` by name with labels. */
  async metrics(): Promise<Record<string, number>> {
    const samples = (await this.ask("/metrics")).text.matchAll(/^([^#\n].*) (\S+)$/gm);
    return Object.fromEntries(Array.from(samples, ([, name, value]) => [name!, Number(value)]));
  }

  #open(options: RequestOptions) {
    const open = this.#options.ca === undefined ? requestHttp : requestHttps;
    return open({ ...this.#options, ...options }).on("error", () => {});
  }
}
