import type { MessageStream } from "@libp2p/interface";
import { webRTCDirect } from "@libp2p/webrtc";
import { standIn } from "../stand-in.ts";
import { dialGateway } from "./dial-gateway.ts";
import type { PageHost } from "./page-host.ts";

export function dial(host: PageHost, address: string, signal: AbortSignal): Promise<MessageStream> {
  return dialGateway(webRTCDirect({ rtcConfiguration: { iceServers: [] } })(standIn(host)), address, signal);
}
