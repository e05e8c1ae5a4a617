/** As much HTTP/3 (RFC 9114) as a WebTransport server needs that accepts every request. */
import type { Readable } from "node:stream";
import { readExactly } from "../read-exactly.ts";

const CONTROL_STREAM = 0x00;
const HEADERS_FRAME = 0x01;
const SETTINGS_FRAME = 0x04;
const WEBTRANSPORT_STREAM = 0x41;
const FRAME_BYTES_MAX = 8 << 10;

/** Browsers know different drafts, so some settings appear twice. */
const SETTINGS = {
  extendedConnect: 0x08,
  datagrams: 0x33,
  datagramsOfDraft4: 0xffd277,
  webTransportOfDraft2: 0x2b603742,
  sessionsOfDraft7: 0xc671706a,
};

/** What a server sends on its control stream. */
export const GREETING = Buffer.concat([
  varint(CONTROL_STREAM),
  frame(SETTINGS_FRAME, Buffer.concat(Object.values(SETTINGS).flatMap((id) => [varint(id), varint(1)]))),
]);

/** QPACK (RFC 9204) without a dynamic table: `:status: 200` from the static one, and a literal field. */
export const ACCEPTED = frame(
  HEADERS_FRAME,
  Buffer.from("\x00\x00\xd9\x27\x15sec-webtransport-http3-draft\x07draft02", "latin1"),
);

/** Reads the start of a bidirectional stream: all up to the headers of a request, or up to the data of a session. */
export async function readStreamKind(stream: Readable): Promise<"request" | "data"> {
  for (;;) {
    const type = await readVarint(stream);
    // The ID of the session, or the length of the frame.
    const number = await readVarint(stream);
    if (type === WEBTRANSPORT_STREAM) return "data";
    if (number > FRAME_BYTES_MAX) throw new Error("the frame is too large");
    await readExactly(stream, number);
    if (type === HEADERS_FRAME) return "request";
  }
}

function frame(type: number, payload: Buffer): Buffer {
  return Buffer.concat([varint(type), varint(payload.length), payload]);
}

/** RFC 9000 §16. */
function varint(value: number): Buffer {
  const sizeBits = [2 ** 6, 2 ** 14, 2 ** 30, Infinity].findIndex((limit) => value < limit);
  const bytes = Buffer.from(value.toString(16).padStart(2 << sizeBits, "0"), "hex");
  bytes[0]! |= sizeBits << 6;
  return bytes;
}

async function readVarint(stream: Readable): Promise<number> {
  const first = (await readExactly(stream, 1))[0]!;
  const rest = await readExactly(stream, (1 << (first >> 6)) - 1);
  return rest.reduce((sum, byte) => sum * 256 + byte, first & 0x3f);
}
