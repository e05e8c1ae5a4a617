import { IncomingMessage, ServerResponse } from "node:http";
import { Socket } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { PairedDevices, type PairedDevice } from "../src/access/paired-devices.ts";
import { PairingCode } from "../src/access/pairing-code.ts";
import { COOKIE_S, DEVICE_RENEWAL_MS, DEVICES_MAX, PAIRING_MS, PAIRING_TRIES_MAX } from "../src/limits.ts";

test("a code works once, until it expires or is replaced", () => {
  let nowMs = 1;
  const codes = new PairingCode(() => nowMs);
  expect(codes.use("")).toBe(false);
  const replaced = codes.make().code;
  const { code } = codes.make();
  expect([replaced, code.replace(/..../, "$& "), code].map((text) => codes.use(text))).toEqual([
    false,
    true,
    false,
  ]);
  const late = codes.make().code;
  nowMs += PAIRING_MS;
  expect([codes.expiresMs, codes.use(late)]).toEqual([0, false]);
});

test.each([
  [PAIRING_TRIES_MAX - 1, true],
  [PAIRING_TRIES_MAX, false],
])("after %i wrong tries, the code is valid: %s", (tries, isValid) => {
  const codes = new PairingCode(() => 1);
  const { code } = codes.make();
  for (let at = 0; at < tries; at++) codes.use("wrong");
  expect(codes.use(code)).toBe(isValid);
});

function setUp() {
  const world = { nowMs: 1e12, saved: [] as readonly PairedDevice[], isFull: false };
  const save = (devices: readonly PairedDevice[]): void => {
    if (world.isFull) throw new Error("the disk is full");
    world.saved = devices;
  };
  return { world, devices: new PairedDevices({ load: () => world.saved, save }, () => world.nowMs) };
}

test("a device stays paired while it visits, and not after a long absence", () => {
  const { world, devices } = setUp();
  const active = devices.add("phone");
  const absent = devices.add("tablet");
  world.nowMs += COOKIE_S * 1000;
  const visit = () =>
    devices.admit(devices.find(active)!, new ServerResponse(new IncomingMessage(new Socket())));
  expect([visit(), visit()]).toEqual([true, false]);
  world.nowMs += 1;
  expect(devices.find(absent)).toBeUndefined();
  expect(devices.list()).toMatchObject([{ name: "phone" }]);
});

test("with a full disk, no device is added, and a removed one loses access with a warning", () => {
  const { world, devices } = setUp();
  const cookie = devices.add("phone");
  world.isFull = true;
  expect(() => devices.add("tablet")).toThrow("full");
  expect(() => devices.remove("phone")).toThrow("only until the node restarts");
  expect([devices.find(cookie), devices.list()]).toEqual([undefined, []]);
});

test("the number of devices is limited, and a name removes a device only if it is unique", () => {
  const { devices } = setUp();
  for (let at = 0; at < DEVICES_MAX; at++) devices.add("phone");
  expect(() => devices.add("tablet")).toThrow("remove one first");
  expect(() => devices.remove("phone")).toThrow("use an id");
  expect(() => devices.remove("tablet")).toThrow('no paired device "tablet"');
  devices.remove(devices.list()[0]!.id);
  expect(devices.list()).toHaveLength(DEVICES_MAX - 1);
});

test.each(["a list", "time"])("the streams of an expired device end through %s", (cause) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { world, devices } = setUp();
  const stream = new ServerResponse(new IncomingMessage(new Socket()));
  devices.admit(devices.find(devices.add("phone"))!, stream);
  const endsAfter = (ms: number): boolean => {
    world.nowMs += ms;
    if (cause === "time") vi.advanceTimersByTime(DEVICE_RENEWAL_MS);
    else devices.list();
    return stream.destroyed;
  };
  expect([endsAfter(COOKIE_S * 1000), endsAfter(1)]).toEqual([false, true]);
  stream.emit("close");
  expect(vi.getTimerCount()).toBe(0);
});
