/**
 * Answers on a member's addresses while it fetches a state. Clients learn that they must ask another member, and
 * supervisors that the process is alive but not ready.
 */
import {
  GrpcCode,
  GrpcError,
  openFront,
  type GrpcFront,
  type HttpHandler,
  type Method,
} from "@lattice/grpc-front";
import { formatMetrics, gauge, METRICS_TYPE } from "@lattice/http/metrics";
import { reply, textReply, type Reply } from "../http/reply.ts";
import type { ClusterMemberOptions } from "../member/options.ts";
import type { Damages } from "./damages.ts";

const WHY = "this member is repairing its state; ask another member";
const REFUSAL: Method = {
  kind: "stream",
  handle: () => Promise.reject(new GrpcError(GrpcCode.UNAVAILABLE, WHY)),
};

class EveryMethod extends Map<string, Method> {
  override get(): Method {
    return REFUSAL;
  }
}

export async function openStandIn(options: ClusterMemberOptions, damages: Damages): Promise<AsyncDisposable> {
  const { client, moreClients = [], metrics = [] } = options;
  const http: HttpHandler = async (exchange) => reply(exchange, pageAt(exchange.target, damages));
  const fronts: GrpcFront[] = [];
  const close = async (): Promise<void> => {
    await Promise.all(fronts.map((front) => front.close({ graceMs: 0 })));
  };
  try {
    for (const { host, port, tls } of [client, ...moreClients, ...metrics])
      fronts.push(await openFront({ methods: new EveryMethod(), http, host, port, ...(tls && { tls }) }));
  } catch (error) {
    await close();
    throw error;
  }
  return { [Symbol.asyncDispose]: close };
}

function pageAt(target: string, damages: Damages): Reply {
  const page = /^\/(\w*)/.exec(target)?.[1];
  if (page === "livez") return textReply(200, "ok");
  if (page === "readyz") return textReply(503, `[-]data_corruption failed: ${WHY}\n`);
  if (page === "health") return textReply(503, JSON.stringify({ health: "false", reason: WHY }));
  if (page !== "metrics")
    return textReply(503, JSON.stringify({ error: WHY, code: GrpcCode.UNAVAILABLE, message: WHY }));
  const hasLeader = gauge("etcd_server_has_leader", "1 if this member knows a leader.", 0);
  const body = formatMetrics([hasLeader, ...damages.metrics()]);
  return { status: 200, headers: { "content-type": METRICS_TYPE }, body };
}
