import { createSocket } from "node:dgram";
import { on, once } from "node:events";
import type { UdpAddress } from "./gateway.ts";

/** The pause doubles each time (RFC 6886 §3.1). */
const REPEAT_MS = 250;

interface Question {
  /** The address of this machine to send from. */
  readonly from: string;
  readonly datagrams: readonly { readonly to: UdpAddress; readonly message: Uint8Array }[];
  readonly signal: AbortSignal;
}

interface Answer {
  readonly packet: Buffer;
  readonly sender: string;
}

/** Repeats datagrams and yields all that comes back, until the caller has enough. Throws when the signal aborts. */
export async function* askByUdp({ from, datagrams, signal }: Question): AsyncGenerator<Answer> {
  await using socket = createSocket("udp4").on("error", () => undefined);
  await once(socket.bind({ address: from, port: 0, exclusive: true }), "listening", { signal });
  socket.setMulticastInterface(from);
  let timer: NodeJS.Timeout | undefined;
  const send = (pauseMs: number): void => {
    // A firewall may forbid one destination and allow the others.
    for (const { to, message } of datagrams) socket.send(message, to.port, to.host, () => undefined);
    timer = setTimeout(send, pauseMs, 2 * pauseMs);
  };
  try {
    send(REPEAT_MS);
    const packets = on(socket, "message", { signal }) as AsyncIterable<[Buffer, { address: string }]>;
    for await (const [packet, { address }] of packets) yield { packet, sender: address };
  } finally {
    clearTimeout(timer);
  }
}

export interface RouterRoute {
  readonly from: string;
  readonly to: UdpAddress;
}

/** Returns the first packet from the router that is an answer to the message. */
export async function askRouter(
  { from, to }: RouterRoute,
  { message, isAnswer }: { readonly message: Uint8Array; readonly isAnswer: (packet: Buffer) => boolean },
  signal: AbortSignal,
): Promise<Buffer> {
  for await (const { packet, sender } of askByUdp({ from, datagrams: [{ to, message }], signal }))
    if (sender === to.host && isAnswer(packet)) return packet;
  throw signal.reason as Error;
}
