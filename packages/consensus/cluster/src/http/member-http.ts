/** Everything that a member serves beside gRPC: health, version, metrics and the JSON gateway. */
import type { HttpExchange, HttpHandler, Method } from "@lattice/grpc-front";
import { formatMetrics, METRICS_TYPE } from "@lattice/http/metrics";
import type { MemberParts } from "../member/member-parts.ts";
import { ETCD_CLUSTER_VERSION, ETCD_VERSION } from "../services/etcd-version.ts";
import { refuseAccess, withCors, type HttpAccess } from "./access.ts";
import { Gateway } from "./gateway/gateway.ts";
import { HealthChecks } from "./health-checks.ts";
import { measureCalls } from "./metrics/call-metrics.ts";
import { MemberMetrics } from "./metrics/member-metrics.ts";
import { JSON_HEADERS, reply, TEXT_HEADERS, textReply, type Reply } from "./reply.ts";

export interface MemberHttpOptions {
  readonly parts: MemberParts;
  readonly methods: ReadonlyMap<string, Method>;
  readonly requestBytesMax: number;
  readonly txnOpsMax?: number | undefined;
  readonly access?: HttpAccess | undefined;
}

type Page = (query: URLSearchParams) => Reply | Promise<Reply>;

const NOT_FOUND = textReply(404, "404 page not found");
const ONLY_GET: Reply = {
  ...textReply(405, "Method Not Allowed"),
  headers: { ...TEXT_HEADERS, allow: "GET" },
};
/** The text is etcd's. */
const NAMED_CERTIFICATE = textReply(
  400,
  "CommonName of client sending a request against gateway will be ignored and not used as expected",
);

export class MemberHttp {
  /** The given methods, with their calls counted for the metrics. */
  readonly methods: ReadonlyMap<string, Method>;
  readonly #options: MemberHttpOptions;
  readonly #gateway: Gateway;
  readonly #monitoringPages: ReadonlyMap<string, Page>;
  readonly #clientPages: ReadonlyMap<string, Page>;

  constructor(options: MemberHttpOptions) {
    this.#options = options;
    const { parts, requestBytesMax, txnOpsMax } = options;
    const methods = measureCalls(options.methods, parts.slowRequests);
    const health = new HealthChecks(parts);
    const metrics = new MemberMetrics({ parts, methods, health });
    const onFull = (): void => parts.limitReports.met("json-requests");
    this.methods = methods;
    this.#gateway = new Gateway({ methods, requestBytesMax, txnOpsMax, onFull });
    this.#monitoringPages = new Map<string, Page>([
      ...health.pages(),
      ["/metrics", () => metricsPage(metrics)],
    ]);
    this.#clientPages = new Map<string, Page>([...this.#monitoringPages, ["/version", versionPage]]);
  }

  /** For the addresses of clients. */
  readonly serveClient: HttpHandler = async (given) => {
    const { parts, access = {} } = this.#options;
    const refusal = refuseAccess(given, access);
    if (refusal !== undefined) return reply(given, refusal);
    const exchange = withCors(given, access);
    const route = /^\/v3(?:beta)?\/([^?]*)/.exec(exchange.target)?.[1];
    if (exchange.method === "OPTIONS") return reply(exchange, { status: 200, headers: {}, body: "" });
    if (route === undefined || access.hasGateway === false) return servePage(exchange, this.#clientPages);
    if (parts.machine.auth.isEnabled && parts.gate.certifiedName(exchange) !== undefined)
      return reply(exchange, NAMED_CERTIFICATE);
    return this.#gateway.serve(exchange, route);
  };

  /** Serves only health and metrics, for an address that must not give access to data. */
  readonly serveMonitoring: HttpHandler = (exchange) => servePage(exchange, this.#monitoringPages);
}

async function servePage(exchange: HttpExchange, pages: ReadonlyMap<string, Page>): Promise<void> {
  const [path = "", ...query] = exchange.target.split("?");
  const page = pages.get(path);
  if (page === undefined) reply(exchange, NOT_FOUND);
  else if (exchange.method !== "GET" && path !== "/metrics") reply(exchange, ONLY_GET);
  else reply(exchange, await page(new URLSearchParams(query.join("?"))));
}

async function metricsPage(metrics: MemberMetrics): Promise<Reply> {
  return {
    status: 200,
    headers: { "content-type": METRICS_TYPE },
    body: formatMetrics(await metrics.read()),
  };
}

function versionPage(): Reply {
  const cluster = ETCD_CLUSTER_VERSION;
  const body = JSON.stringify({ etcdserver: ETCD_VERSION, etcdcluster: cluster, storage: cluster });
  return { status: 200, headers: JSON_HEADERS, body };
}
