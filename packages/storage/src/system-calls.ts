/** System calls that Node does not offer. */
import { closeSync, openSync, readSync, realpathSync } from "node:fs";
import { errno, load, os } from "koffi";

const LOCK_EX = 2;
const LOCK_NB = 4;
const F_TLOCK = 2;
const PROT_READ_WRITE = 3;
const PROT_NONE = 0;
const MAP_PRIVATE_FIXED = 0x12;
const MAP_PRIVATE_ANONYMOUS = 0x22;
const MAP_FAILED = -1n;
const M_TRIM_THRESHOLD = -1;
const M_MMAP_THRESHOLD = -3;

interface System {
  flock(fd: number, operation: number): number;
  lockf(fd: number, command: number, bytes: number): number;
  mmap(
    address: bigint,
    bytes: number,
    access: number,
    flags: number,
    fd: number,
    offset: number,
  ): number | bigint;
  munmap(address: number | bigint, bytes: number): number;
}

let system: System | undefined;
let mallopt: ((parameter: number, value: number) => number) | undefined;
let mallocTrim: ((keptBytes: number) => number) | undefined;

/**
 * Locks an open file until the descriptor is closed or the process ends. Works across containers, in which
 * process ids mean nothing. Returns false if the file is already locked.
 */
export function lockFile(fd: number): boolean {
  return isTaken(() => calls().flock(fd, LOCK_EX | LOCK_NB));
}

/**
 * Locks the byte at the descriptor's position with an `fcntl` lock. The process holds it until it closes any
 * descriptor of the file. Returns false if another process has a shared or exclusive lock on it.
 */
export function lockByte(fd: number): boolean {
  return isTaken(() => calls().lockf(fd, F_TLOCK, 1));
}

/**
 * Makes the existing memory map of a file private: later writes to it stay in memory. Only works on Linux,
 * which lists the maps of a process.
 */
export function unshareMap(path: string, fd: number): void {
  if (process.platform !== "linux") return;
  const found = findSharedMap(realpathSync(path));
  if (found === undefined) return;
  const { from, to } = found;
  // Atomically replaces the map at the same address.
  const at = calls().mmap(from, Number(to - from), PROT_READ_WRITE, MAP_PRIVATE_FIXED, fd, 0);
  if (BigInt(at) !== from) throw systemError("the file cannot be mapped");
}

/** Reads no further than necessary, because the list grows with each open store. */
function findSharedMap(name: string): { from: bigint; to: bigint } | undefined {
  const maps = openSync("/proc/self/maps", "r");
  const [chunk, decoder] = [new Uint8Array(4096), new TextDecoder()];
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

/** Whether the process can map this much more. Only Linux is asked, because it runs on machines with little address space. */
export function canMap(bytes: number): boolean {
  if (process.platform !== "linux") return true;
  const at = calls().mmap(0n, bytes, PROT_NONE, MAP_PRIVATE_ANONYMOUS, -1, 0);
  if (BigInt.asIntN(64, BigInt(at)) === MAP_FAILED) return false;
  calls().munmap(at, bytes);
  return true;
}

/**
 * From now on, glibc maps each block of this size that does not fit into a gap of its heap, so that only its used pages take
 * memory. By default, it takes such blocks from the heap as soon as one was freed, and clears all their pages. A setting of the
 * user stays.
 */
export function mapLargeBlocks(bytes: number): void {
  if (process.env["MALLOC_MMAP_THRESHOLD_"] !== undefined) return;
  mallopt ??= ofGlibc("int mallopt(int parameter, int value)");
  mallopt(M_MMAP_THRESHOLD, bytes);
  mallopt(M_TRIM_THRESHOLD, bytes);
}

/** By itself, glibc returns only the end of its heap to the system. */
export function returnFreeMemory(): void {
  mallocTrim ??= ofGlibc("int malloc_trim(size_t kept)");
  mallocTrim(0);
}

function ofGlibc(signature: string): (...numbers: number[]) => number {
  try {
    if (process.platform === "linux") return load(null).func(signature);
  } catch {
    // Other C libraries lack these functions, and return memory without being asked.
  }
  return () => 0;
}

function calls(): System {
  if (system) return system;
  const library = load(null);
  system = {
    flock: library.func("int flock(int fd, int operation)"),
    lockf: library.func("int lockf(int fd, int command, long bytes)"),
    mmap: library.func(
      "uintptr_t mmap(uintptr_t address, size_t bytes, int access, int flags, int fd, long offset)",
    ),
    munmap: library.func("int munmap(uintptr_t address, size_t bytes)"),
  };
  return system;
}

function isTaken(call: () => number): boolean {
  if (call() === 0) return true;
  const error = systemError("the file cannot be locked");
  if (["EAGAIN", "EWOULDBLOCK", "EACCES"].includes(error.code)) return false;
  throw error;
}

function systemError(what: string): Error & { readonly code: string } {
  const number = errno();
  const code = Object.keys(os.errno).find((name) => os.errno[name] === number) ?? String(number);
  return Object.assign(new Error(`${code}: ${what}`), { code, syscall: what });
}
