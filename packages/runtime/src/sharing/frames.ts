/**
 * The messages on the socket of a folder. A frame has two lengths of four bytes, a JSON text, and the bytes that the text
 * refers to. The format of `v8.serialize` would not do, because it differs between versions of Node.
 */
import type { Socket } from "node:net";
import type { ToCaller, ToLeader } from "@lattice/handle";
import { kindOf, LatticeError } from "@lattice/model";
import { ANSWER_BYTES_MAX, CALL_BYTES_MAX } from "./limits.ts";
import type { SavedWrites } from "./saved-writes.ts";

/** The owner sends this when the node has started, and a guest answers with its own. Its form must never change. */
export interface Hello {
  readonly kind: "hello";
  readonly version: string;
}

export type ToOwner = Hello | ToLeader;

export type ToGuest =
  /** `identity` is the key of the node, which listens on `hosts`. */
  | (Hello & { readonly identity: string; readonly hosts: readonly string[] })
  /** The owner closes. Of the writes that it has not answered, only those with an id in `unfinished` have begun. */
  | { readonly kind: "bye"; readonly unfinished: readonly number[] }
  /** The node has a failure that no call reports. */
  | { readonly kind: "warning"; readonly text: string }
  /** Precedes the answer to a write. */
  | ({ readonly kind: "saved" } & SavedWrites)
  | ToCaller;

const HEAD_BYTES = 8;
const OPENING_BRACE = 0x7b;
/** The text of a call begins with its address, within this many bytes. */
const ADDRESS_BYTES_MAX = 256;
const ADDRESS = /^\{"kind":"call","tab":"(\w*)","id":(\d+),"term":(\d+),/;

/** In the text, each array starts with what it stands for. */
type Packed = [kind: string, ...parts: unknown[]];

/** Throws `too-large`, or `invalid-argument` if the message is not plain data. */
export function encodeFrame(message: object): Buffer {
  const blobs: Uint8Array[] = [];
  let blobBytes = 0;
  const pack = (value: unknown): unknown => {
    if (value === undefined) return ["undefined"];
    if (typeof value === "bigint") return ["bigint", `${value}`];
    if (typeof value === "number" && !Number.isFinite(value)) return ["number", `${value}`];
    if (typeof value === "function" || typeof value === "symbol")
      throw new LatticeError("invalid-argument", `a call takes plain data, not ${kindOf(value)}`);
    if (typeof value !== "object" || value === null) return value;
    if (Array.isArray(value)) return ["array", ...value.map(pack)];
    if (!(value instanceof Uint8Array)) return mapValues(value, pack);
    blobs.push(value);
    return ["bytes", blobBytes, (blobBytes += value.length)];
  };
  const text = Buffer.from(JSON.stringify(pack(message)));
  const bytesMax = Reflect.get(Object(message), "kind") === "call" ? CALL_BYTES_MAX : ANSWER_BYTES_MAX;
  if (text.length + blobBytes > bytesMax) throw tooLarge(bytesMax);
  const head = Buffer.alloc(HEAD_BYTES);
  head.writeUInt32BE(text.length, 0);
  head.writeUInt32BE(blobBytes, 4);
  return Buffer.concat([head, text, ...blobs]);
}

/**
 * Passes on each message, until the socket is destroyed. Destroys it if it carries anything else. The owner passes `refuse`,
 * which sends the answer to a call that is too large. Such a call is skipped, and never held in memory.
 */
export function readFrames<Message>(
  socket: Socket,
  onMessage: (message: Message) => void,
  refuse?: (answer: ToCaller) => void,
): void {
  const bytesMax = HEAD_BYTES + (refuse === undefined ? ANSWER_BYTES_MAX : CALL_BYTES_MAX);
  let chunks: Buffer[] = [];
  let heldBytes = 0;
  let neededBytes = HEAD_BYTES;
  let unwantedBytes = 0;
  const read = (): void => {
    let rest = Buffer.concat(chunks);
    while (!socket.destroyed) {
      const frameBytes =
        HEAD_BYTES + (rest.length < HEAD_BYTES ? 0 : rest.readUInt32BE(0) + rest.readUInt32BE(4));
      neededBytes = frameBytes > bytesMax ? HEAD_BYTES + ADDRESS_BYTES_MAX : frameBytes;
      // Other protocols look like a huge frame, and may never send enough for an address.
      if (rest.length > HEAD_BYTES && rest[HEAD_BYTES] !== OPENING_BRACE)
        throw new RangeError("the frame has no message");
      if (rest.length < neededBytes) break;
      if (frameBytes <= bytesMax) onMessage(decodeFrame(rest.subarray(0, frameBytes)) as Message);
      else if (refuse === undefined) throw tooLarge(ANSWER_BYTES_MAX);
      else refuse(refusalOf(rest.toString("utf8", HEAD_BYTES, neededBytes)));
      unwantedBytes = Math.max(0, frameBytes - rest.length);
      rest = rest.subarray(frameBytes);
    }
    chunks = [rest];
    heldBytes = rest.length;
  };
  socket.on("data", (arrived: Buffer) => {
    const chunk = arrived.subarray(unwantedBytes);
    unwantedBytes -= arrived.length - chunk.length;
    if (chunk.length === 0) return;
    chunks.push(chunk);
    heldBytes += chunk.length;
    try {
      if (heldBytes >= neededBytes) read();
    } catch (error) {
      socket.destroy(error as Error);
    }
  });
}

/** Throws if the text is not the start of a call. */
function refusalOf(start: string): ToCaller {
  const error = tooLarge(CALL_BYTES_MAX);
  const [, tab, id, term] = ADDRESS.exec(start) ?? [];
  if (tab === undefined) throw error;
  const { code, message, details } = error;
  return { kind: "failed", tab, id: Number(id), term: Number(term), code, message, details };
}

function tooLarge(bytesMax: number): LatticeError {
  const what = bytesMax === CALL_BYTES_MAX ? "a call" : "an answer";
  return new LatticeError(
    "too-large",
    `${what} between programs takes at most ${bytesMax / 2 ** 20} MiB: read or write less at once`,
  );
}

function decodeFrame(frame: Buffer): unknown {
  const textEnd = HEAD_BYTES + frame.readUInt32BE(0);
  const unpack = (value: unknown): unknown => {
    if (typeof value !== "object" || value === null) return value;
    if (!Array.isArray(value)) return mapValues(value, unpack);
    const [kind, ...parts] = value as Packed;
    if (kind === "array") return parts.map(unpack);
    if (kind === "bigint") return BigInt(parts[0] as string);
    if (kind === "number") return Number(parts[0]);
    if (kind === "bytes") return new Uint8Array(frame.subarray(textEnd).subarray(...(parts as number[])));
    return undefined;
  };
  return unpack(JSON.parse(frame.toString("utf8", HEAD_BYTES, textEnd)));
}

function mapValues(object: object, map: (value: unknown) => unknown): object {
  return Object.fromEntries(Object.entries(object).map(([name, value]) => [name, map(value)]));
}
