const SMALL = Array.from({ length: 0x80 }, (_, value) => Uint8Array.of(value));

/**
 * Encodes a number the way Negentropy does: base-128 digits, most significant first, with the high bit set on
 * all but the last, and no leading zeros. (LEB128 starts with the least significant digit.) The result must not be changed.
 */
export function encodeVarint(value: number | bigint): Uint8Array {
  if (value < 0x80) return SMALL[Number(value)]!;
  const digits: number[] = [];
  let rest = BigInt(value);
  do {
    digits.push(Number(rest & 0x7fn) | (digits.length === 0 ? 0 : 0x80));
    rest >>= 7n;
  } while (rest > 0n);
  return new Uint8Array(digits.reverse());
}
