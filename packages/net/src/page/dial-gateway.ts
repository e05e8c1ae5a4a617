/**
 * Dials a gateway of a node, and opens the one stream that it passes on. The node's own handshake follows inside it, so
 * all carriers have the same flow control and heartbeat, and the gateway needs no key of the node.
 */
import type {
  MessageStream,
  MultiaddrConnection,
  StreamMuxerFactory,
  Transport,
  Upgrader,
} from "@libp2p/interface";
import type { Multiaddr } from "@multiformats/multiaddr";

export async function dialGateway(
  transport: Transport,
  address: Multiaddr,
  signal: AbortSignal,
): Promise<MessageStream> {
  let stream: MessageStream | undefined;
  const upgradeOutbound = async (
    session: MultiaddrConnection,
    { muxerFactory }: { muxerFactory: StreamMuxerFactory },
  ): Promise<void> => {
    stream = await muxerFactory.createStreamMuxer(session).createStream();
    stream.addEventListener("close", () => session.abort(new Error("the stream has ended")));
    stream.addEventListener("end", () => stream!.abort(new Error("the gateway has closed the stream")));
  };
  await transport.dial(address, { signal, upgrader: { upgradeOutbound } as unknown as Upgrader });
  return stream!;
}
