import { once, type EventEmitter } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo, Server } from "node:net";
import { importLibrary } from "./libraries.ts";

export const LOOPBACK = "127.0.0.1";

/** Listens on a free port, and returns `host:port`. */
export async function listen(server: Server): Promise<string> {
  await once(server.listen(0, LOOPBACK), "listening");
  return `${LOOPBACK}:${(server.address() as AddressInfo).port}`;
}

export async function listenForWebSockets(): Promise<{ sockets: EventEmitter; address: string }> {
  const ws = await importLibrary<{ WebSocketServer: new (options: object) => EventEmitter }>("ws");
  const server = createServer();
  return { sockets: new ws.WebSocketServer({ server }), address: `ws://${await listen(server)}` };
}
