import { expect, it } from "vitest";
import type { Interface } from "../src/lan/interfaces.ts";
import { ipv6State, type AddressState } from "../src/lan/ipv6-states.ts";
import { expandWildcards } from "../src/libp2p/listening.ts";

it.for([
  ["80", "stable"],
  ["00", "stable"],
  ["01", "temporary"],
  ["21", "deprecated"],
  ["a0", "deprecated"],
  ["c0", "tentative"],
  ["c8", "tentative"],
  ["44", "stable"],
])("an address with the flags %s of Linux is %s", ([flags, state]) => {
  const table = `00000000000000000000000000000001 01 80 10 80       lo\n20010db8000000000000000000000005 02 40 00 ${flags}     eth0\n`;
  expect(ipv6State("2001:db8::5", table)).toBe(state);
});

it("on other systems, an address is stable if it does not look random", () => {
  const hosts = ["2001:db8::1:5", "2001:db8::211:22ff:fe33:4455", "2001:db8::8d3a:91c2:5e07:b6f4"];
  expect(hosts.map((host) => ipv6State(host, ""))).toEqual(["stable", "stable", "unknown"]);
});

it("a deprecated address is announced only if no other one reaches as far", () => {
  const announced = (states: Record<string, AddressState>): string[] =>
    expandWildcards(
      [{ carrier: "tcp", host: "::", port: 4000 }],
      Object.entries(states).map(([host, state]): Interface => ({
        host,
        state,
        cidr: `${host}/64`,
        family: "IPv6",
        isLoopback: false,
      })),
    ).map(({ host }) => host);
  expect(announced({ "2001:db8::1": "temporary", "2001:db8::2": "deprecated" })).toEqual(["2001:db8::1"]);
  expect(announced({ "fd00::1": "stable", "2001:db8::2": "deprecated", "2001:db8::3": "tentative" })).toEqual(
    ["fd00::1", "2001:db8::2"],
  );
});
