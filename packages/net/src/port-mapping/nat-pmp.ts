/** A client for the NAT Port Mapping Protocol (RFC 6886). */
import type { Endpoint } from "../address.ts";
import { askRouter, type RouterRoute } from "./ask-by-udp.ts";
import { checkOutsideHost, type Gateway, type MappingRequest } from "./gateway.ts";
import { MappingError, type NotForwarded } from "./outcome.ts";

const OPCODES = { address: 0, quic: 1, tcp: 2 } as const;
const ANSWER = 128;
/** Code 1 means that the router speaks only PCP. */
const REFUSALS: Readonly<Record<number, NotForwarded["state"]>> = {
  1: "silent",
  2: "not-allowed",
  3: "disconnected",
  4: "full",
};

/** Rejects if the router refuses or does not answer. */
export async function findNatPmp(route: RouterRoute, signal: AbortSignal): Promise<Gateway> {
  const message = Buffer.of(0, OPCODES.address);
  const address = await ask(route, { message, isWhole: ({ length }) => length >= 12 }, signal);
  const outsideHost = checkOutsideHost(address.subarray(8, 12).join("."));
  return {
    router: route.to.host,
    protocol: "NAT-PMP",
    async map(inside, wanted, until) {
      const answer = await ask(route, mapRequest(inside, wanted), until);
      return {
        outsideHost,
        outsidePort: answer.readUInt16BE(10),
        seconds: answer.readUInt32BE(12),
        kind: "timed",
      };
    },
    unmap: async (inside, _, until) =>
      void (await ask(route, mapRequest(inside, { outsidePort: 0, seconds: 0 }), until)),
  };
}

interface Request {
  readonly message: Buffer;
  /** Checks only successful answers, because a refusal may end after its code. */
  readonly isWhole: (packet: Buffer) => boolean;
}

function mapRequest({ carrier, port }: Endpoint, { outsidePort, seconds }: MappingRequest): Request {
  const message = Buffer.alloc(12);
  message.writeUInt8(OPCODES[carrier], 1);
  message.writeUInt16BE(port, 4);
  message.writeUInt16BE(outsidePort, 6);
  message.writeUInt32BE(seconds, 8);
  return { message, isWhole: (packet) => packet.length >= 16 && packet.readUInt16BE(8) === port };
}

async function ask(route: RouterRoute, { message, isWhole }: Request, signal: AbortSignal): Promise<Buffer> {
  const isAnswer = (packet: Buffer): boolean =>
    packet.length >= 4 &&
    packet[1] === ANSWER + message[1]! &&
    (packet.readUInt16BE(2) !== 0 || isWhole(packet));
  const answer = await askRouter(route, { message, isAnswer }, signal);
  const code = answer.readUInt16BE(2);
  if (code !== 0) throw new MappingError({ state: REFUSALS[code] ?? "refused", code });
  return answer;
}
