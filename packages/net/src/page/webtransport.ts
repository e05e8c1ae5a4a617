import type { MessageStream } from "@libp2p/interface";
import { webTransport } from "@libp2p/webtransport";
import type { Multiaddr } from "@multiformats/multiaddr";
import { dialGateway } from "./dial-gateway.ts";
import type { PageHost } from "./page-host.ts";

export function dial(host: PageHost, address: Multiaddr, signal: AbortSignal): Promise<MessageStream> {
  return dialGateway(webTransport()(host as never), address, signal);
}
