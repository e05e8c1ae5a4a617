/** Sends a whole response. */
import type { HttpExchange } from "@lattice/grpc-front";

export interface Reply {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

export const JSON_HEADERS = { "content-type": "application/json" };
export const TEXT_HEADERS = {
  "content-type": "text/plain; charset=utf-8",
  "x-content-type-options": "nosniff",
};

export function reply(exchange: HttpExchange, { status, headers, body }: Reply): void {
  const bytes = Buffer.from(body);
  exchange.respond({ status, headers: { ...headers, "content-length": String(bytes.length) } });
  exchange.send(bytes);
}

export function textReply(status: number, line: string): Reply {
  return { status, headers: TEXT_HEADERS, body: `${line}\n` };
}
