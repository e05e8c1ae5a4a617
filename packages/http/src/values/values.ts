/** Reads and writes the values of key-value stores as they are, without JSON: `/stores/STORE/keys/KEY`. */
import { LatticeError, toHex, type FileRef } from "@lattice/model";
import type { BodyReader } from "../body-reader.ts";
import { isKnown, writeConditionOf } from "../conditions.ts";
import { deadlineOf } from "../deadline.ts";
import type { EndpointCall, Endpoints } from "../endpoints.ts";
import { header, requireMethod, type Exchange } from "../exchange.ts";
import { HttpError } from "../problem.ts";
import { waitOf } from "../wait-header.ts";
import { FileValues } from "./file-values.ts";
import { versionOf, type KeyAddress } from "./key-address.ts";
import { guessType } from "./value-type.ts";

/** Any store type with this service has keys and values. */
const SERVICE = "lattice.kvstore.v1.KvStore";

/** A browser that shows a value directly must not run it as a part of the page. */
const CONTENT_SECURITY_POLICY = "default-src 'none'; frame-ancestors 'none'; sandbox";

interface KeyVersion {
  readonly key: Uint8Array;
  /** Undefined for the current value. */
  readonly version: string | undefined;
}

interface Head extends Content {
  readonly hash: Uint8Array;
}

interface Content {
  /** Undefined for a deletion. */
  readonly value?: Uint8Array;
  readonly file?: FileRef;
}

export class Values {
  readonly #endpoints: Endpoints;
  readonly #files: FileValues;

  constructor(endpoints: Endpoints, bodies: BodyReader) {
    this.#endpoints = endpoints;
    this.#files = new FileValues(endpoints, bodies);
  }

  async handle(exchange: Exchange, { store, key }: KeyAddress, signal: AbortSignal): Promise<void> {
    requireMethod(exchange, "GET", "HEAD", "PUT", "DELETE");
    const version = versionOf(exchange);
    using deadline = deadlineOf(exchange, signal);
    const call = { store, signal: deadline.signal, wait: waitOf(exchange) };
    const { method } = exchange.request;
    if (method === "PUT" || method === "DELETE") await this.#write(exchange, key, call);
    else await this.#read(exchange, { key, version }, call);
  }

  async #read(exchange: Exchange, { key, version }: KeyVersion, call: EndpointCall): Promise<void> {
    const { request, response } = exchange;
    const heads = version === undefined ? await this.#heads(key, call) : [];
    const shown =
      version === undefined
        ? heads[0]
        : ((await this.#call("GetVersion", { key, version }, call)) as Content);
    if (shown?.value === undefined) {
      // An unknown store has the same code.
      throw new LatticeError("not-found", "the store has no such key", { details: { missing: "key" } });
    }
    if (response.destroyed) return;
    const etag = version === undefined ? etagOf(heads[0]!.hash) : `"${version}"`;
    response.setHeader("etag", etag);
    response.setHeader("cache-control", "no-store");
    response.setHeader("content-security-policy", CONTENT_SECURITY_POLICY);
    if (heads.length > 1) response.setHeader("lattice-conflict", "true");
    if (isKnown(exchange, etag)) return void response.writeHead(304).end();
    if (shown.file !== undefined)
      return await this.#files.send(exchange, { key, file: shown.file, etag }, call);
    response.writeHead(200, {
      "content-type": guessType(key, shown.value),
      "content-length": shown.value.length,
    });
    response.end(request.method === "HEAD" ? undefined : shown.value);
  }

  /** The visible one comes first. */
  async #heads(key: Uint8Array, call: EndpointCall): Promise<readonly Head[]> {
    return ((await this.#call("Inspect", { key }, call)) as { heads: readonly Head[] }).heads;
  }

  async #write(exchange: Exchange, key: Uint8Array, call: EndpointCall): Promise<void> {
    const isPut = exchange.request.method === "PUT";
    for (const name of ["content-encoding", "content-range"]) {
      if (header(exchange, name) === undefined) continue;
      throw new HttpError(400, "invalid-argument", `${name} is not supported: send the whole value as it is`);
    }
    const conditions = await this.#conditions(exchange, key, call);
    const value = isPut ? await this.#files.receive(exchange, call) : {};
    const request = { key, ...value, if: conditions };
    const { hash } = (await this.#call(isPut ? "Put" : "Delete", request, call).catch((error: unknown) => {
      throw failedCondition(error);
    })) as Pick<Head, "hash">;
    const { response } = exchange;
    if (response.destroyed) return;
    response.writeHead(204, { "cache-control": "no-store", ...(isPut ? { etag: etagOf(hash) } : {}) });
    response.end();
  }

  /** Returns the conditions of `Put` and `Delete`. */
  async #conditions(exchange: Exchange, key: Uint8Array, call: EndpointCall): Promise<readonly string[]> {
    const condition = writeConditionOf(exchange);
    if (condition === "always") return [];
    if (condition === "missing") return ["none"];
    if (condition !== "exists") return condition;
    const heads = await this.#heads(key, call);
    if (heads[0]?.value !== undefined) return heads.map(({ hash }) => toHex(hash));
    throw new HttpError(412, "conflict", "nothing written: the key does not exist");
  }

  #call(method: string, request: object, call: EndpointCall): Promise<object> {
    return this.#endpoints.find(SERVICE, method).unary(request, call);
  }
}

function etagOf(hash: Uint8Array): string {
  return `"${toHex(hash)}"`;
}

/** HTTP has its own status for a condition that does not hold. */
function failedCondition(error: unknown): unknown {
  if (!(error instanceof LatticeError) || error.code !== "conflict") return error;
  return new HttpError(412, error.code, error.message, {}, { details: error.details, cause: error });
}
