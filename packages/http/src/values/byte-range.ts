/** The header `Range` with a single range of bytes (RFC 9110 §14). */
import { header, type Exchange } from "../exchange.ts";
import { HttpError } from "../problem.ts";

export interface ByteRange {
  readonly start: number;
  /** Exclusive. */
  readonly end: number;
}

/** Undefined if the whole content is to be sent, as for several ranges. Throws status 416. */
export function rangeOf(
  exchange: Exchange,
  { size, etag }: { size: number; etag: string },
): ByteRange | undefined {
  const [, first = "", last = ""] = /^bytes=(\d*)-(\d*)$/.exec(header(exchange, "range") ?? "") ?? [];
  if ((first === "" && last === "") || (header(exchange, "if-range") ?? etag) !== etag) return undefined;
  if (first !== "" && last !== "" && Number(last) < Number(first)) return undefined;
  const start = first === "" ? Math.max(0, size - Number(last)) : Number(first);
  const end = first === "" || last === "" ? size : Math.min(size, Number(last) + 1);
  if (start < end) return { start, end };
  throw new HttpError(416, "invalid-argument", `the range is beyond the file's ${size} bytes`, {
    "content-range": `bytes */${size}`,
  });
}
