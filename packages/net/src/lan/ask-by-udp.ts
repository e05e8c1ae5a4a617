import { createSocket } from "node:dgram";
import { on, once } from "node:events";

const REPEAT_MS = 250;

interface Question<T> {
  /** The address of this machine to send from. */
  readonly from: string;
  readonly to: { readonly host: string; readonly port: number };
  readonly message: Uint8Array;
  /** Returns undefined for a packet that is not the answer. */
  readonly read: (packet: Buffer, sender: string) => T | undefined;
  readonly signal: AbortSignal;
}

/** Repeats a datagram until it is answered. Rejects if the signal aborts first. */
export async function askByUdp<T>({ from, to, message, read, signal }: Question<T>): Promise<T> {
  await using socket = createSocket("udp4").on("error", () => undefined);
  await once(socket.bind(0, from), "listening", { signal });
  socket.setMulticastInterface(from);
  const send = (): void => socket.send(message, to.port, to.host);
  using _repeating = setInterval(send, REPEAT_MS);
  send();
  const packets = on(socket, "message", { signal }) as AsyncIterable<[Buffer, { address: string }]>;
  for await (const [packet, { address }] of packets) {
    const answer = read(packet, address);
    if (answer !== undefined) return answer;
  }
  throw signal.reason as Error;
}
