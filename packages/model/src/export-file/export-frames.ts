/**
 * The format of export files (docs/internals/formats.md). A file has version 2 only if it has a store with a window.
 *
 *   file    "lattice export\0" ‖ version u8 ‖ header frame ‖ batch frames ‖ signature frame
 *   frame   kind u8 ‖ length u32, big-endian ‖ payload ‖ chain hash [32]
 *
 * Each chain hash covers everything before it, so a reader finds damage before it uses a frame.
 */
import { concatBytes, equalBytes, utf8 } from "../bytes.ts";
import { LatticeError } from "../errors.ts";
import { HASH_BYTES, sha256, sha256All, type Hash } from "../hash.ts";
import { verifySignature, type PubKey, type Signer } from "../keys.ts";
import { EXPORT_FRAME_BYTES_MAX } from "../limits.ts";
import { advice, reason } from "../reasons/reason.ts";
import { ByteReader } from "./byte-reader.ts";

/** The first bytes of every export file. */
export const EXPORT_MAGIC: Uint8Array = utf8("lattice export\0");

const SIGNATURE_CONTEXT = utf8("lattice/export/1");
const KIND = { header: 1, batch: 2, signature: 3 } as const;
const FRAME_HEAD_BYTES = 5;

interface HeaderFields {
  readonly exporter: Uint8Array;
  readonly stores: readonly { readonly window?: unknown }[];
}

interface BatchFields {
  readonly storeIndex: number;
}

interface Codec<Message> {
  encode(message: Message): Uint8Array;
  /** Throws for invalid bytes. */
  decode(payload: Uint8Array): Message;
}

/** `EXPORT_MESSAGES` of `@lattice/proto`, which this package cannot import. */
export interface ExportMessages<Header, Batch> {
  readonly header: Codec<Header>;
  readonly batch: Codec<Batch>;
}

/** Each method returns the next bytes of the file. */
export class FrameWriter<Header extends HeaderFields, Batch extends BatchFields> {
  readonly #messages: ExportMessages<Header, Batch>;
  #chain: Hash = sha256(preambleOf(1));

  constructor(messages: ExportMessages<Header, Batch>) {
    this.#messages = messages;
  }

  header(header: Header): Uint8Array {
    const preamble = preambleOf(versionOf(header));
    this.#chain = sha256(preamble);
    return concatBytes(preamble, this.#frame(KIND.header, this.#messages.header.encode(header)));
  }

  batch(batch: Batch): Uint8Array {
    return this.#frame(KIND.batch, this.#messages.batch.encode(batch));
  }

  signature(signer: Signer): Uint8Array {
    return this.#frame(KIND.signature, signer.sign(concatBytes(SIGNATURE_CONTEXT, this.#chain)));
  }

  #frame(kind: number, payload: Uint8Array): Uint8Array {
    if (payload.length > EXPORT_FRAME_BYTES_MAX)
      throw new LatticeError(
        "too-large",
        "too many stores and authors for one file: export child stores separately",
      );
    const head = new Uint8Array(FRAME_HEAD_BYTES).fill(kind);
    new DataView(head.buffer).setUint32(1, payload.length);
    this.#chain = sha256All([this.#chain, head, payload]);
    return concatBytes(head, payload, this.#chain);
  }
}

/** Closes the file afterwards. Pages run this too, and Safari has no `Symbol.asyncDispose`. */
export async function readFrames<Header extends HeaderFields, Batch extends BatchFields, T>(
  messages: ExportMessages<Header, Batch>,
  file: AsyncIterable<Uint8Array>,
  read: (reader: FrameReader<Header, Batch>) => Promise<T>,
): Promise<T> {
  const bytes = new ByteReader(file);
  try {
    return await read(new FrameReader(messages, bytes));
  } finally {
    await bytes.close();
  }
}

export class FrameReader<Header extends HeaderFields, Batch extends BatchFields> {
  readonly #messages: ExportMessages<Header, Batch>;
  readonly #bytes: ByteReader;
  #chain: Hash = sha256(preambleOf(1));
  #frameOffset = 0;

  constructor(messages: ExportMessages<Header, Batch>, bytes: ByteReader) {
    this.#messages = messages;
    this.#bytes = bytes;
  }

  /** Must be called first. */
  async header(): Promise<Header> {
    if (!equalBytes(await this.#bytes.read(EXPORT_MAGIC.length), EXPORT_MAGIC))
      throw new LatticeError(
        "invalid-argument",
        reason`not a Lattice export: choose ${advice("choose-export", "a file that an export has written")}`,
      );
    const [version] = await this.#read(1);
    if (version !== 1 && version !== 2)
      throw new LatticeError(
        "unsupported-schema",
        `the export has format version ${version}: update Lattice to read it`,
      );
    this.#chain = sha256(preambleOf(version));
    const { kind, payload } = await this.#frame();
    if (kind !== KIND.header) throw this.#damaged();
    const header = this.#decode(this.#messages.header, payload);
    if (header.stores.length === 0 || versionOf(header) !== version) throw this.#damaged();
    return header;
  }

  /** Returns undefined at the end of the file, after it has verified the signature. */
  async batch({ exporter, stores }: Header): Promise<Batch | undefined> {
    const signed = concatBytes(SIGNATURE_CONTEXT, this.#chain);
    const { kind, payload } = await this.#frame();
    if (kind === KIND.batch) {
      const batch = this.#decode(this.#messages.batch, payload);
      if (batch.storeIndex >= stores.length) throw this.#damaged();
      return batch;
    }
    if (kind !== KIND.signature || !verifySignature(exporter as PubKey, signed, payload))
      throw unusable("the signature of the export is invalid");
    if ((await this.#bytes.read(1)).length > 0) throw unusable("other data follows the end of the export");
    return undefined;
  }

  async #frame(): Promise<{ kind: number; payload: Uint8Array }> {
    this.#frameOffset = this.#bytes.offset;
    const head = await this.#read(FRAME_HEAD_BYTES);
    const length = new DataView(head.buffer, head.byteOffset).getUint32(1);
    if (length > EXPORT_FRAME_BYTES_MAX) throw this.#damaged();
    const payload = await this.#read(length);
    this.#chain = sha256All([this.#chain, head, payload]);
    if (!equalBytes(await this.#read(HASH_BYTES), this.#chain)) throw this.#damaged();
    return { kind: head[0]!, payload };
  }

  async #read(count: number): Promise<Uint8Array> {
    const bytes = await this.#bytes.read(count);
    if (bytes.length < count) throw unusable(`the export is cut off after ${this.#bytes.offset} bytes`);
    return bytes;
  }

  #decode<Message>(codec: Codec<Message>, payload: Uint8Array): Message {
    try {
      return codec.decode(payload);
    } catch {
      throw this.#damaged();
    }
  }

  #damaged(): LatticeError {
    return unusable(`the export is damaged after byte ${this.#frameOffset}`);
  }
}

/** Older releases would skip a snapshot, so they must not be able to read its file. */
function versionOf({ stores }: HeaderFields): number {
  return stores.some(({ window }) => window !== undefined) ? 2 : 1;
}

function preambleOf(version: number): Uint8Array {
  return concatBytes(EXPORT_MAGIC, Uint8Array.of(version));
}

function unusable(what: string): LatticeError {
  return new LatticeError("corrupt", `${what}: copy or export it again`);
}
