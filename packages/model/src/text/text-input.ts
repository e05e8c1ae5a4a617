/** Decodes text files of users: UTF-8, or UTF-16 with a byte order mark, which Windows PowerShell writes. */
import { concatBytes } from "../bytes.ts";

const MARK_BYTES = 2;

/** Returns undefined if the bytes are not text. */
export function decodeText(bytes: Uint8Array): string | undefined {
  const text = new TextDecoder(encodingOf(bytes)).decode(bytes);
  return isText(text) ? text : undefined;
}

/** Decodes text that arrives in parts. Does not fail for other data; see `MarkingDecoder`. */
export async function* decodeTextParts(parts: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  let decoder: MarkingDecoder | undefined;
  let waiting: Uint8Array = new Uint8Array(0);
  for await (const part of parts) {
    waiting = concatBytes(waiting, part);
    if (decoder === undefined && waiting.length < MARK_BYTES) continue;
    decoder ??= new MarkingDecoder(encodingOf(waiting));
    yield decoder.decode(waiting, { stream: true });
    waiting = new Uint8Array(0);
  }
  yield (decoder ?? new MarkingDecoder("utf-8")).decode(waiting, { stream: false });
}

/** Decodes invalid bytes as zero characters, which text does not have. U+FFFD stays as long as all bytes are valid. */
export class MarkingDecoder {
  readonly #lenient: InstanceType<typeof TextDecoder>;
  /** Undefined after the first invalid byte. */
  #strict: InstanceType<typeof TextDecoder> | undefined;

  constructor(encoding: string) {
    this.#lenient = new TextDecoder(encoding);
    this.#strict = new TextDecoder(encoding, { fatal: true });
  }

  decode(bytes: Uint8Array, options: { readonly stream: boolean }): string {
    const text = this.#lenient.decode(bytes, options);
    try {
      this.#strict?.decode(bytes, options);
    } catch {
      // The zero characters report it.
      this.#strict = undefined;
    }
    return this.#strict === undefined ? text.replaceAll("\ufffd", "\0") : text;
  }
}

/** Whether decoded data was text. Invalid bytes become U+FFFD, and text has no zero characters. */
export function isText(decoded: string): boolean {
  return !/[\0\ufffd]/.test(decoded);
}

function encodingOf([first, second]: Uint8Array): "utf-8" | "utf-16le" | "utf-16be" {
  if (first === 0xff && second === 0xfe) return "utf-16le";
  return first === 0xfe && second === 0xff ? "utf-16be" : "utf-8";
}
