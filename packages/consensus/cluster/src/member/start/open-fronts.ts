/** Opens a server on each address of a member for clients and for metrics. */
import {
  FrontLimits,
  openFront,
  openNativeFront,
  type GrpcFront,
  type GrpcFrontOptions,
} from "@lattice/grpc-front";
import { MemberHttp } from "../../http/member-http.ts";
import { MESSAGE_OVERHEAD_BYTES, MONITORING_CONNECTIONS_MAX, REQUEST_BYTES_MAX } from "../../limits.ts";
import { memberMethods } from "../member-methods.ts";
import type { MemberParts } from "../member-parts.ts";
import type { ClientAddress, ClusterMemberOptions } from "../options.ts";

/** Returns them as one front, which has the port of the first. */
export async function openFronts(parts: MemberParts, options: ClusterMemberOptions): Promise<GrpcFront> {
  const { client, moreClients = [], metrics = [], frontKind = "own", httpAccess: access } = options;
  const open = frontKind === "own" ? openFront : openNativeFront;
  const requestBytesMax = (options.requestBytesMax ?? REQUEST_BYTES_MAX) + MESSAGE_OVERHEAD_BYTES;
  const methods = memberMethods(parts, options);
  const http = new MemberHttp({ parts, methods, requestBytesMax, txnOpsMax: options.txnOpsMax, access });
  const served = {
    methods: http.methods,
    http: http.serveClient,
    requestBytesMax,
    limits: parts.clientLimits,
  };
  const limits = new FrontLimits({
    connectionsMax: MONITORING_CONNECTIONS_MAX,
    onMet: parts.limitReports.met,
  });
  const monitored = { methods: new Map(), http: http.serveMonitoring, limits };
  const fronts: GrpcFront[] = [];
  const close: GrpcFront["close"] = async (how) => {
    await Promise.all(fronts.map((front) => front.close(how)));
  };
  try {
    for (const address of [client, ...moreClients]) fronts.push(await open({ ...served, ...at(address) }));
    for (const address of metrics) fronts.push(await open({ ...monitored, ...at(address) }));
  } catch (error) {
    await close({ graceMs: 0 });
    throw error;
  }
  return { port: fronts[0]!.port, close, [Symbol.asyncDispose]: () => close() };
}

function at({ host, port, tls }: ClientAddress): Pick<GrpcFrontOptions, "host" | "port" | "tls"> {
  return { host, port, ...(tls !== undefined && { tls }) };
}
