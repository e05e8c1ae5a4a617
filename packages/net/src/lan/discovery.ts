/**
 * Sends and receives beacons over multicast DNS, with one socket for each local network.
 *
 * A beacon is a TXT record: UDP port u16 ‖ TCP port u16 ‖ bytes from the node. It has no host name, address or identity.
 */
import { createSocket } from "node:dgram";
import multicastDns from "multicast-dns";
import { formatEndpoint, type Carrier } from "../address.ts";
import type { Beacons } from "../traversal.ts";
import type { LocalNetwork } from "./local-network.ts";

const NAME = "_lattice._udp.local";
const GROUP = "224.0.0.251";
const CARRIERS: readonly Carrier[] = ["quic", "tcp"];
const PORTS_BYTES = 4;
const STRING_BYTES_MAX = 255;
/** Questions within this time share one answer (RFC 6762 §6). */
const ANSWER_DELAY_MS = 1_000;

export class Discovery {
  readonly #networks: () => readonly LocalNetwork[];
  #responders: Responder[] | undefined;

  constructor(networks: () => readonly LocalNetwork[]) {
    this.#networks = networks;
  }

  /** Only the first search in a network asks. Afterwards, nodes that arrive make themselves known. */
  search(beacons: Beacons): void {
    this.#responders ??= this.#networks().map((network) => new Responder(network, beacons));
    for (const responder of this.#responders) responder.announce();
  }

  /** Closes the sockets. The next search opens new ones. */
  reset(): void {
    for (const responder of this.#responders ?? []) responder.close();
    this.#responders = undefined;
  }
}

class Responder {
  readonly #network: LocalNetwork;
  readonly #beacons: Beacons;
  readonly #dns: multicastDns.MulticastDNS;
  #answer: NodeJS.Timeout | undefined;

  constructor(network: LocalNetwork, beacons: Beacons) {
    this.#network = network;
    this.#beacons = beacons;
    this.#dns = joinGroup(network.host);
    // Each socket also gets the packets of the other networks.
    this.#dns.on("query", ({ questions }, { address }) => {
      if (questions.some(({ name }) => name === NAME) && network.contains(address))
        this.#answer ??= setTimeout(() => this.announce(), ANSWER_DELAY_MS).unref();
    });
    this.#dns.on("response", ({ answers }, { address }) => {
      const record = answers.find(({ name }) => name === NAME);
      if (record?.type === "TXT" && network.contains(address))
        this.#receive(address, Buffer.concat(record.data as Buffer[]));
    });
    this.#dns.query(NAME, "TXT");
  }

  announce(): void {
    clearTimeout(this.#answer);
    this.#answer = undefined;
    const { host, endpoints } = this.#network;
    const ports = Buffer.alloc(PORTS_BYTES);
    for (const { carrier, port } of endpoints) ports.writeUInt16BE(port, 2 * CARRIERS.indexOf(carrier));
    const bytes = Buffer.concat([ports, this.#beacons.make(addressesAt(host, ports))]);
    const data: Buffer[] = [];
    for (let at = 0; at < bytes.length; at += STRING_BYTES_MAX)
      data.push(bytes.subarray(at, at + STRING_BYTES_MAX));
    this.#dns.respond([{ name: NAME, type: "TXT", ttl: 10, data }]);
  }

  close(): void {
    clearTimeout(this.#answer);
    this.#dns.destroy();
  }

  #receive(host: string, bytes: Buffer): void {
    if (bytes.length > PORTS_BYTES)
      this.#beacons.receive(addressesAt(host, bytes), bytes.subarray(PORTS_BYTES));
  }
}

/** The library would join the group itself, but it wakes up every five seconds to do so again. */
function joinGroup(host: string): multicastDns.MulticastDNS {
  const socket = createSocket({ type: "udp4", reuseAddr: true }).unref();
  socket.once("listening", () => {
    try {
      socket.setMulticastInterface(host);
      socket.addMembership(GROUP, host);
    } catch {
      dns.destroy();
    }
  });
  const dns = multicastDns({ socket, bind: "0.0.0.0", multicast: false });
  // Members can still be found in other ways.
  return dns.on("error", () => undefined);
}

function addressesAt(host: string, ports: Buffer): string[] {
  return CARRIERS.map((carrier, at) => ({ carrier, host, port: ports.readUInt16BE(2 * at) }))
    .filter(({ port }) => port !== 0)
    .map(formatEndpoint);
}
