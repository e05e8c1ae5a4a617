export * from "./portable.ts";
export { canNodeDial } from "./browser-address.ts";
export type { DiscoveryOutcome } from "./lan/discovery.ts";
export { openLibp2pTransport } from "./libp2p/open-libp2p-transport.ts";
export type { BrowserListening, ConnectionRefusal, ListenAddress } from "./transport-options.ts";
export type { PortMappingOutcome } from "./port-mapping/outcome.ts";
