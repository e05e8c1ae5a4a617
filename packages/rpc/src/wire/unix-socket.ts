/**
 * Claims a path for a Unix socket.
 *
 * Invariants:
 * 1. No other user can connect at any time. The socket is bound in a directory of mode 0700, gets mode 0600
 *    there, and only then its final name.
 * 2. `link` sets the name and fails if it exists. If two processes start at the same time, only one succeeds.
 * 3. Only a socket on which nobody listens is removed. Other files are left alone.
 *
 * If three or more processes start at the same time and replace a stale socket, two may believe that they own
 * it. Nodes prevent this with the lock of the data directory, which they take first.
 */
import type { Stats } from "node:fs";
import { chmod, link, lstat, mkdtemp, rename, rm, unlink } from "node:fs/promises";
import { connect } from "node:net";
import { dirname, join, resolve, sep } from "node:path";
import { kindOf, LatticeError } from "@lattice/model";

/** Size of `sun_path` without the terminating zero. Not in `limits.ts`, because browsers load that. */
export const SOCKET_PATH_BYTES_MAX = process.platform === "linux" ? 107 : 103;
const ATTEMPT_COUNT_MAX = 8;

export interface SocketClaim {
  /** Removes the socket, unless another process has replaced it. */
  release(): Promise<void>;
}

/** Returns the absolute path. Throws `invalid-argument` if it is too long for a socket. */
export function checkedSocketPath(path: string): string {
  if (typeof path !== "string")
    throw new LatticeError(
      "invalid-argument",
      `the path of the socket must be a string, not ${kindOf(path)}`,
    );
  const full = resolve(path);
  const bytes = Buffer.byteLength(full);
  if (bytes > SOCKET_PATH_BYTES_MAX) {
    throw new LatticeError(
      "invalid-argument",
      `the socket path ${full} has ${bytes} bytes, and the maximum is ${SOCKET_PATH_BYTES_MAX}: ` +
        "choose a directory with a shorter path",
    );
  }
  return full;
}

/**
 * Calls `bind` with the path to listen on; it must be listening when the promise resolves. Fails with
 * `in-use` if another process listens on `path`, or with `already-exists` if `path` is not a socket.
 */
export async function claimSocket(path: string, bind: (path: string) => Promise<void>): Promise<SocketClaim> {
  const directory = await privateDirectory(dirname(path));
  try {
    const bound = checkedSocketPath(join(directory, "s"));
    await bind(bound);
    await chmod(bound, 0o600);
    await publish(bound, path, directory);
    const { ino } = await lstat(bound);
    return { release: () => removeOwn(path, ino) };
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

/** Whether a process listens on the path. Fails with `permission-denied` if this user must not connect. */
export async function isListening(path: string): Promise<boolean> {
  const { promise, resolve: settle, reject } = Promise.withResolvers<boolean>();
  const socket = connect(path);
  socket.once("connect", () => settle(true));
  socket.once("error", (error: NodeJS.ErrnoException) => {
    if (error.code === "EACCES" || error.code === "EPERM") {
      reject(new LatticeError("permission-denied", `no permission to use ${path}`, { cause: error }));
    } else {
      // EAGAIN means that a process listens, but its queue is full.
      settle(error.code === "EAGAIN");
    }
  });
  try {
    return await promise;
  } finally {
    socket.destroy();
  }
}

async function privateDirectory(parent: string): Promise<string> {
  try {
    return await mkdtemp(`${parent}${sep}.`);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" || code === "ENOTDIR") {
      throw new LatticeError("not-found", `no directory ${parent} for the socket`, { cause: error });
    }
    throw new LatticeError("permission-denied", `cannot write in ${parent}`, { cause: error });
  }
}

async function publish(bound: string, path: string, directory: string): Promise<void> {
  for (let attempt = 0; attempt < ATTEMPT_COUNT_MAX; attempt++) {
    if (await takeName(bound, path)) return;
    const found = await statOf(path);
    if (found === undefined) continue;
    if (!found.isSocket()) throw new LatticeError("already-exists", `${path} exists and is not a socket`);
    if (await isListening(path)) break;
    await removeStale(path, found.ino, directory);
  }
  throw new LatticeError("in-use", `a node is already running on ${path}`);
}

async function takeName(bound: string, path: string): Promise<boolean> {
  try {
    await link(bound, path);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EEXIST") return false;
    throw error;
  }
}

/** Restores the socket if another process has replaced it since the check. */
async function removeStale(path: string, ino: number, directory: string): Promise<void> {
  const removed = join(directory, "stale");
  try {
    await rename(path, removed);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return;
    throw error;
  }
  if ((await lstat(removed)).ino !== ino) await takeName(removed, path);
}

async function removeOwn(path: string, ino: number): Promise<void> {
  if ((await statOf(path))?.ino !== ino) return;
  await unlink(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== "ENOENT") throw error;
  });
}

async function statOf(path: string): Promise<Stats | undefined> {
  try {
    return await lstat(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}
