/**
 * `Traversal` on a libp2p node. It also owns the node's addresses, since they change with the network.
 *
 * A node that listens only on loopback sends no multicast, maps no port, opens no hole and dials only by TCP.
 */
import { readFile } from "node:fs/promises";
import { isIPv4 } from "node:net";
import { LatticeError } from "@lattice/model";
import { scopeOfHost, type Endpoint, formatEndpoint, parseAnnounced, parseEndpoint } from "../address.ts";
import { parseProxy } from "../browser-address.ts";
import type { PageListeners } from "../browsers/page-listeners.ts";
import { Discovery } from "../lan/discovery.ts";
import type { InterfaceChange, Interfaces } from "../lan/interfaces.ts";
import type { LocalNetwork } from "../lan/local-network.ts";
import { watchAnnouncements } from "../port-mapping/announcements.ts";
import { findGateways, type GatewaySearch } from "../port-mapping/find-gateways.ts";
import { PortMapper } from "../port-mapping/port-mapper.ts";
import type { Channel } from "../channel.ts";
import type { Beacons, Hole, PeerAddress, Traversal } from "../traversal.ts";
import type { Connections } from "./connections.ts";
import { dropDeadConnections } from "./drop-dead-connections.ts";
import { Holes } from "./holes.ts";
import type { Libp2pNode } from "./libp2p-node.ts";
import { expandWildcards, listenOn, localNetworks } from "./listening.ts";
import { serveObservations } from "./observe.ts";
import type { Libp2pTransportOptions } from "../transport-options.ts";
import type { PeerDialler } from "./peer-dialler.ts";
import { acceptTunnel } from "./tunnel.ts";

interface TraversalOptions extends Libp2pTransportOptions {
  readonly node: Libp2pNode;
  readonly interfaces: Interfaces;
  readonly connections: Connections;
  readonly dialler: PeerDialler;
  /** Aborted when the transport closes. */
  readonly closed: AbortSignal;
}

type Watcher = Parameters<Traversal["watch"]>[0];

export class Libp2pTraversal implements Traversal {
  readonly #options: TraversalOptions;
  readonly #discovery: Discovery;
  readonly #portMapper: PortMapper;
  readonly #holes: Holes;
  #bound: readonly Endpoint[] = [];
  #announced: readonly string[] = [];
  #pages: PageListeners | undefined;
  #watcher: Watcher | undefined;

