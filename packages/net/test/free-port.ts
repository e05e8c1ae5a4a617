import { createSocket } from "node:dgram";
import { once } from "node:events";
import { createServer } from "node:net";

/** Below the ports of the testkit's `freePorts`. These tests cannot use it, because it depends on this package. */
const FIRST = 8000;
const COUNT = 2000;
/** The distance between the first ports of consecutive processes. */
const STRIDE = 97;

let next = process.pid * STRIDE;

/** Returns a port that is free for UDP and TCP, and that the system never assigns to another socket by itself. */
export async function freePort(host: string): Promise<number> {
  for (let tried = 1; ; tried++) {
    const port = FIRST + (next++ % COUNT);
    try {
      await using udp = createSocket(host.includes(":") ? "udp6" : "udp4");
      await once(udp.bind(port, host), "listening");
      const tcp = createServer().listen(port, host);
      await once(tcp, "listening");
      await once(tcp.close(), "close");
      return port;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EADDRINUSE" || tried === COUNT) throw error;
    }
  }
}
