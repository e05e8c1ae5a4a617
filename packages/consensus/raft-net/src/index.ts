export { idText } from "./errors.ts";
export { introduce } from "./introduction.ts";
export type * from "./peer-network.ts";
export type { PeerTraffic } from "./peer-traffic.ts";
export { listenTcpPeers, type TcpPeers, type TcpPeersOptions } from "./tcp-peers.ts";
export type { PeerCredentials } from "./tls.ts";
