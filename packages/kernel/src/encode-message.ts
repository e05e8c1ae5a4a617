import { newBytes } from "@lattice/model";
import { BinaryWriter, type BinaryWriteOptions, type IMessageType } from "@protobuf-ts/runtime";

const ENCODER = new TextEncoder();
const WRITING: BinaryWriteOptions = {
  writeUnknownFields: true,
  writerFactory: () => new SlabWriter(ENCODER),
};

/** Returns the same bytes as `type.toBinary(message)`, which allocates a buffer for each nested message. */
export function encodeMessage<T extends object>(type: IMessageType<T>, message: T): Uint8Array {
  return type.internalBinaryWrite(message, WRITING.writerFactory(), WRITING).finish();
}

class SlabWriter extends BinaryWriter {
  override finish(): Uint8Array {
    const chunks = this["chunks"] as Uint8Array[];
    const out = newBytes(chunks.reduce((sum, { length }) => sum + length, this.buf.length));
    let at = 0;
    for (const chunk of chunks) {
      out.set(chunk, at);
      at += chunk.length;
    }
    for (const byte of this.buf) out[at++] = byte;
    return out;
  }
}
