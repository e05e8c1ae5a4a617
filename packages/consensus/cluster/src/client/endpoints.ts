/**
 * The known members, and the one in use. A client stays with a member as long as it answers: that member has
 * already applied the client's own writes, so reads need not wait for them.
 */
import type * as Grpc from "@grpc/grpc-js";
import { LatticeError } from "@lattice/model";
import { Connection, type ClientTls } from "./connection.ts";
import { parseEndpoint } from "./endpoint.ts";

export interface EndpointsOptions {
  readonly grpc: typeof Grpc;
  readonly endpoints: readonly string[];
  readonly tls: ClientTls | undefined;
}

export class Endpoints {
  readonly #connections: readonly Connection[];
  #at = 0;

  constructor({ grpc, endpoints, tls }: EndpointsOptions) {
    if (endpoints.length === 0) throw new LatticeError("invalid-argument", "no endpoint given");
    this.#connections = endpoints.map((text) => new Connection({ grpc, endpoint: parseEndpoint(text), tls }));
  }

  get count(): number {
    return this.#connections.length;
  }

  get all(): readonly Connection[] {
    return this.#connections;
  }

  get current(): Connection {
    return this.#connections[this.#at]!;
  }

  /** Switches to the next member, unless another call has already left `connection`. */
  leave(connection: Connection): void {
    if (this.current === connection) this.#at = (this.#at + 1) % this.#connections.length;
  }

  close(): void {
    for (const connection of this.#connections) connection.close();
  }
}
