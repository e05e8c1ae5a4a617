/** The listeners of a node for pages, and their addresses. */
import { advice, reason, systemClock } from "@lattice/model";
import { isLoopback, isWildcard, scopeOfHost } from "../address.ts";
import { BROWSER_CARRIERS, formatBrowserEndpoint, type BrowserCarrier } from "../browser-address.ts";
import { ipVersion } from "../ip.ts";
import type { Libp2pNode } from "../libp2p/libp2p-node.ts";
import type { BrowserListening } from "../transport-options.ts";
import { BROWSER_HOSTS_COUNT_MAX } from "../limits.ts";
import { acceptPage } from "./accept-page.ts";
import { GatewayListener } from "./gateway-listener.ts";
import type { PageListener, PageListenerOptions } from "./page-listener.ts";
import { listenForWebSockets } from "./web-socket-listener.ts";

interface PageListenersOptions extends BrowserListening {
  readonly node: Libp2pNode;
  readonly seed: Uint8Array;
  readonly connectionCountMax?: number | undefined;
  /** IP addresses, or wildcards. */
  readonly hosts: readonly string[];
  /** Called when the addresses have changed. */
  readonly onChange: () => void;
}

/** WebRTC comes first, so that a shortened list keeps it: it works from every page and does not expire. */
const ADDRESS_ORDER: readonly BrowserCarrier[] = ["webrtc", "websocket", "webtransport"];

export class PageListeners {
  readonly #options: PageListenersOptions;
  readonly #listeners = new Map<BrowserCarrier, PageListener>();

  constructor(options: PageListenersOptions) {
    this.#options = options;
  }

  /** A carrier that cannot listen causes a warning. */
  async start(): Promise<void> {
    const { node, hosts, ports = {}, carriers = BROWSER_CARRIERS, onWarning } = this.#options;
    const startOne = async (carrier: BrowserCarrier): Promise<void> => {
      const port = ports[carrier] ?? 0;
      try {
        const listener = await this.#listen(carrier, {
          hosts,
          port,
          accept: (socket, remote) => void acceptPage(node, socket, remote),
        });
        this.#listeners.set(carrier, listener);
        if (port !== 0 && listener.port !== port)
          onWarning?.(
            reason`port ${port} is taken, so pages must use port ${listener.port} for ${carrier}: free it, or ${advice("other-browser-port", "choose another port for pages")}`,
          );
      } catch (error) {
        onWarning?.(`pages cannot connect by ${carrier}: ${(error as Error).message}`);
      }
    };
    await Promise.all([...new Set(carriers)].map(startOne));
  }

  /** `outside` are the hosts that lead to this machine, and `own` are its addresses. */
  addresses({ outside, own }: { outside: readonly string[]; own: readonly string[] }): string[] {
    const outward = own
      .filter((host) => scopeOfHost(host) !== "machine")
      .sort((a, b) => ipVersion(a) - ipVersion(b));
    const hosts = [...new Set([...outside, ...outward])].slice(0, BROWSER_HOSTS_COUNT_MAX);
    const at = (host: string, carriers: readonly BrowserCarrier[]): string[] =>
      carriers.flatMap((carrier) => {
        const listener = this.#listeners.get(carrier);
        if (listener === undefined || !(outside.includes(host) || listensAt(listener, host))) return [];
        // The offer of WebRTC must contain an IP address.
        if (carrier === "webrtc" && ipVersion(host) === 0) return [];
        return [formatBrowserEndpoint({ carrier, host, port: listener.port, suffix: listener.suffix })];
      });
    // Addresses with hashes are long, and a page on this machine may always use a WebSocket.
    const nearCarriers =
      outward.length > 0 && this.#listeners.has("websocket") ? (["websocket"] as const) : ADDRESS_ORDER;
    const near = own
      .filter(isLoopback)
      .slice(0, 1)
      .flatMap((host) => at(host, nearCarriers));
    const [first = [], ...others] = hosts.map((host) => at(host, ADDRESS_ORDER));
    return [...first, ...near, ...others.flat()];
  }

  async close(): Promise<void> {
    await Promise.all([...this.#listeners.values()].map((listener) => listener.close()));
  }

  async #listen(carrier: BrowserCarrier, options: PageListenerOptions): Promise<PageListener> {
    const { node, seed, clock = systemClock, onChange, connectionCountMax } = this.#options;
    if (carrier === "websocket")
      return await listenForWebSockets({ ...options, connectionCountMax }, node.hostLimits);
    return await GatewayListener.start({ ...options, carrier, seed, clock, onChange });
  }
}

function listensAt({ hosts }: PageListener, host: string): boolean {
  return hosts.some((each) => each === host || (isWildcard(each) && ipVersion(each) === ipVersion(host)));
}
