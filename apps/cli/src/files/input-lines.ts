/** Splits input into lines as it arrives. A line is bytes, so it need not be text. */
import { LatticeError, sizeText } from "@lattice/model";

/** Stops an input without line breaks from filling the memory. A store may allow less. */
const LINE_BYTES_MAX = 2 << 20;
const LINE_FEED = 0x0a;
const CARRIAGE_RETURN = 0x0d;

/**
 * Yields the lines that have arrived together, without their endings: a line feed, or a carriage return and a line
 * feed. The last line needs no ending. Throws `too-large` after yielding the lines before an endless one.
 */
export async function* inputLines(input: AsyncIterable<Uint8Array>): AsyncGenerator<readonly Uint8Array[]> {
  let begun: Uint8Array[] = [];
  let begunBytes = 0;
  for await (const part of input) {
    const lines: Uint8Array[] = [];
    for (let start = 0; start < part.length;) {
      const end = part.indexOf(LINE_FEED, start);
      const piece = part.subarray(start, end < 0 ? undefined : end);
      begun.push(piece);
      begunBytes += piece.length;
      if (end < 0 || begunBytes > LINE_BYTES_MAX) break;
      const line = begun.length === 1 ? piece : Buffer.concat(begun);
      lines.push(line.at(-1) === CARRIAGE_RETURN ? line.subarray(0, -1) : line);
      begun = [];
      begunBytes = 0;
      start = end + 1;
    }
    yield lines;
    if (begunBytes > LINE_BYTES_MAX)
      throw new LatticeError("too-large", `the line has more than ${sizeText(LINE_BYTES_MAX)}`);
  }
  if (begunBytes > 0) yield [Buffer.concat(begun)];
}
