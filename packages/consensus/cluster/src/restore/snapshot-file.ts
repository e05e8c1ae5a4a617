/**
 * A snapshot file: Lattice's encoded state or etcd's database, in whole sectors, and then their SHA-256. The
 * file is read twice, first for the checksum and then for the state.
 */
import { createHash } from "node:crypto";
import { open } from "node:fs/promises";
import { isBoltFile } from "@lattice/bbolt";
import { LatticeError, utf8, equalBytes } from "@lattice/model";
import { STATE_MAGIC } from "../machine/state-stream.ts";
import { READ_BYTES } from "./limits.ts";
import type { SnapshotFormat } from "./snapshot-format.ts";

const SECTOR_BYTES = 512;
const CHECKSUM_BYTES = 32;

export interface SnapshotFile {
  readonly path: string;
  readonly format: SnapshotFormat;
  /** Without the checksum. */
  readonly bytes: number;
  /** Of the content, in hexadecimal. */
  readonly checksum: string;
}

/** Throws `not-found`, `corrupt`, or `failed-precondition` if the file is not a snapshot. */
export async function openSnapshotFile(
  path: string,
  { skipsHashCheck = false }: { readonly skipsHashCheck?: boolean | undefined } = {},
): Promise<SnapshotFile> {
  const { size, head, tail } = await readEnds(path);
  const format = formatOf(head);
  if (format === undefined)
    throw new LatticeError(
      "failed-precondition",
      `${path} is not a snapshot of a Lattice cluster or of etcd`,
    );
  const hasChecksum = size > SECTOR_BYTES && size % SECTOR_BYTES === CHECKSUM_BYTES;
  if (format === "etcd" && size % SECTOR_BYTES === 0 && !skipsHashCheck) {
    throw new LatticeError(
      "corrupt",
      `${path} has no checksum: it is incomplete, or a copy of etcd's member/snap/db, which needs --skip-hash-check`,
    );
  }
  const bytes = hasChecksum ? size - CHECKSUM_BYTES : size;
  const hash = createHash("sha256");
  for await (const piece of contentOf({ path, bytes })) hash.update(piece);
  const checksum = hash.digest();
  if (!skipsHashCheck && !(hasChecksum && checksum.equals(tail)))
    throw new LatticeError("corrupt", `${path} is damaged or incomplete: its checksum is wrong`);
  return { path, format, bytes, checksum: checksum.toString("hex") };
}

/** Includes the padding. Each piece overwrites the one before it. */
export async function* contentOf({
  path,
  bytes,
}: Pick<SnapshotFile, "path" | "bytes">): AsyncGenerator<Uint8Array> {
  await using file = await opened(path);
  const buffer = Buffer.allocUnsafe(READ_BYTES);
  for (let at = 0; at < bytes;) {
    const { bytesRead } = await file.read(buffer, 0, Math.min(READ_BYTES, bytes - at), at);
    if (bytesRead === 0) throw new LatticeError("corrupt", `${path} became shorter while it was read`);
    at += bytesRead;
    yield buffer.subarray(0, bytesRead);
  }
}

function formatOf(head: Buffer): SnapshotFormat | undefined {
  const magic = utf8(STATE_MAGIC);
  if (equalBytes(head.subarray(0, magic.length), magic)) return "lattice";
  return isBoltFile(head) ? "etcd" : undefined;
}

async function readEnds(
  path: string,
): Promise<{ readonly size: number; readonly head: Buffer; readonly tail: Buffer }> {
  const file = await opened(path);
  try {
    const stats = await file.stat();
    if (!stats.isFile()) throw new LatticeError("failed-precondition", `${path} is not a file`);
    const { size } = stats;
    const head = Buffer.alloc(Math.min(size, SECTOR_BYTES));
    const tail = Buffer.alloc(Math.min(size, CHECKSUM_BYTES));
    await file.read(head, 0, head.length, 0);
    await file.read(tail, 0, tail.length, size - tail.length);
    return { size, head, tail };
  } finally {
    await file.close();
  }
}

async function opened(path: string) {
  try {
    return await open(path, "r");
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    throw new LatticeError(
      code === "ENOENT" ? "not-found" : "failed-precondition",
      code === "ENOENT" ? `the file ${path} does not exist` : `${path} cannot be read: error ${code}`,
      { cause: error },
    );
  }
}
