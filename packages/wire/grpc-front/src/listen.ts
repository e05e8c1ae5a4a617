/** Opens and checks listening ports and Unix sockets. */
import { lstat, unlink } from "node:fs/promises";
import { connect, createServer, type AddressInfo, type ListenOptions, type Server } from "node:net";
import { LatticeError } from "@lattice/model";
import { LISTEN_BACKLOG } from "./limits.ts";

/** The limit of macOS, which is the lowest. Some versions of Node cut longer paths silently. */
const SOCKET_PATH_BYTES_MAX = 103;

interface Address {
  /** With a slash in it, this is the path of a Unix socket. */
  readonly host: string;
  readonly port: number;
}

/**
 * Rejects if `listen` would fail for one of the addresses, or for all of them together. Closes all ports
 * again.
 */
export async function assertCanListen(...addresses: readonly Address[]): Promise<void> {
  const servers: Server[] = [];
  try {
    for (const address of addresses) {
      const server = createServer();
      await listen(server, address);
      servers.push(server);
    }
  } finally {
    await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
  }
}

/**
 * Resolves with the port, which is 0 for a Unix socket. Rejects with `in-use` if the address is taken, and with
 * `invalid-argument` if it cannot be used.
 */
export async function listen(server: Server, { host, port }: Address): Promise<number> {
  if (!host.includes("/")) {
    await bind(server, { host, port });
    return (server.address() as AddressInfo).port;
  }
  if (Buffer.byteLength(host) > SOCKET_PATH_BYTES_MAX) {
    const text = `cannot listen on ${host}: use a path of at most ${SOCKET_PATH_BYTES_MAX} bytes`;
    throw new LatticeError("invalid-argument", text);
  }
  await removeStaleSocket(host);
  await bind(server, { path: host });
  return 0;
}

function bind(server: Server, where: ListenOptions): Promise<void> {
  return new Promise((resolve, reject) => {
    const fail = (error: NodeJS.ErrnoException): void => reject(listenError(error, where));
    server.once("error", fail);
    server.listen({ ...where, backlog: LISTEN_BACKLOG, exclusive: true }, () => {
      server.off("error", fail);
      resolve();
    });
  });
}

/** A killed server leaves its socket behind. Other files, and sockets that still answer, must stay. */
async function removeStaleSocket(path: string): Promise<void> {
  // If the path is unusable, listening fails and reports it.
  const found = await lstat(path).catch(() => undefined);
  if (found === undefined) return;
  if (!found.isSocket()) {
    throw new LatticeError("invalid-argument", `${path} exists and is not a socket: choose another path`);
  }
  // If the socket cannot be removed, listening fails and reports it.
  if (await refusesConnections(path)) await unlink(path).catch(() => undefined);
}

function refusesConnections(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ path }, () => {
      socket.destroy();
      resolve(false);
    });
    socket.on("error", ({ code }: NodeJS.ErrnoException) => resolve(code === "ECONNREFUSED"));
  });
}

function listenError(error: NodeJS.ErrnoException, { host = "", port, path }: ListenOptions): LatticeError {
  const address = path ?? `${host.includes(":") ? `[${host}]` : host}:${port}`;
  if (error.code === "EADDRINUSE") {
    const text = `another program uses ${address}: stop it, or choose another ${path === undefined ? "port" : "path"}`;
    return new LatticeError("in-use", text, { cause: error });
  }
  // libuv reports a missing directory as EACCES.
  const why =
    path !== undefined && error.code === "EACCES"
      ? "its directory is missing or not writable"
      : error.message;
  return new LatticeError("invalid-argument", `cannot listen on ${address}: ${why}`, { cause: error });
}
