/** `#inflate` in browsers, whose own inflater is asynchronous. */
export function inflateNatively(_deflated: Uint8Array, _bytesMax: number): Uint8Array | undefined {
  return undefined;
}
