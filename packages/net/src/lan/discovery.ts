/**
 * Sends and receives beacons over multicast DNS, with one socket for each local network.
 *
 * A beacon is a TXT record: UDP port u16 ‖ TCP port u16 ‖ bytes from the node. It has no host name, address or identity.
 */
import { createSocket } from "node:dgram";
import { isDeepStrictEqual } from "node:util";
import multicastDns from "multicast-dns";
import { formatEndpoint, type Carrier } from "../address.ts";
import type { Beacons } from "../traversal.ts";
import type { LocalNetwork } from "./local-network.ts";

const NAME = "_lattice._udp.local";
const GROUP = "224.0.0.251";
const PORT = 5353;
/** Some receivers drop packets with any other TTL (RFC 6762 §11). Routers do not forward this group. */
const IP_TTL = 255;
/**
 * Only one socket on the port gets a unicast packet (RFC 6762 §15.1). One that is bound to the group leaves them all to the
 * system's responder. Other systems cannot bind or send that way.
 */
const BIND_HOST = process.platform === "linux" ? GROUP : "0.0.0.0";
const CARRIERS: readonly Carrier[] = ["quic", "tcp"];
const PORTS_BYTES = 4;
const STRING_BYTES_MAX = 255;
/** Questions within this time share one answer (RFC 6762 §6). */
const ANSWER_DELAY_MS = 1_000;

export interface DiscoveryOutcome {
  /** This machine's address in each network where multicast does not work, with the error code of the system. */
  readonly failures: readonly { readonly host: string; readonly code: string }[];
}

interface DiscoveryOptions {
  readonly networks: () => readonly LocalNetwork[];
  /** Called only if the failures differ from the last ones. */
  readonly onChange: (outcome: DiscoveryOutcome) => void;
}

export class Discovery {
  readonly #options: DiscoveryOptions;
  #responders: Responder[] | undefined;
  #failures: DiscoveryOutcome["failures"] = [];

  constructor(options: DiscoveryOptions) {
    this.#options = options;
  }

  /** Only the first search in a network asks. Afterwards, nodes that arrive make themselves known. */
  search(beacons: Beacons): void {
    this.#responders ??= this.#open(beacons);
    for (const responder of this.#responders) responder.announce();
  }

  /** Closes the sockets. The next search opens new ones. */
  reset(): void {
    for (const responder of this.#responders ?? []) responder.close();
    this.#responders = undefined;
  }

  #open(beacons: Beacons): Responder[] {
    const networks = this.#options.networks();
    const responders = networks.map((network) => new Responder(network, beacons));
    void Promise.all(responders.map(({ failure }) => failure)).then((codes) => {
      const failures = codes.flatMap((code, at) =>
        code === undefined ? [] : { host: networks[at]!.host, code },
      );
      if (this.#responders !== responders || isDeepStrictEqual(failures, this.#failures)) return;
      this.#failures = failures;
      this.#options.onChange({ failures });
    });
    return responders;
  }
}

class Responder {
  /** The error code if the socket cannot join the group. */
  readonly failure: Promise<string | undefined>;
  readonly #network: LocalNetwork;
  readonly #beacons: Beacons;
  readonly #dns: multicastDns.MulticastDNS;
  #answer: NodeJS.Timeout | undefined;

  constructor(network: LocalNetwork, beacons: Beacons) {
    this.#network = network;
    this.#beacons = beacons;
    [this.#dns, this.failure] = joinGroup(network.host);
    // Each socket also gets the packets of the other networks.
    this.#dns.on("query", ({ questions }, { address }) => {
      if (questions.some(({ name }) => name.toLowerCase() === NAME) && network.contains(address))
        this.#answer ??= setTimeout(() => this.announce(), ANSWER_DELAY_MS).unref();
    });
    this.#dns.on("response", ({ answers }, { address, port }) => {
      const record = answers.find(({ name, type }) => name.toLowerCase() === NAME && type === "TXT");
      // Answers from other ports are not multicast DNS (RFC 6762 §6).
      if (record?.type === "TXT" && port === PORT && network.contains(address))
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
function joinGroup(host: string): [multicastDns.MulticastDNS, Promise<string | undefined>] {
  const socket = createSocket({ type: "udp4", reuseAddr: true }).unref();
  const { promise: failure, resolve } = Promise.withResolvers<string | undefined>();
  // Members can still be found in other ways.
  const fail = (error: unknown): void => {
    resolve((error as NodeJS.ErrnoException).code ?? "unknown");
    dns.destroy();
  };
  socket.once("listening", () => {
    try {
      socket.setMulticastInterface(host);
      socket.setMulticastTTL(IP_TTL);
      socket.addMembership(GROUP, host);
      resolve(undefined);
    } catch (error) {
      fail(error);
    }
  });
  // Under `node:cluster`, the library would share one socket among all workers.
  socket.once("error", fail).bind({ address: BIND_HOST, port: PORT, exclusive: true });
  const dns = multicastDns({ socket, bind: false, multicast: false });
  return [dns.on("error", fail), failure];
}

function addressesAt(host: string, ports: Buffer): string[] {
  return CARRIERS.map((carrier, at) => ({ carrier, host, port: ports.readUInt16BE(2 * at) }))
    .filter(({ port }) => port !== 0)
    .map(formatEndpoint);
}
