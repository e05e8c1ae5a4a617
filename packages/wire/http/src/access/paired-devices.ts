/**
 * The devices that may use the node from other machines. A second list has the browsers of the node's own machine.
 *
 * Invariants
 *  1. Only the hash of a device's cookie is kept.
 *  2. A device is saved before it gets its cookie. A removed device loses access even if saving fails.
 *  3. Removing a device ends its running requests. So does its expiry, before a list leaves it out or within `DEVICE_RENEWAL_MS`.
 */
import { randomBytes } from "node:crypto";
import type { ServerResponse } from "node:http";
import { LatticeError } from "@lattice/model";
import { COOKIE_S, DEVICE_RENEWAL_MS, DEVICES_MAX } from "../limits.ts";
import { digest, newSecret } from "./secrets.ts";

const ID_BYTES = 4;

export interface PairedDevice {
  readonly id: string;
  readonly name: string;
  readonly cookieHash: string;
  readonly pairedMs: number;
  readonly seenMs: number;
}

/** Keeps the devices across restarts. */
export interface DeviceStorage {
  load(): readonly PairedDevice[];
  save(devices: readonly PairedDevice[]): void;
}

interface Entry {
  device: PairedDevice;
  /** 0 until the first request after a start. */
  renewedMs: number;
  readonly responses: Set<ServerResponse>;
}

export class PairedDevices {
  readonly #storage: DeviceStorage;
  readonly #now: () => number;
  #loaded: Map<string, Entry> | undefined;

  /** Loads on first use, so that a damaged file does not stop a node that serves no devices. */
  constructor(storage: DeviceStorage, now: () => number) {
    this.#storage = storage;
    this.#now = now;
  }

  /** Oldest first. A device that was away for as long as a cookie lasts is no longer paired. */
  list(): PairedDevice[] {
    for (const entry of this.#entries.values()) this.#endIfExpired(entry);
    return [...this.#entries.values()]
      .map(({ device }) => device)
      .filter((device) => this.#isCurrent(device));
  }

  /** Returns the value of the new device's cookie. */
  add(name: string): string {
    const others = this.list();
    if (others.length >= DEVICES_MAX)
      throw new LatticeError("resource-exhausted", `${DEVICES_MAX} devices are paired: remove one first`);
    const cookie = newSecret();
    const nowMs = this.#now();
    const id = randomBytes(ID_BYTES).toString("hex");
    const device = { id, name, cookieHash: digest(cookie), pairedMs: nowMs, seenMs: nowMs };
    this.#storage.save([...others, device]);
    this.#entries.set(device.cookieHash, { device, renewedMs: nowMs, responses: new Set() });
    return cookie;
  }

  /** Takes an id or a name. Throws `not-found`, or `invalid-argument` if several devices have the name. */
  remove(idOrName: string): void {
    const all = this.list();
    const withId = all.filter(({ id }) => id === idOrName);
    const [device, other] = withId.length > 0 ? withId : all.filter(({ name }) => name === idOrName);
    if (device === undefined) throw new LatticeError("not-found", `no paired device "${idOrName}"`);
    if (other !== undefined)
      throw new LatticeError("invalid-argument", `several devices are named "${idOrName}": use an id`);
    const { responses } = this.#entries.get(device.cookieHash)!;
    this.#entries.delete(device.cookieHash);
    for (const response of responses) response.destroy();
    try {
      this.#storage.save(this.list());
    } catch (cause) {
      const { code, message } = LatticeError.from(cause);
      const text = `the device is removed only until the node restarts; remove it again then: ${message}`;
      throw new LatticeError(code, text, { cause });
    }
  }

  find(cookie: string): PairedDevice | undefined {
    const device = this.#entries.get(digest(cookie))?.device;
    return device !== undefined && this.#isCurrent(device) ? device : undefined;
  }

  /** Notes a request of a device that was just found. Returns whether it is time to renew its cookie. */
  admit({ cookieHash }: PairedDevice, response: ServerResponse): boolean {
    const entry = this.#entries.get(cookieHash)!;
    const nowMs = this.#now();
    entry.device = { ...entry.device, seenMs: nowMs };
    entry.responses.add(response);
    const watch = setInterval(() => this.#endIfExpired(entry), DEVICE_RENEWAL_MS).unref();
    response.once("close", () => {
      clearInterval(watch);
      entry.responses.delete(response);
    });
    if (nowMs - entry.renewedMs < DEVICE_RENEWAL_MS) return false;
    entry.renewedMs = nowMs;
    try {
      this.#storage.save(this.list());
    } catch {
      // Only the time of the last visit is lost, and a full disk must not lock the device out.
    }
    return true;
  }

  /** By the hash of the cookie. */
  get #entries(): Map<string, Entry> {
    this.#loaded ??= new Map(
      this.#storage
        .load()
        .map((device) => [device.cookieHash, { device, renewedMs: 0, responses: new Set() }]),
    );
    return this.#loaded;
  }

  #endIfExpired({ device, responses }: Entry): void {
    if (!this.#isCurrent(device)) for (const response of responses) response.destroy();
  }

  #isCurrent({ seenMs }: PairedDevice): boolean {
    return this.#now() - seenMs <= COOKIE_S * 1000;
  }
}
