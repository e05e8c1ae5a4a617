import { signerFromSeed, systemRandom, toHex, utf8 } from "@lattice/model";
import { expect, it } from "vitest";
import { beaconKey, encodeBeacon, findSender } from "../src/reach/beacon.ts";

const sender = (store: string, number: number) => ({
  key: beaconKey(utf8(store)),
  member: signerFromSeed(new Uint8Array(32).fill(number)).publicKey,
});
const HERE = ["/ip4/192.168.5.2/tcp/1"];

it("a beacon names its sender only to members, and only at its own address", () => {
  const beacon = encodeBeacon([sender("a", 1), sender("b", 1)], HERE, systemRandom);
  expect(findSender(beacon, HERE, [sender("b", 2), sender("b", 1)])).toEqual(sender("b", 1).member);
  expect(findSender(beacon, HERE, [sender("c", 1)])).toBeUndefined();
  expect(findSender(beacon, ["/ip4/192.168.5.9/tcp/1"], [sender("a", 1)])).toBeUndefined();
  expect(findSender(beacon.subarray(0, 3), HERE, [sender("a", 1)])).toBeUndefined();
});

it("two beacons of a node have nothing in common, and do not show how many stores it has", () => {
  const [one, two] = [["a"], ["a", "b", "c"]].map((stores) =>
    toHex(
      encodeBeacon(
        stores.map((store) => sender(store, 1)),
        HERE,
        systemRandom,
      ),
    ),
  );
  expect(one!.length).toBe(two!.length);
  expect(one!.match(/.{16}/g)!.filter((part) => two!.includes(part))).toEqual([]);
});
