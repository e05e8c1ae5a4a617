/** The entry for pages. It imports nothing from Node. */
export * from "./portable.ts";
export { openBrowserTransport, type BrowserTransportOptions } from "./page/open-browser-transport.ts";
export { lendWebRtc } from "./page/lend-webrtc.ts";
