/** A router on the loopback that speaks UPnP, PCP and NAT-PMP over real sockets. It follows the rules, except for its quirks. */
import { createSocket, type RemoteInfo, type Socket } from "node:dgram";
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { findGateways } from "../../src/port-mapping/find-gateways.ts";
import type { MappingProtocol, PortMappingOutcome } from "../../src/port-mapping/outcome.ts";
import { PortMapper } from "../../src/port-mapping/port-mapper.ts";

export const HOST = "127.0.0.1";
/** Takes the place of the multicast group, so that no packet leaves the loopback. */
const GROUP = "127.0.0.250";
export const SEARCH_MS = 100;
export const OUTSIDE = "203.0.113.7";
export const IP_1 = "urn:schemas-upnp-org:service:WANIPConnection:1";

export interface Entry {
  /** `HOST:PORT`. */
  readonly to: string;
  readonly seconds: number;
  /** The description in UPnP, the nonce in PCP. */
  readonly label: string;
}

export interface Service {
  readonly type?: string;
  readonly status?: string;
  readonly outside?: string;
  /** The path that it serves, and what the description says. */
  readonly path?: string;
  readonly controlUrl?: (port: number) => string;
}

export interface Action {
  readonly name: string;
  readonly port: number;
  readonly insidePort: number;
  readonly seconds: number;
  readonly protocol: string;
  readonly existing: Entry | undefined;
}

export interface Quirks {
  /** Default: only UPnP. */
  readonly speaks?: readonly MappingProtocol[];
  readonly outside?: string;
  readonly entries?: Readonly<Record<string, Entry>>;
  /** Returns an error code to refuse a request. */
  readonly refuse?: (action: Action) => number | false;
  readonly answersSearch?: (search: { target: string; isMulticast: boolean }) => boolean;
  readonly searchAnswers?: (port: number) => string[];
  /** The address that answers searches. */
  readonly answersFrom?: string;
  readonly services?: readonly Service[];
  /** The services are then on another port than the description. */
  readonly hasUrlBase?: boolean;
  readonly rewrite?: (xml: string) => string;
  readonly send?: (response: ServerResponse, answer: { status: number; xml: string }) => void;
  /** For PCP and NAT-PMP: the packets to send instead of the answer. */
  readonly packets?: (answer: Buffer) => Buffer[];
}

/** Only Linux has more than one address on its loopback. */
export const LACKS_LOOPBACK_NETWORK = process.platform !== "linux";

export class MockRouter {
  /** By protocol and outside port, as in `UDP 4000`. */
  readonly table: Map<string, Entry>;
  readonly #quirks: Quirks;
  readonly #closers: (() => unknown)[] = [];
  #ports = { udp: 0, ssdp: 0, description: 0, control: 0 };

  private constructor(quirks: Quirks) {
    this.#quirks = quirks;
    this.table = new Map(Object.entries(quirks.entries ?? {}));
  }

  static async start(quirks: Quirks = {}): Promise<MockRouter> {
    const router = new MockRouter(quirks);
    await router.#listen();
    return router;
  }

