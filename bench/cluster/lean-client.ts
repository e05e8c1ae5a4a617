/**
 * A gRPC client for one unary method, which does little more than write to a socket. The client shares its cores with the
 * servers, and `node:http2` needs more processor time for a call than they do. h2load cannot vary its requests.
 *
 * It reads no headers, and relies on the server's window: the requests in flight must stay far below 64 KiB.
 */
import { once } from "node:events";
import { connect, type Socket } from "node:net";

const PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
const FRAME_HEADER_BYTES = 9;
const MESSAGE_PREFIX_BYTES = 5;
const Frame = { DATA: 0, HEADERS: 1, RESET: 3, SETTINGS: 4, PING: 6, WINDOW_UPDATE: 8 } as const;
const Flag = { NONE: 0, END_STREAM: 1, ACK: 1, END_HEADERS: 4 } as const;
const INITIAL_WINDOW_SETTING = Buffer.of(0, 4);
const WINDOW_BYTES = 1 << 30;
/** HPACK's indexes of `:method: POST` and `:scheme: http`. */
const STATIC_HEADERS = Buffer.of(0x83, 0x86);
/** Like other clients, it refers to the four headers that its first call has added to HPACK's table. */
const INDEXED_HEADERS = Buffer.of(...STATIC_HEADERS, 0xc1, 0xc0, 0xbf, 0xbe);

interface OpenCall extends PromiseWithResolvers<Buffer> {
  readonly chunks: Buffer[];
}

export class LeanClient implements Disposable {
  readonly #socket: Socket;
  readonly #calls = new Map<number, OpenCall>();
  #headers: Buffer;
  #nextStream = 1;
  #unread: Buffer = Buffer.alloc(0);
  #receivedBytes = 0;

  static async connect(address: string, path: string): Promise<LeanClient> {
    const { hostname: host, port } = new URL(`http://${address}`);
    const socket = connect({ host, port: Number(port), noDelay: true });
    await once(socket, "connect");
    const fields = {
      ":path": path,
      ":authority": address,
      "content-type": "application/grpc",
      te: "trailers",
    };
    return new LeanClient(socket, Buffer.concat([STATIC_HEADERS, ...Object.entries(fields).map(newHeader)]));
  }

  private constructor(socket: Socket, headers: Buffer) {
    this.#socket = socket;
    this.#headers = headers;
    socket.on("data", (chunk: Buffer) => this.#read(chunk));
    socket.on("error", (error) => this.#fail(error));
    socket.on("close", () => this.#fail(new Error("the server has closed the connection")));
    socket.write(PREFACE);
    this.#send(frame(Frame.SETTINGS, Flag.NONE, 0, INITIAL_WINDOW_SETTING, uint32(WINDOW_BYTES)));
    this.#send(frame(Frame.WINDOW_UPDATE, Flag.NONE, 0, uint32(WINDOW_BYTES)));
  }

  /** Resolves with the response. Rejects if there is none, which is how a call fails. */
  call(message: Uint8Array): Promise<Buffer> {
    const stream = this.#nextStream;
    this.#nextStream += 2;
    const call: OpenCall = { ...Promise.withResolvers<Buffer>(), chunks: [] };
    this.#calls.set(stream, call);
    const headers = frame(Frame.HEADERS, Flag.END_HEADERS, stream, this.#headers);
    const data = frame(Frame.DATA, Flag.END_STREAM, stream, Buffer.of(0), uint32(message.length), message);
    this.#send(Buffer.concat([headers, data]));
    this.#headers = INDEXED_HEADERS;
    return call.promise;
  }

  [Symbol.dispose](): void {
    this.#socket.destroy();
  }

  /** The frames of one turn of the event loop share a system call. */
  #send(bytes: Buffer): void {
    this.#socket.cork();
    this.#socket.write(bytes);
    process.nextTick(() => this.#socket.uncork());
  }

  #read(chunk: Buffer): void {
    let bytes = this.#unread.length === 0 ? chunk : Buffer.concat([this.#unread, chunk]);
    while (bytes.length >= FRAME_HEADER_BYTES) {
      const end = FRAME_HEADER_BYTES + bytes.readUIntBE(0, 3);
      if (end > bytes.length) break;
      this.#receive(bytes.subarray(0, end));
      bytes = bytes.subarray(end);
    }
    this.#unread = bytes;
  }

  #receive(bytes: Buffer): void {
    const type = bytes.readUInt8(3);
    const flags = bytes.readUInt8(4);
    const stream = bytes.readUInt32BE(5);
    const payload = bytes.subarray(FRAME_HEADER_BYTES);
    if (type === Frame.DATA) this.#collect(stream, payload);
    else if (type === Frame.RESET || (type === Frame.HEADERS && (flags & Flag.END_STREAM) !== 0))
      this.#end(stream);
    else if (type === Frame.SETTINGS && flags !== Flag.ACK) this.#send(frame(type, Flag.ACK, 0));
    else if (type === Frame.PING && flags !== Flag.ACK) this.#send(frame(type, Flag.ACK, 0, payload));
  }

  #collect(stream: number, payload: Buffer): void {
    this.#calls.get(stream)?.chunks.push(payload);
    this.#receivedBytes += payload.length;
    if (this.#receivedBytes < WINDOW_BYTES / 2) return;
    this.#send(frame(Frame.WINDOW_UPDATE, Flag.NONE, 0, uint32(this.#receivedBytes)));
    this.#receivedBytes = 0;
  }

  #end(stream: number): void {
    const call = this.#calls.get(stream);
    if (call === undefined) return;
    this.#calls.delete(stream);
    if (call.chunks.length === 0) call.reject(new Error("the call has failed"));
    else call.resolve(Buffer.concat(call.chunks).subarray(MESSAGE_PREFIX_BYTES));
  }

  #fail(error: Error): void {
    for (const { reject } of this.#calls.values()) reject(error);
    this.#calls.clear();
  }
}

function frame(type: number, flags: number, stream: number, ...payload: readonly Uint8Array[]): Buffer {
  const bytes = Buffer.concat([Buffer.of(0, 0, 0, type, flags), uint32(stream), ...payload]);
  bytes.writeUIntBE(bytes.length - FRAME_HEADER_BYTES, 0, 3);
  return bytes;
}

/** Encodes a header that the server adds to its table. Name and value must be shorter than 127 bytes. */
function newHeader([name, value]: [string, string]): Buffer {
  return Buffer.of(0x40, name.length, ...Buffer.from(name), value.length, ...Buffer.from(value));
}

function uint32(value: number): Buffer {
  const bytes = Buffer.allocUnsafe(4);
  bytes.writeUInt32BE(value);
  return bytes;
}
