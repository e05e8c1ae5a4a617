/** A client for the Port Control Protocol (RFC 6887), for IPv4. */
import { hkdfSync } from "node:crypto";
import { formatEndpoint, type Endpoint } from "../address.ts";
import { askRouter, type RouterRoute } from "./ask-by-udp.ts";
import { checkOutsideHost, type Gateway, type Lease, type MappingRequest } from "./gateway.ts";
import { MappingError, type NotForwarded } from "./outcome.ts";

const VERSION = 2;
const OPCODES = { announce: 0, map: 1 } as const;
const ANSWER = 128;
const IP_PROTOCOLS = { quic: 17, tcp: 6 } as const;
const HEADER_BYTES = 24;
const MAP_BYTES = 36;
const NONCE_BYTES = 12;
const UNSUPPORTED_VERSION = 1;
const REFUSALS: Readonly<Record<number, NotForwarded["state"]>> = {
  2: "not-allowed",
  7: "disconnected",
  8: "full",
  10: "full",
  11: "port-taken",
  // The request has passed another NAT on its way.
  12: "double-nat",
};

/** Rejects if the router does not speak PCP. `secret` must stay the same when the node restarts. */
export async function findPcp(route: RouterRoute, secret: Uint8Array, signal: AbortSignal): Promise<Gateway> {
  const message = header(route, { opcode: OPCODES.announce, seconds: 0 });
  const answer = await askRouter(route, { message, isAnswer: ({ length }) => length >= 4 }, signal);
  if (answer[0] !== VERSION || answer[3] === UNSUPPORTED_VERSION) throw new MappingError({ state: "silent" });
  return new PcpGateway(route, secret);
}

class PcpGateway implements Gateway {
  readonly protocol = "PCP";
  readonly router: string;
  readonly #route: RouterRoute;
  readonly #secret: Uint8Array;

  constructor(route: RouterRoute, secret: Uint8Array) {
    this.router = route.to.host;
    this.#route = route;
    this.#secret = secret;
  }

  async map(inside: Endpoint, wanted: MappingRequest, signal: AbortSignal): Promise<Lease> {
    const answer = await this.#request(inside, wanted, signal);
    const isIpv4 = answer.subarray(44, 56).equals(mapped("0.0.0.0").subarray(0, 12));
    try {
      const outsideHost = checkOutsideHost(isIpv4 ? answer.subarray(56, 60).join(".") : "");
      return {
        outsideHost,
        outsidePort: answer.readUInt16BE(42),
        seconds: answer.readUInt32BE(4),
        kind: "timed",
      };
    } catch (error) {
      // PCP reveals the outside address only with a mapping.
      await this.unmap(inside, 0, signal).catch(() => undefined);
      throw error;
    }
  }

  async unmap(inside: Endpoint, _: number, signal: AbortSignal): Promise<void> {
    await this.#request(inside, { outsidePort: 0, seconds: 0 }, signal);
  }

  async #request(
    inside: Endpoint,
    { outsidePort, seconds }: MappingRequest,
    signal: AbortSignal,
  ): Promise<Buffer> {
    // Only the same nonce can renew or remove a mapping, also after a crash.
    const purpose = `lattice/pcp/1 ${this.router} ${formatEndpoint(inside)}`;
    const nonce = Buffer.from(hkdfSync("sha256", this.#secret, "", purpose, NONCE_BYTES));
    const map = Buffer.alloc(MAP_BYTES);
    map.set(nonce);
    map.writeUInt8(IP_PROTOCOLS[inside.carrier], 12);
    map.writeUInt16BE(inside.port, 16);
    map.writeUInt16BE(outsidePort, 18);
    map.set(mapped("0.0.0.0"), 20);
    const message = Buffer.concat([header(this.#route, { opcode: OPCODES.map, seconds }), map]);
    const isAnswer = (packet: Buffer): boolean =>
      packet.length >= HEADER_BYTES &&
      packet[1] === ANSWER + OPCODES.map &&
      (packet[3] !== 0 || (packet.length >= message.length && packet.indexOf(nonce) === HEADER_BYTES));
    const answer = await askRouter(this.#route, { message, isAnswer }, signal);
    const code = answer[3]!;
    if (code !== 0) throw new MappingError({ state: REFUSALS[code] ?? "refused", code });
    return answer;
  }
}

function header({ from }: RouterRoute, { opcode, seconds }: { opcode: number; seconds: number }): Buffer {
  const start = Buffer.of(VERSION, opcode, 0, 0, 0, 0, 0, 0);
  start.writeUInt32BE(seconds, 4);
  return Buffer.concat([start, mapped(from)]);
}

/** An IPv4 address as IPv6. */
function mapped(host: string): Buffer {
  return Buffer.concat([Buffer.alloc(10), Buffer.of(255, 255, ...host.split(".").map(Number))]);
}
