import { expect, it } from "vitest";
import { checkPeerAddress } from "../../src/keeper/fleet/peer-address.ts";

it.each([
  ["", 7430],
  ["0", 7430],
  ["::0", 7430],
  ["::ffff:0.0.0.0", 7430],
  ["fe80::1%eth0", 7430],
  ["127.0.0.1", 65_536],
  ["127.0.0.1", 1.5],
])("refuses the peer address %j with the port %d, which no other process could dial", (host, port) => {
  expect(() => checkPeerAddress({ host, port })).toThrow("give the private address");
});

it.each(["127.0.0.2", "::1", "keeper_1"])("accepts the peer address %s", (host) => {
  expect(() => checkPeerAddress({ host, port: 0 })).not.toThrow();
});
