export { system } from "./current-system.ts";
export { DirectoryWatch } from "./directory-watch.ts";
export { checkedSocketPath, claimSocket, isListening, type SocketClaim } from "./sockets.ts";
export type { ShortPath, SignalName, System } from "./system.ts";
