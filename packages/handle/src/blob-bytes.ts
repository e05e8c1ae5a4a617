import { kindOf } from "@lattice/model/check-arguments";
import { LatticeError } from "@lattice/model/errors";

export function checkBlob(content: unknown): void {
  // A blob of another frame is not an instance of this frame's class.
  if (
    typeof (content as Partial<Blob> | undefined)?.arrayBuffer !== "function" ||
    !("size" in (content as Blob))
  )
    throw new LatticeError(
      "invalid-argument",
      `the content must be a Blob or a File, not ${kindOf(content)}`,
    );
}

export async function bytesOf(blob: Blob): Promise<Uint8Array> {
  try {
    return new Uint8Array(await blob.arrayBuffer());
  } catch (cause) {
    throw new LatticeError("failed-precondition", "the file has changed or is gone: choose it again", {
      cause,
    });
  }
}