  /** A node's port mapper that can reach only this router. */
  client({ port = 4000, hosts = () => [HOST], knowsRouter = true, onAnswer = () => {} } = {}): {
    mapper: PortMapper;
    outcomes: PortMappingOutcome[];
  } {
    const outcomes: PortMappingOutcome[] = [];
    const protocols = {
      port: this.#ports.udp,
      group: { host: GROUP, port: this.#ports.ssdp },
      searchMs: SEARCH_MS,
    };
    const mapper = new PortMapper({
      networks: () =>
        hosts().map((host) => ({
          host,
          contains: (other) => other.startsWith("127.0.0."),
          endpoints: (["quic", "tcp"] as const).map((carrier) => ({ carrier, host, port })),
        })),
      search({ network, signal, onFound }) {
        const routers = knowsRouter ? [HOST] : [];
        const note: typeof onFound = (result) => {
          onFound(result);
          if (result.protocol !== undefined) onAnswer();
        };
        return findGateways(
          { network, signal, routers, secret: new Uint8Array(32), onFound: note },
          protocols,
        );
      },
      watchAnnouncements: () => ({ [Symbol.dispose]: () => {} }),
      onChange: (outcome) => outcomes.push(outcome),
    });
    return { mapper, outcomes };
  }

  [Symbol.dispose](): void {
    for (const close of this.#closers) close();
  }

  async #listen(): Promise<void> {
    const { answersFrom, hasUrlBase } = this.#quirks;
    const udp = await this.#bind(HOST);
    const unicast = await this.#bind(HOST);
    const multicast = await this.#bind(GROUP, unicast.address().port);
    const sender = answersFrom === undefined ? unicast : await this.#bind(answersFrom);
    const description = await this.#serve();
    const control = hasUrlBase === true ? await this.#serve() : description;
    this.#ports = { udp: udp.address().port, ssdp: unicast.address().port, description, control };
    udp.on("message", (packet, from) => {
      const answer = this.#answerDatagram(packet, from);
      for (const each of this.#quirks.packets?.(answer) ?? [answer]) udp.send(each, from.port, from.address);
    });
    for (const socket of [unicast, multicast])
      socket.on("message", (packet, { port, address }) => {
        for (const each of this.#answerSearch(packet.toString(), socket === multicast))
          sender.send(each, port, address);
      });
  }

  async #bind(host: string, port = 0): Promise<Socket> {
    const socket = createSocket("udp4");
    this.#closers.push(() => socket.close());
    await once(socket.bind(port, host), "listening");
    return socket;
  }

  async #serve(): Promise<number> {
    const server = createServer((request, response) => {
      void text(request).then((body) => {
        const [status, plain] = this.#answerHttp(request, body);
        const xml = this.#quirks.rewrite?.(plain) ?? plain;
        if (this.#quirks.send === undefined)
          response.writeHead(status, { "Content-Length": xml.length }).end(xml);
        else this.#quirks.send(response, { status, xml });
      });
    });
    this.#closers.push(() => server.close().closeAllConnections());
    await once(server.listen(0, HOST), "listening");
    return (server.address() as AddressInfo).port;
  }

  #speaks(protocol: MappingProtocol): boolean {
    return (this.#quirks.speaks ?? ["UPnP"]).includes(protocol);
  }

  #answerSearch(search: string, isMulticast: boolean): string[] {
    const target = /^M-SEARCH \* HTTP\/1.1\r\n[^]*MAN: "ssdp:discover"\r\n[^]*ST: (\S+)\r\n\r\n$/.exec(
      search,
    )![1]!;
    if (!this.#speaks("UPnP") || this.#quirks.answersSearch?.({ target, isMulticast }) === false) return [];
    const port = this.#ports.description;
    return (
      this.#quirks.searchAnswers?.(port) ?? [searchAnswer(`http://${HOST}:${port}/igd/device.xml`, target)]
    );
  }

  #answerHttp({ url, headers, socket }: IncomingMessage, body: string): [number, string] {
    const { services = [{}], hasUrlBase } = this.#quirks;
    const { control } = this.#ports;
    const all = services.map((each, at) => ({ type: IP_1, path: `/control/${at}`, ...each }));
    if (url === "/printer.xml") return [200, "<root><device><serviceList></serviceList></device></root>"];
    if (url === "/igd/device.xml") {
      const list = all.map(
        ({ type, path, controlUrl }) =>
          `<service><serviceType>${type}</serviceType><controlURL>${controlUrl?.(control) ?? path}</controlURL></service>`,
      );
      const base = hasUrlBase === true ? `<URLBase>http://${HOST}:${control}</URLBase>` : "";
      return [
        200,
        `<?xml version="1.0"?>\n<root>${base}<device><serviceList>${list.join("\n")}</serviceList></device></root>`,
      ];
    }
    const service = all.find(({ path }) => path === url);
    if (service === undefined || socket.localPort !== control) return [404, "not found"];
    const [, type, name = ""] = /^"(.*)#(\w+)"$/.exec(String(headers["soapaction"])) ?? [];
    const isValid =
      type === service.type && body.includes(`<u:${name} xmlns:u="${type}">`) && "content-length" in headers;
    const result = isValid ? this.#act(service, name, body) : 401;
    const content =
      typeof result === "number"
        ? `<s:Fault><detail><UPnPError><errorCode>${result}</errorCode></UPnPError></detail></s:Fault>`
        : Object.entries(result)
            .map(([key, value]) => `<${key}>${value}</${key}>`)
            .join("");
    return [typeof result === "number" ? 500 : 200, `<s:Envelope><s:Body>${content}</s:Body></s:Envelope>`];
  }

  /** Returns the fields of the answer, or an error code. */
  #act(service: Service, name: string, body: string): Record<string, string | number> | number {
    const field = (key: string): string => new RegExp(`<New${key}>([^<]*)`).exec(body)?.[1] ?? "";
    const protocol = field("Protocol");
    const insidePort = Number(field("InternalPort"));
    const seconds = Number(field("LeaseDuration"));
    const port = name === "AddAnyPortMapping" ? 7777 : Number(field("ExternalPort"));
    const key = `${protocol} ${port}`;
    const to = `${field("InternalClient")}:${insidePort}`;
    const existing = this.table.get(key);
    const code = this.#quirks.refuse?.({ name, port, insidePort, seconds, protocol, existing }) ?? false;
    if (code !== false) return code;
    if (name === "GetStatusInfo") return { NewConnectionStatus: service.status ?? "Connected" };
    if (name === "GetExternalIPAddress") return { NewExternalIPAddress: service.outside ?? this.#outside };
    if (name.startsWith("Add")) {
      if (existing !== undefined && existing.to !== to) return 718;
      this.table.set(key, { to, seconds, label: field("PortMappingDescription") });
      return name === "AddAnyPortMapping" ? { NewReservedPort: port } : {};
    }
    if (existing === undefined) return 714;
    if (name === "DeletePortMapping") this.table.delete(key);
    const [NewInternalClient = "", NewInternalPort = ""] = existing.to.split(":");
    return {
      NewInternalPort,
      NewInternalClient,
      NewEnabled: 1,
      NewPortMappingDescription: existing.label,
      NewLeaseDuration: existing.seconds,
    };
  }

  get #outside(): string {
    return this.#quirks.outside ?? OUTSIDE;
  }

