/**
 * Receive back-pressure for QUIC streams.
 *
 * In @chainsafe/libp2p-quic 2.1.6, a paused stream keeps reading, and libp2p resets it once 4 MiB are unread.
 * The package also treats a reset by the peer as a normal end, and leaves rejections of its own resets
 * unhandled. So we wrap the native streams:
 * 1. A paused stream reads nothing from the native one, so QUIC's flow control stops the peer.
 * 2. A failed read resets the stream.
 * 3. A failed reset of a native stream is ignored.
 * Remove this module once the package does all this itself.
 */
import { quic, type QuicOptions } from "@chainsafe/libp2p-quic";
import type {
  MultiaddrConnection,
  Stream,
  StreamMuxer,
  StreamMuxerFactory,
  Transport,
  Upgrader,
} from "@libp2p/interface";

/** The package asks for 4 KiB at a time, and each read is a round trip to another thread. */
const BUSY_READ_BYTES = 64 << 10;

/** The methods of the package's native classes that its muxer calls. */
interface NativeStream {
  id(): string;
  read(bytesMax: number): Promise<Uint8Array | null>;
  write(bytes: Uint8Array): Promise<void>;
  finishWrite(): Promise<void>;
  resetWrite(): Promise<void>;
  stopRead(): Promise<void>;
}

interface NativeConnection {
  id(): string;
  inboundStream(): Promise<NativeStream>;
  outboundStream(): Promise<NativeStream>;
}

interface QuicMuxerFactoryInit {
  readonly connection: NativeConnection;
  readonly logger: unknown;
}

/** `QuicStreamMuxerFactory`, which the package does not export. Its `init` is public. */
type QuicMuxerFactory = StreamMuxerFactory & {
  readonly init: QuicMuxerFactoryInit;
  readonly constructor: new (init: QuicMuxerFactoryInit) => StreamMuxerFactory;
};

/** Methods of `AbstractMessageStream` in @libp2p/utils that subclasses can override or call. */
type ExtensibleStream = Stream & { sendResume(): void; onRemoteReset(): void };

type TransportFactory = ReturnType<typeof quic>;

export function quicWithFlowControl(options: Partial<QuicOptions>): TransportFactory {
  const create = quic(options);
  return (components) => {
    const transport = create(components);
    const dial = transport.dial.bind(transport);
    const createListener = transport.createListener.bind(transport);
    const replaced: Pick<Transport, "dial" | "createListener"> = {
      dial: async (address, dialOptions) =>
        await dial(address, { ...dialOptions, upgrader: flowControlled(dialOptions.upgrader) }),
      createListener: (listenOptions) =>
        createListener({ ...listenOptions, upgrader: flowControlled(listenOptions.upgrader) }),
    };
    return Object.assign(transport, replaced);
  };
}

type UpgradeOptions = Parameters<Upgrader["upgradeInbound"]>[1];

function flowControlled(upgrader: Upgrader): Upgrader {
  const adapt = <T extends UpgradeOptions>(options: T): T => ({
    ...options,
    muxerFactory: new FlowControlledMuxerFactory(options.muxerFactory as QuicMuxerFactory),
  });
  return {
    upgradeInbound: async (connection: MultiaddrConnection, options: UpgradeOptions) =>
      await upgrader.upgradeInbound(connection, adapt(options)),
    upgradeOutbound: async (connection: MultiaddrConnection, options: UpgradeOptions) =>
      await upgrader.upgradeOutbound(connection, adapt(options)),
    createInboundAbortSignal: (signal) => upgrader.createInboundAbortSignal(signal),
    getStreamMuxers: () => upgrader.getStreamMuxers(),
    getConnectionEncrypters: () => upgrader.getConnectionEncrypters(),
  };
}

class FlowControlledMuxerFactory implements StreamMuxerFactory {
  readonly protocol: string;
  readonly #factory: QuicMuxerFactory;

  constructor(factory: QuicMuxerFactory) {
    this.protocol = factory.protocol;
    this.#factory = factory;
  }

  createStreamMuxer(connection: MultiaddrConnection): StreamMuxer {
    const { connection: native, logger } = this.#factory.init;
    // Assigned below, before the muxer creates its first stream.
    let muxer: StreamMuxer | undefined = undefined as StreamMuxer | undefined;
    const wrap = (stream: NativeStream, direction: Stream["direction"]): NativeStream =>
      new GatedStream(stream, () => {
        // Both ends number their streams from 0, so an id is unique only per direction.
        const owner = muxer?.streams.find((one) => one.id === stream.id() && one.direction === direction);
        return owner as ExtensibleStream | undefined;
      });
    const gated: NativeConnection = {
      id: () => native.id(),
      inboundStream: async () => wrap(await native.inboundStream(), "inbound"),
      outboundStream: async () => wrap(await native.outboundStream(), "outbound"),
    };
    muxer = new this.#factory.constructor({ connection: gated, logger }).createStreamMuxer(connection);
    return muxer;
  }
}

class GatedStream implements NativeStream {
  readonly #native: NativeStream;
  readonly #findOwner: () => ExtensibleStream | undefined;
  #owner: ExtensibleStream | undefined;
  #open: (() => void) | undefined;
  #isBusy = false;

  constructor(native: NativeStream, findOwner: () => ExtensibleStream | undefined) {
    this.#native = native;
    this.#findOwner = findOwner;
  }

  id(): string {
    return this.#native.id();
  }

  async read(bytesMax: number): Promise<Uint8Array | null> {
    // The first read happens in the owner's constructor, when the owner cannot be found or paused yet.
    const owner = this.#ownerOnce();
    if (owner?.readStatus === "paused") await new Promise<void>((resolve) => (this.#open = resolve));
    try {
      const chunk = await this.#native.read(this.#isBusy ? BUSY_READ_BYTES : bytesMax);
      this.#isBusy = (chunk?.length ?? 0) >= bytesMax;
      return chunk;
    } catch (error) {
      const open = this.#ownerOnce();
      if (open?.status === "open" || open?.status === "closing") open.onRemoteReset();
      throw error;
    }
  }

  write(bytes: Uint8Array): Promise<void> {
    return this.#native.write(bytes);
  }

  finishWrite(): Promise<void> {
    return this.#native.finishWrite();
  }

  async resetWrite(): Promise<void> {
    // The stream may have ended already.
    await this.#native.resetWrite().catch(() => undefined);
  }

  async stopRead(): Promise<void> {
    // The stream may have ended already.
    await this.#native.stopRead().catch(() => undefined);
  }

  #ownerOnce(): ExtensibleStream | undefined {
    if (this.#owner !== undefined) return this.#owner;
    const owner = this.#findOwner();
    if (owner === undefined) return undefined;
    owner.sendResume = () => {
      this.#open?.();
      this.#open = undefined;
    };
    this.#owner = owner;
    return owner;
  }
}
