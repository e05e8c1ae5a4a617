/**
 * The frame format: a payload with its length and checksum.
 *
 *   payload bytes u32 | CRC-32 of the payload u32 | payload
 *
 * Numbers are big-endian. After an invalid frame, the start of the next one is unknown, so the connection
 * closes.
 */
import { crc32, LatticeError } from "@lattice/model";

export const HEADER_BYTES = 8;

/** Writes the header at `start`. The payload follows it, up to the end of `bytes`. */
export function sealFrame(bytes: Buffer, start: number): void {
  const payload = bytes.subarray(start + HEADER_BYTES);
  bytes.writeUInt32BE(payload.length, start);
  bytes.writeUInt32BE(crc32(payload), start + 4);
}

/**
 * Extracts frames from a stream. A payload is a view of the received chunk, or a copy if it spans several.
 */
export class FrameReader {
  readonly #bytesMax: () => number;
  /** The chunks of an incomplete frame. */
  #pieces: Buffer[] = [];
  #length = 0;
  /** The size of that frame; 0 until its header is complete. */
  #wanted = 0;

  /** `bytesMax` returns the current limit for payloads. */
  constructor(bytesMax: () => number) {
    this.#bytesMax = bytesMax;
  }

  /**
   * Yields the payloads of complete frames. Do not call it again after it has thrown `corrupt` or
   * `too-large`.
   */
  *read(piece: Buffer): Iterable<Buffer> {
    let rest = piece;
    while (this.#length > 0 && rest.length > 0) {
      const taken = rest.subarray(0, (this.#wanted || HEADER_BYTES) - this.#length);
      rest = rest.subarray(taken.length);
      this.#pieces.push(taken);
      this.#length += taken.length;
      const whole = this.#whole();
      if (whole !== undefined) yield this.#payload(whole);
    }
    while (rest.length >= HEADER_BYTES) {
      const end = this.#frameBytes(rest);
      if (rest.length < end) break;
      yield this.#payload(rest.subarray(0, end));
      rest = rest.subarray(end);
    }
    if (rest.length > 0) this.#keep(rest);
  }

  #keep(rest: Buffer): void {
    this.#pieces = [rest];
    this.#length = rest.length;
    this.#wanted = rest.length < HEADER_BYTES ? 0 : this.#frameBytes(rest);
  }

  #whole(): Buffer | undefined {
    if (this.#wanted === 0) {
      if (this.#length < HEADER_BYTES) return undefined;
      const header = Buffer.concat(this.#pieces);
      this.#pieces = [header];
      this.#wanted = this.#frameBytes(header);
    }
    if (this.#length < this.#wanted) return undefined;
    const whole = Buffer.concat(this.#pieces, this.#length);
    this.#pieces = [];
    this.#length = 0;
    this.#wanted = 0;
    return whole;
  }

  #frameBytes(header: Buffer): number {
    const payloadBytes = header.readUInt32BE(0);
    if (payloadBytes > this.#bytesMax()) {
      throw new LatticeError(
        "too-large",
        `a frame of ${payloadBytes} bytes is over the limit of ${this.#bytesMax()}`,
      );
    }
    return HEADER_BYTES + payloadBytes;
  }

  #payload(frame: Buffer): Buffer {
    const payload = frame.subarray(HEADER_BYTES);
    if (crc32(payload) !== frame.readUInt32BE(4)) {
      throw new LatticeError("corrupt", "a frame does not match its checksum");
    }
    return payload;
  }
}
