/** `web-devices.json` and `web-browsers.json`: the paired devices and the signed-in browsers, with the hashes of their cookies. */
import { createHash } from "node:crypto";
import { existsSync, rmSync } from "node:fs";
import type { DeviceStorage, PairedDevice } from "@lattice/http";
import { isOutOfRoom, LatticeError, systemErrorName } from "@lattice/model";
import { replaceFile } from "@lattice/storage";
import { readJson } from "./read-json.ts";

/** The list ends with the token, because anyone who had the token could pair a device. */
export function deviceFile({ path, token }: { path: string; token: string }): DeviceStorage {
  const tokenHash = createHash("sha256").update(token).digest("base64url");
  return {
    load() {
      if (!existsSync(path)) return [];
      try {
        const file = readJson(path) as { tokenHash: unknown; devices: Partial<PairedDevice>[] };
        if (!file.devices.every(isDevice)) throw new LatticeError("corrupt", "invalid device");
        return file.tokenHash === tokenHash ? file.devices : [];
      } catch (cause) {
        throw new LatticeError("corrupt", `cannot read ${path}: delete it, and pair the devices again`, {
          cause,
        });
      }
    },
    save(devices) {
      try {
        replaceFile(path, `${JSON.stringify({ tokenHash, devices }, undefined, 2)}\n`);
      } catch (cause) {
        const code = isOutOfRoom(cause) ? "disk-full" : "failed-precondition";
        throw new LatticeError(code, `cannot write ${path}: error ${systemErrorName(cause)}`, { cause });
      }
    },
  };
}

/** A damaged file or a full disk must not keep the owner from the page. Either only signs the browsers out at a restart. */
export function browserFile(options: { path: string; token: string }): DeviceStorage {
  const file = deviceFile(options);
  return {
    load() {
      try {
        return file.load();
      } catch {
        // The next sign-in replaces the file.
        return [];
      }
    },
    save(browsers) {
      try {
        file.save(browsers);
      } catch {
        // The old file may list a browser that has just signed out.
        rmSync(options.path, { force: true });
      }
    },
  };
}

function isDevice(device: Partial<PairedDevice>): device is PairedDevice {
  const { id, name, cookieHash, pairedMs, seenMs } = device;
  return (
    [id, name, cookieHash].every((text) => typeof text === "string") &&
    [pairedMs, seenMs].every((time) => Number.isSafeInteger(time))
  );
}
