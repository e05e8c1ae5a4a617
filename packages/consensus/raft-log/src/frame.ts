/**
 * A frame contains everything that is written at once. After a crash, it is either complete or ignored. It
 * fills whole sectors.
 *
 *   header checksum u32 | checksum u32 | previous u32 | payload bytes u32 | segment u32 | sector u32 | payload | zeros
 *
 * `checksum` is the CRC-32 of everything after it, and `header checksum` that of the rest of the header.
 * `previous` is the checksum of the previous frame, even if that is in another segment; 0 for the first
 * frame. So a frame is valid only in its location and after the same frames. Numbers are big-endian.
 */
import { crc32 } from "@lattice/model";
import { SECTOR_BYTES } from "./limits.ts";
import { CARRIED_BYTES, gather, spread } from "./sector.ts";

const HEADER_BYTES = 24;
const CHECKSUM_AT = 4;
const CHECKED_FROM = 8;

/** `previous` of the first frame. */
export const FIRST_CHAIN = 0;

export interface FrameLocation {
  readonly segment: number;
  readonly offset: number;
  /** The checksum of the previous frame, if known. */
  readonly previous: number | undefined;
}

export interface Frame {
  readonly isWhole: true;
  readonly payload: Buffer;
  readonly checksum: number;
  readonly end: number;
}

export interface BrokenFrame {
  readonly isWhole: false;
  /** The fault, to follow the words "the frame". */
  readonly what: string;
  /** Undefined if the header is damaged. */
  readonly end: number | undefined;
}

export function frameBytes(payloadBytes: number): number {
  return sectorCount(payloadBytes) * SECTOR_BYTES;
}

export function encodeFrame(
  payload: readonly Uint8Array[],
  location: FrameLocation,
): { readonly bytes: Buffer; readonly checksum: number } {
  let length = 0;
  for (const part of payload) length += part.length;
  const content = Buffer.allocUnsafe(sectorCount(length) * CARRIED_BYTES).fill(0, HEADER_BYTES + length);
  content.writeUInt32BE(location.previous ?? FIRST_CHAIN, 8);
  content.writeUInt32BE(length, 12);
  content.writeUInt32BE(location.segment, 16);
  content.writeUInt32BE(location.offset / SECTOR_BYTES, 20);
  let at = HEADER_BYTES;
  for (const part of payload) {
    content.set(part, at);
    at += part.length;
  }
  const checksum = crc32(content.subarray(CHECKED_FROM));
  content.writeUInt32BE(checksum, CHECKSUM_AT);
  content.writeUInt32BE(headerChecksum(content), 0);
  return { bytes: spread(content), checksum };
}

/** `file` must consist of whole sectors. */
export function readFrame(file: Buffer, location: FrameLocation): Frame | BrokenFrame {
  const header = file.subarray(location.offset, location.offset + HEADER_BYTES);
  if (header.length < HEADER_BYTES || header.readUInt32BE(0) !== headerChecksum(header)) {
    return broken("has a damaged header");
  }
  const previous = header.readUInt32BE(8);
  const isAtLocation =
    header.readUInt32BE(16) === location.segment &&
    header.readUInt32BE(20) * SECTOR_BYTES === location.offset;
  if (!isAtLocation) return broken("was written for another position");
  if (location.previous !== undefined && previous !== location.previous)
    return broken("does not follow the one before it");
  const payloadBytes = header.readUInt32BE(12);
  const end = location.offset + frameBytes(payloadBytes);
  if (end > file.length) return broken("is longer than its segment");
  const content = gather(file.subarray(location.offset, end));
  if (!content) return broken("is incomplete", end);
  const checksum = header.readUInt32BE(CHECKSUM_AT);
  if (crc32(content.subarray(CHECKED_FROM)) !== checksum) return broken("has damaged content", end);
  const payload = content.subarray(HEADER_BYTES, HEADER_BYTES + payloadBytes);
  return { isWhole: true, payload, checksum, end };
}

function sectorCount(payloadBytes: number): number {
  return Math.ceil((HEADER_BYTES + payloadBytes) / CARRIED_BYTES);
}

function headerChecksum(header: Buffer): number {
  return crc32(header.subarray(CHECKSUM_AT, HEADER_BYTES));
}

function broken(what: string, end?: number): BrokenFrame {
  return { isWhole: false, what, end };
}
