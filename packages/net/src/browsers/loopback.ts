/**
 * How a gateway passes a page to its node: by a connection over loopback, which starts with a secret and the page's
 * address. So each page has the backpressure of a socket.
 */
import { randomBytes, timingSafeEqual } from "node:crypto";
import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { HANDSHAKE_TIMEOUT_MS } from "../limits.ts";
import type { AcceptPage, Remote } from "./accept-page.ts";
import { readExactly } from "./read-exactly.ts";

const HOST = "127.0.0.1";
const SECRET_CHARS = 32;
const REMOTE_CHARS = 160;

export interface Loopback {
  readonly port: number;
  readonly secret: string;
}

export function passToNode({ port, secret }: Loopback, remote: Remote): Socket {
  const socket = connect({ host: HOST, port, noDelay: true });
  socket.write(secret + JSON.stringify(remote).padEnd(REMOTE_CHARS));
  return socket.on("error", () => socket.destroy());
}

export async function listenOnLoopback(
  accept: AcceptPage,
): Promise<{ loopback: Loopback; close: () => void }> {
  const secret = randomBytes(SECRET_CHARS / 2).toString("hex");
  const sockets = new Set<Socket>();
  const greet = async (socket: Socket): Promise<void> => {
    if (!timingSafeEqual(await readExactly(socket, SECRET_CHARS), Buffer.from(secret)))
      return void socket.destroy();
    const remote = JSON.parse((await readExactly(socket, REMOTE_CHARS)).toString()) as Remote;
    return accept(socket.setTimeout(0), remote);
  };
  const server = createServer({ noDelay: true }, (socket) => {
    const drop = (): void => void socket.destroy();
    sockets.add(socket.on("close", () => sockets.delete(socket)));
    greet(socket.on("error", drop).setTimeout(HANDSHAKE_TIMEOUT_MS, drop)).catch(drop);
  });
  await once(server.listen({ host: HOST, port: 0, exclusive: true }), "listening");
  server.on("error", () => undefined);
  const close = (): void => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
  return { loopback: { port: (server.address() as AddressInfo).port, secret }, close };
}
