/** Serves a node over HTTP. Loaded only if needed. */
import type { LatticeHandlers, Tracing } from "@lattice/api";
import { Histogram, serveHttp, type HttpServer } from "@lattice/http";
import type { Log, Wording } from "@lattice/model";
import type { Node } from "@lattice/node";
import type { StoreType } from "@lattice/store";
import { nodeMetrics } from "./telemetry/node-metrics.ts";
import { nodeProblems } from "./telemetry/node-problems.ts";
import { VERSION } from "./version.ts";
import { loadWebToken } from "./web-token.ts";

export interface WebSurfaceOptions {
  readonly port: number;
  readonly pageDirectory: string | undefined;
  readonly tokenPath: string;
  readonly node: Node;
  readonly handlers: LatticeHandlers;
  readonly types: readonly StoreType[];
  readonly tracing: Tracing | undefined;
  readonly log: Log | undefined;
  /** Only for signing in: the link comes from the program that has started the node, so the text must name it. */
  readonly wording: Wording | undefined;
}

export class WebSurface {
  readonly #flushes = new Histogram();

  /** For storage, which is opened before the server. */
  readonly onFlush = (durationMs: number): void => this.#flushes.observeMs(durationMs);

  /** Throws `in-use` if the port is taken. */
  async serve({ tokenPath, node, ...options }: WebSurfaceOptions): Promise<HttpServer> {
    return await serveHttp({
      ...options,
      version: VERSION,
      token: loadWebToken(tokenPath),
      whenStarted: () => node.whenStarted(),
      problems: () => nodeProblems(node),
      metrics: () => nodeMetrics(node, { version: VERSION, flushes: this.#flushes }),
    });
  }
}
