/** Writes and reads export files (docs/internals/formats.md). */
import { FrameWriter, readFrames, type FrameReader } from "@lattice/model/internal/export-frames";
import type { daemon } from "@lattice/proto";
import { EXPORT_MESSAGES } from "@lattice/proto/export-messages";

export { EXPORT_MAGIC } from "@lattice/model/internal/export-frames";

export type ExportReader = FrameReader<daemon.ExportHeader, daemon.ExportBatch>;

/** Each method returns the next bytes of the file. */
export class ExportWriter extends FrameWriter<daemon.ExportHeader, daemon.ExportBatch> {
  constructor() {
    super(EXPORT_MESSAGES);
  }
}

/**
 * Reads a whole file and returns its header. Throws unless it is complete, intact and signed by its exporter. It does not
 * look at the writes, but passes them to `onBatch`.
 */
export async function verifyExport(
  file: AsyncIterable<Uint8Array>,
  onBatch?: (batch: daemon.ExportBatch, header: daemon.ExportHeader) => void,
): Promise<daemon.ExportHeader> {
  return await readExport(file, async (reader) => {
    const header = await reader.header();
    for (let batch = await reader.batch(header); batch !== undefined; batch = await reader.batch(header))
      onBatch?.(batch, header);
    return header;
  });
}

/** Closes the file afterwards. */
export function readExport<T>(
  file: AsyncIterable<Uint8Array>,
  read: (reader: ExportReader) => Promise<T>,
): Promise<T> {
  return readFrames(EXPORT_MESSAGES, file, read);
}
