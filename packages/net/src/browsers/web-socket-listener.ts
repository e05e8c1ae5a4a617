/** Accepts WebSockets from any origin and on any path. A page proves who it is in the handshake that follows. */
import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import type { Duplex } from "node:stream";
import { createWebSocketStream, WebSocketServer } from "ws";
import type { HostLimits } from "../host-limits.ts";
import { CONNECTIONS_COUNT_MAX, HANDSHAKE_TIMEOUT_MS, SOCKET_QUEUE_BYTES_MAX } from "../limits.ts";
import { bindAll } from "./bind-all.ts";
import type { PageListener, PageListenerOptions } from "./page-listener.ts";

export async function listenForWebSockets(
  options: PageListenerOptions,
  limits: HostLimits,
): Promise<PageListener> {
  const sockets = new WebSocketServer({ noServer: true, maxPayload: SOCKET_QUEUE_BYTES_MAX });
  const servers: Server[] = [];
  const bound = await bindAll(options, async (host, port) => {
    const server = serverFor(sockets, options, limits).listen({
      host,
      port,
      ipv6Only: host.includes(":"),
      exclusive: true,
    });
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

function serverFor(
  sockets: WebSocketServer,
  { accept, connectionCountMax }: PageListenerOptions,
  limits: HostLimits,
): Server {
  const server = createServer((_, response) =>
    response
      .writeHead(426, { connection: "close" })
      .end("This port of a Lattice node speaks only WebSocket.\n"),
  );
  server.maxConnections = connectionCountMax ?? CONNECTIONS_COUNT_MAX;
  server.timeout = server.headersTimeout = server.requestTimeout = HANDSHAKE_TIMEOUT_MS;
  server.on("drop", (from) => limits.noteRefusal({ limit: "total", host: from?.remoteAddress ?? "" }));
  // The rate of a host is limited only after the upgrade.
  const waiting = new Map<Duplex, string>();
  server.on("connection", (socket) => {
    const host = socket.remoteAddress ?? "";
    const key = limits.keyOf(host);
    if (!limits.mayWait(host, [...waiting.values()].filter((each) => each === key).length)) socket.destroy();
    else
      waiting.set(
        socket.once("close", () => waiting.delete(socket)),
        key,
      );
  });
  return server.on("upgrade", (request, socket, head) => {
    waiting.delete(socket);
    const { remoteAddress = "", remotePort: port = 0 } = request.socket;
    const host = limits.clientOf(remoteAddress, request.headersDistinct["x-forwarded-for"]);
    sockets.handleUpgrade(request, socket, head, (webSocket) =>
      accept(createWebSocketStream(webSocket), { carrier: "websocket", host, port }),
    );
  });
}
