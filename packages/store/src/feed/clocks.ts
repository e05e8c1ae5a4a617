/**
 * Names a set of writes by the latest one of each device. Read marks and the cursors of change feeds consist of
 * this. Core; no I/O.
 *
 * Each device's writes arrive in order, and their clocks rise. So a write that arrives late is still beyond the clock
 * of its own device, whatever others have written meanwhile. A clock has 64 bits, because writes can share a
 * millisecond.
 */
import { fromHex, LatticeError, readU64be, toHex, writeU64be } from "@lattice/model";
import { base64decode, base64encode } from "@protobuf-ts/runtime";

/** Maps the `deviceOf` a key to a clock. */
export type Clocks = ReadonlyMap<string, bigint>;

const DEVICE_BYTES = 8;
const ENTRY_BYTES = DEVICE_BYTES + 8;

/** The start of a device's key, in hex. */
export function deviceOf(key: Uint8Array): string {
  return toHex(key.subarray(0, DEVICE_BYTES));
}

/** The id of a write starts with its clock. */
export function clocksOf(writes: Iterable<{ readonly id: Uint8Array; readonly author: Uint8Array }>): Clocks {
  const clocks = new Map<string, bigint>();
  for (const { id, author } of writes) raiseClock(clocks, deviceOf(author), readU64be(id));
  return clocks;
}

/** Covers the writes that either covers. */
export function joinClocks(a: Clocks, b: Clocks): Clocks {
  const joined = new Map(a);
  for (const [device, clock] of b) raiseClock(joined, device, clock);
  return joined;
}

export function raiseClock(clocks: Map<string, bigint>, device: string, clock: bigint): void {
  if (!covers(clocks, device, clock)) clocks.set(device, clock);
}

export function coversAny(clocks: Clocks, writes: Clocks): boolean {
  for (const [device, clock] of writes) if (covers(clocks, device, clock)) return true;
  return false;
}

export function coversAll(clocks: Clocks, writes: Clocks): boolean {
  for (const [device, clock] of writes) if (!covers(clocks, device, clock)) return false;
  return true;
}

export function covers(clocks: Clocks, device: string, clock: bigint): boolean {
  return clock <= (clocks.get(device) ?? -1n);
}

/** Equal clocks give equal bytes: 8 for the device and 8 for its clock, sorted by device. */
export function encodeClocks(clocks: Clocks): Uint8Array {
  const bytes = new Uint8Array(clocks.size * ENTRY_BYTES);
  for (const [index, device] of [...clocks.keys()].sort().entries()) {
    bytes.set(fromHex(device)!, index * ENTRY_BYTES);
    writeU64be(bytes, clocks.get(device)!, index * ENTRY_BYTES + DEVICE_BYTES);
  }
  return bytes;
}

/** Throws `invalid-argument` for a wrong length. */
export function decodeClocks(bytes: Uint8Array): Clocks {
  if (bytes.length % ENTRY_BYTES !== 0)
    throw new LatticeError("invalid-argument", `clocks must have ${ENTRY_BYTES} bytes for each device`);
  const clocks = new Map<string, bigint>();
  for (let at = 0; at < bytes.length; at += ENTRY_BYTES)
    raiseClock(clocks, deviceOf(bytes.subarray(at)), readU64be(bytes, at + DEVICE_BYTES));
  return clocks;
}

/** Cursors and marks have one form as text: base64url without padding, as in the command and over HTTP. */
export function toClockText(bytes: Uint8Array): string {
  return base64encode(bytes).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

/** Also takes standard base64, which the JSON of a message has. Returns undefined for any other text. */
export function fromClockText(text: string): Uint8Array | undefined {
  const word = text.trim().replace(/(?<=.)={1,2}$/, "");
  return /^[\w+/-]*$/.test(word) && word.length % 4 !== 1 ? base64decode(word) : undefined;
}
