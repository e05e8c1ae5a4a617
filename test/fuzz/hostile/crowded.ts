/** Messages that are small and would create very many objects. */

export const SMALL_HEAP = "--max-old-space-size=256";

/** `pattern` as often as it fits into `length` bytes. */
export function repeated(pattern: readonly number[], length: number): Buffer {
  return Buffer.alloc(length - (length % pattern.length), Buffer.from(pattern));
}

/** Empty messages in field 1, which is a list in `Txn`, `Batch` and `KvOp`. */
export const emptyItems = (length: number): Buffer => repeated([0x0a, 0], length);

/** Fields with the number 15, which no request here has. */
export const unknownFields = (length: number): Buffer => repeated([0x78, 0], length);

/** Groups with that number, each inside the one before. */
export function nestedGroups(depth: number): Buffer {
  return Buffer.concat([Buffer.alloc(depth, 0x7b), Buffer.alloc(depth, 0x7c)]);
}

/** A field of the wire type with a length. */
export function field(no: number, content: Uint8Array): Buffer {
  const head = [(no << 3) | 2];
  let rest = content.length;
  for (; rest > 0x7f; rest >>>= 7) head.push((rest & 0x7f) | 0x80);
  return Buffer.concat([Buffer.from([...head, rest]), content]);
}

/** A JSON list of about `length` characters. */
export function jsonList(item: string, length: number): string {
  return `[${`${item},`.repeat(Math.floor(length / (item.length + 1)))}${item}]`;
}

export function jsonNames(count: number): string {
  return `{${Array.from({ length: count }, (_, at) => `"${at.toString(36)}_":0`).join()}}`;
}

export function jsonLevels(depth: number): string {
  return "[".repeat(depth) + "]".repeat(depth);
}
