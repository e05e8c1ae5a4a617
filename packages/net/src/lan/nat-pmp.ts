/** A client for the NAT Port Mapping Protocol (RFC 6886). */
import { askByUdp } from "./ask-by-udp.ts";
import type { Gateway } from "./gateway.ts";

const PORT = 5351;
const OPCODES = { address: 0, quic: 1, tcp: 2 } as const;
const ANSWER = 128;

interface Search {
  /** This machine's address. */
  readonly from: string;
  readonly router: string;
  readonly signal: AbortSignal;
}

/** Rejects if the router refuses or does not answer. */
export async function findNatPmp({ from, router, signal }: Search, port: number = PORT): Promise<Gateway> {
  const ask = async (message: Buffer, answerBytes: number, until: AbortSignal): Promise<Buffer> => {
    const read = (packet: Buffer, sender: string): Buffer | undefined =>
      sender === router && packet.length >= answerBytes && packet[1] === ANSWER + message[1]!
        ? packet
        : undefined;
    const answer = await askByUdp({ from, to: { host: router, port }, message, read, signal: until });
    if (answer.readUInt16BE(2) !== 0)
      throw new Error(`the router refuses with code ${answer.readUInt16BE(2)}`);
    return answer;
  };
  const map: Gateway["map"] = async (inside, { outsidePort, seconds }, until) => {
    const request = Buffer.alloc(12);
    request.writeUInt8(OPCODES[inside.carrier], 1);
    request.writeUInt16BE(inside.port, 4);
    request.writeUInt16BE(outsidePort, 6);
    request.writeUInt32BE(seconds, 8);
    const answer = await ask(request, 16, until);
    return { outsidePort: answer.readUInt16BE(10), seconds: answer.readUInt32BE(12) };
  };
  return {
    outsideHost: (await ask(Buffer.of(0, OPCODES.address), 12, signal)).subarray(8, 12).join("."),
    map,
    unmap: async (inside, _, until) => void (await map(inside, { outsidePort: 0, seconds: 0 }, until)),
  };
}