  #answerDatagram(packet: Buffer, { address }: RemoteInfo): Buffer {
    const protocol = packet[0] === 0 ? "NAT-PMP" : "PCP";
    if (this.#speaks(protocol))
      return protocol === "PCP" ? this.#answerPcp(packet, address) : this.#answerNatPmp(packet, address);
    if (this.#speaks("PCP")) return Buffer.concat([Buffer.of(2, 128 + packet[1]!, 0, 1), Buffer.alloc(20)]);
    return this.#speaks("NAT-PMP") ? Buffer.of(0, 0, 0, 1, 0, 0, 0, 9) : Buffer.alloc(0);
  }

  #answerNatPmp(packet: Buffer, client: string): Buffer {
    const start = (code: number): number[] => [0, 128 + packet[1]!, 0, code, 0, 0, 0, 9];
    if (packet[1] === 0) return Buffer.of(...start(0), ...bytesOf(this.#outside));
    const insidePort = packet.readUInt16BE(4);
    const port = packet.readUInt16BE(6);
    const seconds = packet.readUInt32BE(8);
    const result = this.#map(
      { name: "NAT-PMP", protocol: packet[1] === 1 ? "UDP" : "TCP", insidePort, port, seconds },
      { client, label: "" },
    );
    const answer = Buffer.of(...start(result.code), ...packet.subarray(4));
    answer.writeUInt16BE(result.port, 10);
    return answer;
  }

  #answerPcp(packet: Buffer, client: string): Buffer {
    const answer = Buffer.from(packet).fill(0, 8, 24);
    answer[1]! += 128;
    if (packet.subarray(20, 24).join(".") !== client) return answer.fill(12, 3, 4);
    if (packet[1] === 0) return answer;
    const insidePort = packet.readUInt16BE(40);
    const port = packet.readUInt16BE(42);
    const seconds = packet.readUInt32BE(4);
    const label = packet.toString("hex", 24, 36);
    const result = this.#map(
      { name: "PCP", protocol: packet[36] === 17 ? "UDP" : "TCP", insidePort, port, seconds },
      { client, label },
    );
    answer[3] = result.code;
    answer.writeUInt16BE(result.port, 42);
    answer.set(bytesOf(this.#outside), 56);
    return answer;
  }

  #map(
    action: Omit<Action, "existing">,
    { client, label }: { client: string; label: string },
  ): { code: number; port: number } {
    const { protocol, seconds } = action;
    const to = `${client}:${action.insidePort}`;
    const [key, existing] =
      [...this.table].find(([name, entry]) => name.startsWith(protocol) && entry.to === to) ?? [];
    const code = this.#quirks.refuse?.({ ...action, existing }) ?? false;
    if (code !== false || (existing !== undefined && existing.label !== label))
      return { code: code || 2, port: 0 };
    this.table.delete(key ?? "");
    if (seconds === 0) return { code: 0, port: 0 };
    const port = this.table.has(`${protocol} ${action.port}`) ? 7777 : action.port;
    this.table.set(`${protocol} ${port}`, { to, seconds, label });
    return { code: 0, port };
  }
}

export function searchAnswer(location: string, target: string = IP_1): string {
  return `HTTP/1.1 200 OK\r\nST: ${target}\r\nLOCATION: ${location}\r\n\r\n`;
}

function bytesOf(host: string): number[] {
  return host.split(".").map(Number);
}
