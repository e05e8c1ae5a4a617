import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { afterEach, expect, it, vi } from "vitest";
import { rejectIfPortRefuses } from "../src/libp2p/port-refusal.ts";
import { freePort } from "./free-port.ts";

const sockets: Socket[] = [];

async function bind(host: string): Promise<Socket> {
  const socket = createSocket(host.includes(":") ? "udp6" : "udp4");
  sockets.push(socket);
  socket.bind(await freePort(host), host);
  await once(socket, "listening");
  return socket;
}

afterEach(() => {
  vi.restoreAllMocks();
  for (const socket of sockets.splice(0)) socket.close();
});

it.each(["127.0.0.1", "::1"])("rejects if no program listens on the port (%s)", async (host) => {
  const port = await freePort(host);
  await expect(rejectIfPortRefuses({ host, port }, new AbortController().signal)).rejects.toMatchObject({
    code: "unavailable",
    message: `no program listens on UDP port ${port} of ${host}`,
  });
});

it("rejects as soon as the program on the port stops listening", async () => {
  const listener = await bind("127.0.0.1");
  const { port } = listener.address();
  const refused = rejectIfPortRefuses({ host: "127.0.0.1", port }, new AbortController().signal);
  refused.catch(() => undefined);
  const [probe] = (await once(listener, "message")) as [Buffer];
  expect(probe.length).toBe(1);
  sockets.pop()!.close();
  await expect(refused).rejects.toMatchObject({ code: "unavailable" });
});

it("stops when it is aborted, before or after connecting", async () => {
  const listener = await bind("127.0.0.1");
  const { port } = listener.address();
  const outcomes: string[] = [];
  const watch = (signal: AbortSignal) =>
    void rejectIfPortRefuses({ host: "127.0.0.1", port }, signal).then(
      () => outcomes.push("resolved"),
      () => outcomes.push("rejected"),
    );
  const early = new AbortController();
  const late = new AbortController();
  watch(early.signal);
  early.abort();
  watch(late.signal);
  await once(listener, "message");
  late.abort();
  sockets.pop()!.close();
  // When a port that was probed later refuses, the others have had time to do so.
  await expect(
    rejectIfPortRefuses({ host: "127.0.0.1", port }, new AbortController().signal),
  ).rejects.toThrow();
  expect(outcomes).toEqual([]);
});
