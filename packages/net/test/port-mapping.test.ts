/** Routers that misbehave. test/reach uses a real one. */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { expect, it, onTestFinished, vi } from "vitest";
import type { Gateway } from "../src/lan/gateway.ts";
import { findNatPmp } from "../src/lan/nat-pmp.ts";
import { PortMapper } from "../src/lan/port-mapper.ts";
import { findUpnp } from "../src/lan/upnp.ts";

const host = "127.0.0.1";
const inside = { carrier: "tcp", host, port: 4000 } as const;
const { signal } = new AbortController();

async function answering(...packets: (Buffer | string)[]): Promise<number> {
  const socket = createSocket("udp4").on("message", (_, { port }) =>
    packets.forEach((packet) => socket.send(packet, port, host)),
  );
  onTestFinished(() => void socket.close());
  await once(socket.bind(0, host), "listening");
  return socket.address().port;
}

it("NAT-PMP ignores short packets, and reports a refusal", async () => {
  const port = await answering(
    ...["00", "0080", "0080000000000001cb007107", "00820002000000010fa00fa000000e10"].map((hex) =>
      Buffer.from(hex, "hex"),
    ),
  );
  const gateway = await findNatPmp({ from: host, router: host, signal }, port);
  expect(gateway.outsideHost).toBe("203.0.113.7");
  await expect(gateway.map(inside, { outsidePort: 4000, seconds: 60 }, signal)).rejects.toThrow("code 2");
});

it("UPnP follows no URL to another host, and takes another port if one is in use", async () => {
  const paths = new Set<string>();
  const service = (url: string) =>
    `<service><serviceType>urn:schemas-upnp-org:service:WANIPConnection:1</serviceType><controlURL>${url}</controlURL></service>`;
  await using server = createServer((request, response) => {
    paths.add(request.url!);
    void text(request).then((body) => {
      if (body === "") response.end(service(`http://localhost:${port}/elsewhere`) + service("control"));
      else if (body.includes("<NewExternalPort>4000<"))
        response.writeHead(500).end("<errorCode>718</errorCode>");
      else response.end("<NewExternalIPAddress>203.0.113.7</NewExternalIPAddress>");
    });
  });
  await once(server.listen(0, host), "listening");
  const { port } = server.address() as AddressInfo;
  const group = {
    host,
    port: await answering(
      `LOCATION: http://localhost:${port}/elsewhere`,
      `Location: http://${host}:${port}/device`,
    ),
  };
  const gateway = await findUpnp({ from: host, isRouter: () => true, signal }, group);
  expect((await gateway.map(inside, { outsidePort: 4000, seconds: 60 }, signal)).outsidePort).toBeGreaterThan(
    49_000,
  );
  expect([...paths]).toEqual(["/device", "/control"]);
});

it("a mapping is renewed with its port, outlives a missed renewal, and ends with its lease", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const asked: number[] = [];
  const gateway: Gateway = {
    outsideHost: "203.0.113.7",
    map: async (_, { outsidePort }) => {
      asked.push(outsidePort);
      return { outsidePort: 5000, seconds: 100 };
    },
    unmap: async () => {},
  };
  const mapper = new PortMapper({
    networks: () => [{ host, endpoints: [inside], contains: () => true }],
    findGateway: () => (asked.length < 2 ? Promise.resolve(gateway) : Promise.reject(new Error("silent"))),
    onChange: () => {},
  });
  await mapper.start();
  await vi.advanceTimersByTimeAsync(130_000);
  expect([asked, mapper.addresses]).toEqual([[4000, 5000], ["/ip4/203.0.113.7/tcp/5000"]]);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(mapper.addresses).toEqual([]);
  await mapper.close();
});
