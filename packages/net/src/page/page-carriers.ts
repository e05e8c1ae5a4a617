/** Which addresses a page can dial. */
import { isLoopback } from "../address.ts";
import {
  BROWSER_CARRIERS,
  parseBrowserEndpoint,
  type BrowserCarrier,
  type BrowserEndpoint,
} from "../browser-address.ts";

const CLASSES: Readonly<Record<BrowserCarrier, string>> = {
  webtransport: "WebTransport",
  webrtc: "RTCPeerConnection",
  websocket: "WebSocket",
};

/** Returns those of the carriers that this browser has, in the order in which a page tries them. */
export function carriersHere(wanted: readonly BrowserCarrier[], borrowsWebRtc: boolean): BrowserCarrier[] {
  const has = (each: BrowserCarrier): boolean =>
    CLASSES[each] in globalThis || (each === "webrtc" && borrowsWebRtc);
  return BROWSER_CARRIERS.filter((each) => wanted.includes(each) && has(each));
}

export function canDialWith(carriers: readonly BrowserCarrier[], address: string): boolean {
  const endpoint = parseBrowserEndpoint(address);
  return endpoint !== undefined && carriers.includes(endpoint.carrier) && !isMixedContent(endpoint);
}

/** An https page may use `ws://` only on its own machine. */
function isMixedContent({ carrier, host, isTls }: BrowserEndpoint): boolean {
  const { location } = globalThis as { location?: { origin: string } };
  return (
    carrier === "websocket" &&
    isTls !== true &&
    !isLoopback(host) &&
    location?.origin.startsWith("https:") === true
  );
}
