import type { MessageStream } from "@libp2p/interface";
import { webRTCDirect } from "@libp2p/webrtc";
import type { Multiaddr } from "@multiformats/multiaddr";
import { dialGateway } from "./dial-gateway.ts";
import type { PageHost } from "./page-host.ts";

export function dial(host: PageHost, address: Multiaddr, signal: AbortSignal): Promise<MessageStream> {
  return dialGateway(webRTCDirect({ rtcConfiguration: { iceServers: [] } })(host as never), address, signal);
}
