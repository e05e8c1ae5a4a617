import type { MessageStream } from "@libp2p/interface";
import { webTransport } from "@libp2p/webtransport";
import { standIn } from "../stand-in.ts";
import { dialGateway } from "./dial-gateway.ts";
import type { PageHost } from "./page-host.ts";

export function dial(host: PageHost, address: string, signal: AbortSignal): Promise<MessageStream> {
  return dialGateway(webTransport()(standIn(host)), address, signal);
}
