/** The part of a libp2p connection that our transport uses. */
import type {
  Connection,
  MessageStream,
  PeerId,
  Stream,
  StreamHandler,
  StreamMuxer,
} from "@libp2p/interface";
import { handle, select } from "@libp2p/multistream-select";
import type { Multiaddr } from "@multiformats/multiaddr";
import { Cancellation } from "../cancellation.ts";
import { standIn } from "../stand-in.ts";
import { NEGOTIATION_TIMEOUT_MS } from "../limits.ts";

interface PageConnectionParts {
  readonly bytes: MessageStream;
  readonly muxer: StreamMuxer;
  readonly remoteAddr: Multiaddr;
  readonly remotePeer: PeerId;
  readonly handlers: ReadonlyMap<string, StreamHandler>;
}

export class PageConnection {
  readonly direction = "outbound";
  readonly remoteAddr: Multiaddr;
  readonly remotePeer: PeerId;
  readonly #parts: PageConnectionParts;

  constructor(parts: PageConnectionParts) {
    this.remoteAddr = parts.remoteAddr;
    this.remotePeer = parts.remotePeer;
    this.#parts = parts;
    parts.muxer.addEventListener("stream", ({ detail }) => void this.#accept(detail));
  }

  get status(): Connection["status"] {
    return this.#parts.bytes.status;
  }

  get streams(): Stream[] {
    return this.#parts.muxer.streams;
  }

  asConnection(): Connection {
    return standIn(this);
  }

  async newStream(protocol: string, { signal }: { signal: AbortSignal }): Promise<Stream> {
    const stream = await this.#parts.muxer.createStream();
    try {
      stream.protocol = await select(stream, protocol, { signal });
      return stream;
    } catch (error) {
      stream.abort(error as Error);
      throw error;
    }
  }

  abort(error: Error): void {
    this.#parts.muxer.abort(error);
    this.#parts.bytes.abort(error);
  }

  async #accept(stream: Stream): Promise<void> {
    const { handlers } = this.#parts;
    using call = new Cancellation({ timeoutMs: NEGOTIATION_TIMEOUT_MS });
    try {
      stream.protocol = await handle(stream, [...handlers.keys()], { signal: call.signal });
      await handlers.get(stream.protocol)!(stream, this.asConnection());
    } catch (error) {
      stream.abort(error as Error);
    }
  }
}
