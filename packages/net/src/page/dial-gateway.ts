/**
 * Dials a gateway of a node, and opens the one stream that it passes on. The node's own handshake follows inside it, so
 * all carriers have the same flow control and heartbeat, and the gateway needs no key of the node.
 */
import type { MessageStream, MultiaddrConnection, StreamMuxerFactory, Transport } from "@libp2p/interface";
import { multiaddr } from "@multiformats/multiaddr";
import { standIn } from "../stand-in.ts";

export async function dialGateway(
  transport: Transport,
  address: string,
  signal: AbortSignal,
): Promise<MessageStream> {
  let stream: MessageStream | undefined;
  const upgradeOutbound = async (
    session: MultiaddrConnection,
    { muxerFactory }: { muxerFactory: StreamMuxerFactory },
  ): Promise<void> => {
    stream = await muxerFactory.createStreamMuxer(session).createStream();
    // Chromium ends the whole page if a WebTransport stream is reset during a write and its session closes.
    Object.assign(stream, { sendReset: () => undefined });
    stream.addEventListener("close", () => session.abort(new Error("the stream has ended")));
    stream.addEventListener("end", () => stream!.abort(new Error("the gateway has closed the stream")));
  };
  await transport.dial(multiaddr(address), { signal, upgrader: standIn({ upgradeOutbound }) });
  return stream!;
}
