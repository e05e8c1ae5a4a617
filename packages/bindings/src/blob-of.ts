/** Returns content for `team.upload`, which cannot read a `Blob` of React Native. */
export function blobOf(bytes: Uint8Array, type = ""): Blob {
  return new Blob([bytes as Uint8Array<ArrayBuffer>], { type });
}
