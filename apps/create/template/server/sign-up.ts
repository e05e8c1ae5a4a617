/**
 * The only server code of the app. It never sees any data of a team.
 *
 *   POST /api/token    a token for one new team. Check a login or a payment here, if you have those
 *   GET  /api/keeper   the keeper's address, for a recovery
 */
import { randomUUID } from "node:crypto";
import type { IncomingMessage, ServerResponse } from "node:http";
import { keeperAddress, keeperToken } from "@lattice/runtime/keeper";
import { RateLimit } from "./rate-limit.ts";
import { visitorOf } from "./visitor.ts";

const HOUR_MS = 3_600_000;
const TEAM = { quotaBytes: 100 * 2 ** 20, teamCountMax: 1, expiresInMs: 10 * 60_000 };

export interface SignUpOptions {
  /** The keeper's directory, or one with copies of its `keeper.json` and `token.key`. */
  readonly keeperDirectory: string;
  /** Tokens in an hour, for one visitor and for all. */
  readonly perVisitor?: number;
  readonly inAll?: number;
}

export function signUp({ keeperDirectory, perVisitor = 10, inAll = 500 }: SignUpOptions) {
  const ofVisitor = new RateLimit(perVisitor, HOUR_MS);
  const ofAll = new RateLimit(inAll, HOUR_MS);

  function token(request: IncomingMessage, response: ServerResponse): [status: number, text: string] {
    // Otherwise another site could spend the tokens of its visitors.
    if (request.headers["sec-fetch-site"] === "cross-site") return [403, "only for this site"];
    const visitor = visitorOf(request);
    const waitMs = Math.max(ofVisitor.waitMs(visitor), ofAll.waitMs());
    if (waitMs > 0) {
      response.setHeader("retry-after", Math.ceil(waitMs / 1000));
      return [429, "too many new teams"];
    }
    const text = keeperToken({ ...TEAM, dataDirectory: keeperDirectory, account: randomUUID() });
    ofVisitor.count(visitor);
    ofAll.count();
    return [200, text];
  }

  return (request: IncomingMessage, response: ServerResponse, next: () => void): void => {
    const route = `${request.method} ${request.url}`;
    if (route !== "POST /api/token" && route !== "GET /api/keeper") return next();
    let status = 503;
    let text = "the keeper is not ready";
    try {
      [status, text] =
        request.method === "GET" ? [200, keeperAddress(keeperDirectory)] : token(request, response);
    } catch (error) {
      console.error(error);
    }
    response.writeHead(status, { "content-type": "text/plain", "cache-control": "no-store" }).end(text);
  };
}
