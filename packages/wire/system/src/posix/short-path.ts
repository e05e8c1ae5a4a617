/** The address of a Unix socket has room for about a hundred bytes. A longer path is reached through an alias of its directory. */
import { closeSync, fstatSync, mkdtempSync, openSync, rmSync, statSync, symlinkSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import type { ShortPath } from "../system.ts";

const IS_LINUX = process.platform === "linux";
/** The size of `sun_path`, without the terminating zero. */
export const SOCKET_PATH_BYTES_MAX = IS_LINUX ? 107 : 103;
/** Opens a directory without the right to list it. Node has no name for this flag of Linux. */
const O_PATH = 0o10_000_000;

export function shortPath(path: string): ShortPath {
  if (Buffer.byteLength(path) <= SOCKET_PATH_BYTES_MAX) return { path, [Symbol.dispose]: () => {} };
  return IS_LINUX ? throughDescriptor(resolve(path)) : throughLink(resolve(path));
}

/** Needs no writable place, and leaves nothing behind after a kill. */
export function throughDescriptor(path: string): ShortPath {
  const directory = dirname(path);
  let fd: number | undefined;
  const close = (): void => {
    if (fd !== undefined) closeSync(fd);
    fd = undefined;
  };
  return {
    get path() {
      try {
        // The directory may have been replaced since the last use.
        if (fd !== undefined && fstatSync(fd).ino !== statSync(directory).ino) close();
        fd ??= openSync(directory, O_PATH);
      } catch {
        // No descriptor has this name, so the caller fails as it does for any missing directory.
        return "/proc/self/fd/none/socket";
      }
      return `/proc/self/fd/${fd}/${basename(path)}`;
    },
    [Symbol.dispose]: close,
  };
}

/** The link is in a private directory, so nobody can redirect it. `TMPDIR` may be too long itself. */
export function throughLink(path: string): ShortPath {
  const home = mkdtempSync("/tmp/lattice-");
  symlinkSync(dirname(path), join(home, "d"));
  return {
    path: join(home, "d", basename(path)),
    [Symbol.dispose]: () => rmSync(home, { recursive: true, force: true }),
  };
}
