import { once } from "node:events";
import { createServer, type AddressInfo } from "node:net";
import { expect, it } from "vitest";
import { fetchXml } from "../../src/port-mapping/upnp/soap.ts";

it("a request ends with its signal if the router switches protocols, which Node reports with no event", async () => {
  const ending = new AbortController();
  await using server = createServer((socket) => {
    socket.on("close", () => setImmediate(() => ending.abort())).resume();
    socket.write("HTTP/1.1 101 Switching Protocols\r\nConnection: upgrade\r\nUpgrade: x\r\n\r\n");
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  await expect(fetchXml(url, { signal: ending.signal })).rejects.toThrow("aborted");
});
