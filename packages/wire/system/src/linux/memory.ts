/** The address space of the process, and the heap of glibc. */
import { closeSync, openSync, readSync, realpathSync, statfsSync } from "node:fs";
import { callC, lastError } from "../posix/c-library.ts";

const MMAP = "uintptr_t mmap(uintptr_t address, size_t bytes, int access, int flags, int fd, long offset)";
const PROT_READ_WRITE = 3;
const PROT_NONE = 0;
const MAP_PRIVATE_FIXED = 0x12;
const MAP_PRIVATE_ANONYMOUS = 0x22;
const MAP_FAILED = -1n;
const M_TRIM_THRESHOLD = -1;
const M_MMAP_THRESHOLD = -3;
const EXT4 = 0xef53;

/** Later writes to the map stay in memory. Finding it takes a while, so this skips ext4, which writes in place. */
export function unshareMap(path: string): void {
  if (statfsSync(path).type === EXT4) return;
  const found = findSharedMap(realpathSync(path));
  if (found === undefined) return;
  const { from, to } = found;
  const fd = openSync(path, "r+");
  try {
    // Atomically replaces the map at the same address.
    const at = callC(MMAP, from, Number(to - from), PROT_READ_WRITE, MAP_PRIVATE_FIXED, fd, 0);
    if (BigInt(at) !== from) throw lastError("the file cannot be mapped");
  } finally {
    closeSync(fd);
  }
}

/** Reads no further than necessary, because the list grows with each open store. */
function findSharedMap(name: string): { from: bigint; to: bigint } | undefined {
  const maps = openSync("/proc/self/maps", "r");
  const chunk = new Uint8Array(4096);
  const decoder = new TextDecoder();
  try {
    for (let rest = "", count = readSync(maps, chunk); count > 0; count = readSync(maps, chunk)) {
      const lines = (rest + decoder.decode(chunk.subarray(0, count), { stream: true })).split("\n");
      rest = lines.pop()!;
      for (const line of lines.filter((each) => each.endsWith(` ${name}`))) {
        const [, start, end] = /^([0-9a-f]+)-([0-9a-f]+) rw-s 0+ /.exec(line) ?? [];
        if (start !== undefined) return { from: BigInt(`0x${start}`), to: BigInt(`0x${end}`) };
      }
    }
    return undefined;
  } finally {
    closeSync(maps);
  }
}

export function canMap(bytes: number): boolean {
  const at = callC(MMAP, 0n, bytes, PROT_NONE, MAP_PRIVATE_ANONYMOUS, -1, 0);
  if (BigInt.asIntN(64, BigInt(at)) === MAP_FAILED) return false;
  callC("int munmap(uintptr_t address, size_t bytes)", at, bytes);
  return true;
}

/**
 * glibc then maps each such block that does not fit into a gap of its heap. By default, it takes them from the heap as soon
 * as one was freed, and clears all their pages. A setting of the user stays.
 */
export function mapLargeBlocks(bytes: number): void {
  if (process.env["MALLOC_MMAP_THRESHOLD_"] !== undefined) return;
  for (const parameter of [M_MMAP_THRESHOLD, M_TRIM_THRESHOLD])
    callGlibc("int mallopt(int parameter, int value)", parameter, bytes);
}

/** By itself, glibc returns only the end of its heap to the system. */
export function returnFreeMemory(): void {
  callGlibc("int malloc_trim(size_t kept)", 0);
}

function callGlibc(signature: string, ...values: readonly number[]): void {
  try {
    callC(signature, ...values);
  } catch {
    // Other C libraries lack these functions, and return memory without being asked.
  }
}
