/** Accepts WebSockets from any origin and on any path. A page proves who it is in the handshake that follows. */
import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import type { Duplex } from "node:stream";
import { createWebSocketStream, WebSocketServer } from "ws";
import {
  CONNECTIONS_COUNT_MAX,
  HANDSHAKE_TIMEOUT_MS,
  SOCKET_QUEUE_BYTES_MAX,
  UNUPGRADED_PER_HOST_MAX,
} from "../limits.ts";
import { bindAll } from "./bind-all.ts";
import type { PageListener, PageListenerOptions } from "./page-listener.ts";

export async function listenForWebSockets(options: PageListenerOptions): Promise<PageListener> {
  const sockets = new WebSocketServer({ noServer: true, maxPayload: SOCKET_QUEUE_BYTES_MAX });
  const servers: Server[] = [];
  const bound = await bindAll(options, async (host, port) => {
    const server = serverFor(sockets, options).listen({ host, port, ipv6Only: host.includes(":") });
    await once(server, "listening");
    servers.push(server.on("error", () => undefined));
    return (server.address() as AddressInfo).port;
  });
  const close = (): Promise<void> => {
    for (const socket of sockets.clients) socket.terminate();
    for (const server of servers) server.close().closeAllConnections();
    return Promise.resolve();
  };
  return { ...bound, suffix: "", close };
}

function serverFor(sockets: WebSocketServer, { accept, connectionCountMax }: PageListenerOptions): Server {
  const server = createServer((_, response) =>
    response
      .writeHead(426, { connection: "close" })
      .end("This port of a Lattice node speaks only WebSocket.\n"),
  );
  server.maxConnections = connectionCountMax ?? CONNECTIONS_COUNT_MAX;
  server.timeout = server.headersTimeout = server.requestTimeout = HANDSHAKE_TIMEOUT_MS;
  // libp2p limits each host only after the upgrade.
  const waiting = new Map<Duplex, string | undefined>();
  server.on("connection", (socket) => {
    const host = socket.remoteAddress;
    if ([...waiting.values()].filter((each) => each === host).length >= UNUPGRADED_PER_HOST_MAX)
      socket.destroy();
    else
      waiting.set(
        socket.once("close", () => waiting.delete(socket)),
        host,
      );
  });
  return server.on("upgrade", (request, socket, head) => {
    waiting.delete(socket);
    const { remoteAddress: host = "", remotePort: port = 0 } = request.socket;
    sockets.handleUpgrade(request, socket, head, (webSocket) =>
      accept(createWebSocketStream(webSocket), { carrier: "websocket", host, port }),
    );
  });
}
