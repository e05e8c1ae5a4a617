/** Checks for free disk space. */
import { statfs } from "node:fs/promises";
import { ROOM_BYTES } from "../limits.ts";

/** By default, the disk must have space for a log segment and some state. */
export async function hasRoomOn(directory: string, bytes: number = ROOM_BYTES): Promise<boolean> {
  const { bavail, bsize } = await statfs(directory);
  return bavail * bsize >= bytes;
}
