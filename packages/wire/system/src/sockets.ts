/**
 * Claims a path for a socket.
 *
 * Invariants:
 * 1. No other user can send anything at any time. The socket is made private in a new directory, and only then
 *    gets its final name.
 * 2. `link` sets the name and fails if it exists. If two processes start at the same time, only one succeeds.
 * 3. Only a socket on which nobody listens is removed. Other files are left alone.
 *
 * If three or more processes start at the same time and replace a stale socket, two may believe that they own
 * it. Nodes prevent this with the lock of the data directory, which they take first.
 */
import { link, lstat, mkdtemp, rename, rm, unlink } from "node:fs/promises";
import { connect, type Socket } from "node:net";
import { basename, dirname, join, resolve, sep } from "node:path";
import { kindOf } from "@lattice/model/check-arguments";
import { LatticeError } from "@lattice/model/errors";
import { system } from "./current-system.ts";

const ATTEMPT_COUNT_MAX = 8;
/** The room that `shortPath` needs for the alias of a directory. */
const ALIAS_BYTES_MAX = 22;

export interface SocketClaim {
  /** Removes the socket, unless another process has replaced it. */
  release(): Promise<void>;
}

/** Returns the absolute path. Throws `invalid-argument` if the name is too long for a socket; its directory never is. */
export function checkedSocketPath(path: string): string {
  if (typeof path !== "string")
    throw new LatticeError(
      "invalid-argument",
      `the path of the socket must be a string, not ${kindOf(path)}`,
    );
  const name = basename(path);
  const bytes = Buffer.byteLength(name);
  const bytesMax = system.socketPathBytesMax - ALIAS_BYTES_MAX;
  const full = resolve(path);
  if (bytes > bytesMax && Buffer.byteLength(full) > system.socketPathBytesMax) {
    throw new LatticeError(
      "invalid-argument",
      `the socket's name ${name} has ${bytes} bytes, and the maximum is ${bytesMax}: choose a shorter one`,
    );
  }
  return full;
}

/**
 * Calls `bind` with the address to listen on; it must be listening when the promise resolves. Fails with
 * `in-use` if another process listens on `path`, or with `already-exists` if `path` is not a socket.
 */
export async function claimSocket(
  path: string,
  bind: (address: string) => Promise<void>,
): Promise<SocketClaim> {
  const directory = await privateDirectory(dirname(path));
  try {
    // Node deletes this name when the server closes, and the alias may lead elsewhere by then. So the name is random.
    const bound = join(directory, basename(directory));
    using short = system.shortPath(bound);
    await system.createSocket(short.path, bind);
    await publish(bound, path, directory);
    const ino = (await inodeOf(bound))!;
    let released: Promise<void> | undefined;
    return { release: () => (released ??= removeOwn(path, ino)) };
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

/** Whether a process listens on the path. Fails with `permission-denied` if this user must not connect. */
export async function isListening(path: string): Promise<boolean> {
  const { promise, resolve: settle, reject } = Promise.withResolvers<boolean>();
  using short = system.shortPath(path);
  let socket: Socket;
  try {
    socket = connect(system.socketAddress(short.path));
  } catch (error) {
    if (LatticeError.from(error).code === "unavailable") return true;
    throw error;
  }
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
    const found = await inodeOf(path);
    if (found === undefined) continue;
    if (isOtherFile(path)) throw new LatticeError("already-exists", `${path} exists and is not a socket`);
    if (await isListening(path)) break;
    await removeStale(path, found, directory);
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
async function removeStale(path: string, ino: bigint, directory: string): Promise<void> {
  const removed = join(directory, "stale");
  try {
    await rename(path, removed);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return;
    throw error;
  }
  if ((await inodeOf(removed)) !== ino) await takeName(removed, path);
}

async function removeOwn(path: string, ino: bigint): Promise<void> {
  if ((await inodeOf(path)) !== ino) return;
  await unlink(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== "ENOENT") throw error;
  });
}

function isOtherFile(path: string): boolean {
  try {
    return !system.isSocket(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return false;
    throw error;
  }
}

async function inodeOf(path: string): Promise<bigint | undefined> {
  try {
    return (await lstat(path, { bigint: true })).ino;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}
