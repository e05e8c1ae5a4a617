import { isIP } from "node:net";
import fc from "fast-check";
import { expect, it } from "vitest";
import {
  groupedByHost,
  parseAddresses,
  parseAnnounced,
  parseEndpoint,
  scopeOf,
  scopeOfHost,
} from "../src/address.ts";
import { parseBrowserEndpoint, webSocketUrl } from "../src/browser-address.ts";
import { ipVersion } from "../src/ip.ts";

it.each([
  ["public", "203.0.113.1 172.32.0.1 100.128.0.1 2001:db8::1 example.org"],
  ["private", "10.0.0.1 172.31.255.255 192.168.0.1 100.64.0.1 fd00::1 ::ffff:10.0.0.1 ::ffff:a00:1"],
  [
    "machine",
    "127.0.0.2 0.0.0.0 169.254.1.1 224.0.0.1 255.255.255.255 :: ::1 0:0::1 fe80::1 ff02::1 ::ffff:127.0.0.1 64:ff9b::a00:1",
  ],
])("hosts with the scope %s", (scope, hosts) => {
  for (const host of hosts.split(" ")) expect(scopeOfHost(host), host).toBe(scope);
});

it.each([
  "/unix/tmp",
  "/dnsaddr/example.org",
  "/dns/127.1/tcp/1",
  "/dns/10.0.0.1/tcp/1",
  "/ip4/010.0.0.1/tcp/1",
  "/ip4/::1/tcp/1",
  "/ip4/10.0.0.1/tcp/0",
  "/ip4/10.0.0.1/udp/1",
])("%s cannot be dialled", (address) => expect(parseEndpoint(address)).toBeUndefined());

it("an address from a user means both carriers, unless it names one", () => {
  expect(parseAddresses("home.example.org:7")).toEqual([
    "/dns/home.example.org/udp/7/quic-v1",
    "/dns/home.example.org/tcp/7",
  ]);
  expect(parseAddresses("2001:db8::1", 9)).toEqual([
    "/ip6/2001:db8::1/udp/9/quic-v1",
    "/ip6/2001:db8::1/tcp/9",
  ]);
  expect(parseAddresses("/ip4/10.0.0.1/tcp/7")).toEqual(["/ip4/10.0.0.1/tcp/7"]);
  expect(() => parseAddresses("0.0.0.0:1")).toThrow("nobody can dial");
  for (const text of ["", "host", "host:70000", "http://host:1", "a b:1", "300.1.1.1:1"])
    expect(() => parseAddresses(text), text).toThrow("write HOST:PORT");
});

it("the carriers of a host stay together", () => {
  const a = parseAddresses("10.0.0.1:1");
  const b = parseAddresses("10.0.0.2:1");
  expect(groupedByHost([a[0]!, b[0]!, a[1]!, b[1]!])).toEqual([...a, ...b]);
});

it("IP addresses are those that Node accepts", () => {
  const part = fc.constantFrom(
    "0",
    "1",
    "01",
    "255",
    "256",
    "ffff",
    "g",
    "12345",
    ":",
    "::",
    ".",
    "1.2.3.4",
    "1.2.",
    "1:2:3:",
  );
  fc.assert(
    fc.property(
      fc.array(part, { maxLength: 9 }),
      (parts) => ipVersion(parts.join("")) === isIP(parts.join("")),
    ),
    { numRuns: 3_000 },
  );
});

it("a reverse proxy is announced by its URL", () => {
  const [address] = parseAnnounced("wss://example.org/a/b");
  expect(address).toBe("/dns/example.org/tcp/443/tls/ws/http-path/a%2Fb");
  expect(webSocketUrl(parseBrowserEndpoint(address!)!)).toBe("wss://example.org:443/a/b");
  for (const text of ["https://example.org", "wss://", "wss://a:b@example.org", "wss://example.org/?a"])
    expect(() => parseAnnounced(text), text).toThrow("write wss://HOST");
});

it("addresses for pages have the scope of their host", () => {
  const addresses = ["/ip4/127.0.0.1/tcp/1/ws", "/ip6/fd00::1/tcp/1/ws", "/dns/example.org/tcp/1/tls/ws"];
  expect(addresses.map(scopeOf)).toEqual(["machine", "private", "public"]);
});

it("a list that is cut keeps addresses for nodes and for pages", () => {
  const forNodes = [1, 2, 3, 4].flatMap((host) => parseAddresses(`10.0.0.${host}:1`));
  const forPages = [1, 2, 3, 4].map((host) => `/ip4/10.0.0.${host}/tcp/2/ws`);
  expect(groupedByHost([...forPages, ...forNodes]).slice(0, 4)).toEqual([
    ...forNodes.slice(0, 2),
    ...forPages.slice(0, 2),
  ]);
});
