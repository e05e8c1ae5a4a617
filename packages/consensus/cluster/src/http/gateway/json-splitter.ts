/** Splits a body into JSON objects, which follow each other with or without white space. It does not validate them. */
import { GrpcCode, GrpcError } from "@lattice/grpc-front";

const [QUOTE, BACKSLASH, OPEN_OBJECT, CLOSE_OBJECT, OPEN_ARRAY, CLOSE_ARRAY] = Buffer.from('"\\{}[]');
const WHITE_SPACE = Buffer.from(" \t\r\n");

export class JsonSplitter {
  readonly #bytesMax: number;
  /** The incomplete object. Pieces are copied, so that many tiny ones take no more memory than their bytes. */
  #buffer = Buffer.alloc(0);
  #length = 0;
  #depth = 0;
  #isInString = false;
  #isEscaped = false;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** The memory for an incomplete object; 0 between objects. */
  get heldBytes(): number {
    return this.#buffer.length;
  }

  /** Yields the objects that end in this chunk. Throws `GrpcError`. */
  *read(chunk: Uint8Array): Iterable<string> {
    for (let start = 0; start < chunk.length;) {
      if (this.#depth === 0 && WHITE_SPACE.includes(chunk[start]!)) {
        start += 1;
        continue;
      }
      if (this.#depth === 0 && chunk[start] !== OPEN_OBJECT) throw invalid("a request must be a JSON object");
      const end = this.#scan(chunk, start);
      this.#keep(chunk.subarray(start, end));
      start = end;
      if (this.#depth === 0) yield this.#take();
    }
  }

  /** Throws `GrpcError` if an object is incomplete. */
  end(): void {
    if (this.#depth > 0) throw invalid("unexpected EOF");
  }

  /** Returns the end of the object, or of the chunk. */
  #scan(chunk: Uint8Array, start: number): number {
    for (let at = start; at < chunk.length; at++) {
      const byte = chunk[at];
      if (this.#isEscaped) this.#isEscaped = false;
      else if (byte === QUOTE) this.#isInString = !this.#isInString;
      else if (this.#isInString) this.#isEscaped = byte === BACKSLASH;
      else if (byte === OPEN_OBJECT || byte === OPEN_ARRAY) this.#depth += 1;
      else if ((byte === CLOSE_OBJECT || byte === CLOSE_ARRAY) && --this.#depth === 0) return at + 1;
    }
    return chunk.length;
  }

  #keep(piece: Uint8Array): void {
    const length = this.#length + piece.length;
    if (length > this.#bytesMax) {
      const message = `the request has more than ${this.#bytesMax} bytes of JSON: send less at once`;
      throw new GrpcError(GrpcCode.RESOURCE_EXHAUSTED, message);
    }
    if (length > this.#buffer.length) {
      const grown = Buffer.allocUnsafe(Math.min(this.#bytesMax, Math.max(length, 2 * this.#length)));
      this.#buffer.copy(grown, 0, 0, this.#length);
      this.#buffer = grown;
    }
    this.#buffer.set(piece, this.#length);
    this.#length = length;
  }

  #take(): string {
    const text = this.#buffer.toString("utf8", 0, this.#length);
    this.#buffer = Buffer.alloc(0);
    this.#length = 0;
    return text;
  }
}

function invalid(message: string): GrpcError {
  return new GrpcError(GrpcCode.INVALID_ARGUMENT, message);
}