  constructor(options: TraversalOptions) {
    const networks = (): LocalNetwork[] => localNetworks(this.#bound, options.interfaces.all);
    this.#options = options;
    this.#discovery = new Discovery({ networks, onChange: (outcome) => options.onDiscovery?.(outcome) });
    this.#portMapper = new PortMapper({
      networks,
      search: (search) => searchNetwork({ ...search, secret: options.seed }),
      watchAnnouncements,
      onChange: (outcome) => {
        options.onPortMapping?.(outcome);
        this.#watcher?.("addresses");
      },
    });
    this.#holes = new Holes(options.node, options.closed);
  }

  async start(): Promise<void> {
    const { node, listen, announce = [], browsers, interfaces, connections } = this.#options;
    await serveObservations(node.libp2p, connections);
    this.#bound = await listenOn(node, listen);
    this.#announced = announce.flatMap((text) => parseAnnounced(text, this.#bound[0]?.port));
    if (this.#isHidden && !(browsers && (browsers.carriers?.includes("websocket") ?? true)))
      throw new LatticeError(
        "invalid-argument",
        "only a reverse proxy is announced, but nothing listens for its WebSockets; let pages connect, or announce a host too",
      );
    await this.#listenForPages();
    if (listen.length === 0 || this.#outward.length > 0)
      interfaces.watch((change) => this.#onNetworkChanged(change));
  }

  /** The listeners' own addresses, QUIC first. */
  get listening(): string[] {
    const all = expandWildcards(this.#bound, this.#options.interfaces.all);
    return all
      .toSorted((a, b) => Number(a.carrier === "tcp") - Number(b.carrier === "tcp"))
      .map(formatEndpoint);
  }

  addresses(): string[] {
    if (this.#isHidden) return [...new Set(this.#announced)];
    const { listening } = this;
    const forPages =
      this.#pages?.addresses({ outside: hostsOf(this.#announced), own: hostsOf(listening) }) ?? [];
    return [...new Set([...this.#announced, ...this.#portMapper.addresses, ...listening, ...forPages])];
  }

  get hasDiscovery(): boolean {
    return this.#options.discovery === true && this.#outward.length > 0;
  }

  watch(listener: Watcher): void {
    this.#watcher = listener;
  }

  acceptTunnel(carrier: Channel): void {
    void acceptTunnel(this.#options.node, carrier);
  }

  outsideAddress(observer: PeerAddress): Promise<string> {
    return this.#holes.outsideAddress(observer);
  }

  async openHole(hole: Hole): Promise<string> {
    const endpoint = this.#outward.find(({ carrier, host }) => carrier === "quic" && isIPv4(host));
    if (endpoint === undefined)
      throw new LatticeError("failed-precondition", "the node does not listen for QUIC from outside");
    return await this.#holes.open(hole, endpoint.host);
  }

  async mapPort(): Promise<void> {
    if (this.#options.portMapping === true && this.#outward.length > 0) await this.#portMapper.start();
  }

  searchNearby(beacons: Beacons): void {
    if (this.hasDiscovery && !this.#options.closed.aborted) this.#discovery.search(beacons);
  }

  async close(): Promise<void> {
    this.#watcher = undefined;
    this.#options.interfaces.close();
    this.#discovery.reset();
    await Promise.all([this.#portMapper.close(), this.#holes.close(), this.#pages?.close()]);
  }

  async #listenForPages(): Promise<void> {
    const { node, seed, browsers } = this.#options;
    const hosts = [...new Set(this.#bound.map(({ host }) => host))];
    if (browsers === undefined || hosts.length === 0) return;
    const { PageListeners } = await import("../browsers/page-listeners.ts");
    this.#pages = new PageListeners({
      ...browsers,
      node,
      seed,
      hosts,
      connectionCountMax: this.#options.connectionCountMax,
      onChange: () => this.#watcher?.("addresses"),
    });
    await this.#pages.start();
  }

  get #isHidden(): boolean {
    const isProxied = this.#announced.length > 0 && this.#announced.every((each) => parseProxy(each));
    return isProxied && this.#options.hidesBehindProxy === true;
  }

  get #outward(): Endpoint[] {
    return this.#bound.filter(({ host }) => !host.startsWith("127.") && host !== "::1");
  }

  #onNetworkChanged(change: InterfaceChange): void {
    dropDeadConnections(this.#options.connections, change);
    this.#discovery.reset();
    this.#portMapper.noteNetworkChanged();
    this.#watcher?.("network");
  }
}

function hostsOf(addresses: readonly string[]): string[] {
  return [...new Set(addresses.flatMap((address) => parseEndpoint(address)?.host ?? []))];
}

/** Searches for gateways if the network is private and leads to the internet. */
async function searchNetwork(search: Omit<GatewaySearch, "routers">): Promise<void> {
  const { network, onFound } = search;
  const scope = scopeOfHost(network.host);
  const routers = (await defaultRouters())?.filter(network.contains);
  if (scope === "public") onFound({ state: "not-needed", outsideHost: network.host });
  else if (scope === "private" && routers?.length !== 0)
    await findGateways({ ...search, routers: routers ?? [] });
}

async function defaultRouters(): Promise<string[] | undefined> {
  // Only Linux has this file.
  const table = await readFile("/proc/net/route", "utf8").catch(() => undefined);
  if (table === undefined) return undefined;
  const routers = [...table.matchAll(/^\S+\s+0{8}\s+([\dA-F]{8})/gm)].map(([, hex]) =>
    Buffer.from(hex!, "hex").reverse().join("."),
  );
  return [...new Set(routers)];
}
