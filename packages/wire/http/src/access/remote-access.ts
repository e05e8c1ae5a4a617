/**
 * Authenticates requests from other machines, and pairs devices.
 *
 * Invariants
 *  1. Only the cookie of a paired device counts. The token, its cookie and login links mean nothing here.
 *  2. A paired device can call only the methods that allow it; see `forPairedDevice`.
 *  3. `Host` must be an IP address or a name of this machine. DNS rebinding needs a name of the attacker. The
 *     port is not checked, because routers and containers may map it.
 */
import type { IncomingMessage } from "node:http";
import { isIP } from "node:net";
import { LatticeError } from "@lattice/model";
import { BodyReader } from "../body-reader.ts";
import type { Endpoint } from "../endpoints.ts";
import { requireMethod, sendJson, type Exchange } from "../exchange.ts";
import { COOKIE_S, DEVICE_NAME_LENGTH_MAX, PAIRING_BYTES_MAX, CONNECTIONS_MAX } from "../limits.ts";
import { HttpError } from "../problem.ts";
import { SESSION_PATH, type Access } from "./access.ts";
import { forPairedDevice } from "./for-paired-device.ts";
import { cookieOf, requireOwnPage } from "./own-page.ts";
import type { PairedDevice, PairedDevices } from "./paired-devices.ts";
import type { PairingCode } from "./pairing-code.ts";

export interface RemoteAccessOptions {
  readonly port: number;
  readonly devices: PairedDevices;
  readonly code: PairingCode;
  readonly isOwnName: (name: string) => boolean;
  readonly onPaired: (name: string, from: string | undefined) => void;
}

export class RemoteAccess implements Access {
  readonly isLocal = false;
  readonly cookieName: string;
  readonly #options: RemoteAccessOptions;
  /** Strangers must not use up the memory for the bodies of calls. */
  readonly #bodies = new BodyReader(CONNECTIONS_MAX * PAIRING_BYTES_MAX);

  constructor(options: RemoteAccessOptions) {
    this.#options = options;
    // With this prefix, browsers accept the cookie only over HTTPS and from this very host.
    this.cookieName = `__Host-lattice-${options.port}`;
  }

  checkHost({ headers }: IncomingMessage): void {
    const [, ipv6, name] =
      /^(?:\[([\da-f:.]+)\]|(\w[\w.-]*))(?::\d+)?$/.exec(headers.host?.toLowerCase() ?? "") ?? [];
    if (isIP(ipv6 ?? name ?? "") !== 0 || (name !== undefined && this.#options.isOwnName(name))) return;
    throw new HttpError(
      403,
      "permission-denied",
      "wrong host: use the address that the node shows for pairing",
    );
  }

  checkCaller(exchange: Exchange): void {
    const { device, cookie } = this.#callerOf(exchange);
    if (this.#options.devices.admit(device, exchange.response)) this.#setCookie(exchange, cookie, COOKIE_S);
  }

  restrict(endpoint: Endpoint): Endpoint {
    return forPairedDevice(endpoint);
  }

  isForSession({ path }: Exchange): boolean {
    return path === SESSION_PATH;
  }

  async answerSession(exchange: Exchange): Promise<void> {
    requireMethod(exchange, "GET", "POST", "DELETE");
    const { request, response } = exchange;
    if (request.method === "POST") await this.#pair(exchange);
    else {
      const { device } = this.#callerOf(exchange);
      if (request.method === "GET") return sendJson(exchange, { name: device.name });
      this.#options.devices.remove(device.id);
      this.#setCookie(exchange, "", 0);
    }
    response.writeHead(204, { "cache-control": "no-store" }).end();
  }

  async #pair(exchange: Exchange): Promise<void> {
    requireOwnPage(exchange.request);
    const form = new URLSearchParams(
      Buffer.from(await this.#bodies.read(exchange, PAIRING_BYTES_MAX)).toString(),
    );
    const name = (form.get("name") ?? "").trim();
    if (name === "" || name.length > DEVICE_NAME_LENGTH_MAX || /[\p{Cc}\p{Bidi_Control}]/u.test(name)) {
      throw new LatticeError(
        "invalid-argument",
        `invalid name: use 1 to ${DEVICE_NAME_LENGTH_MAX} characters, without control characters`,
      );
    }
    // One answer for all cases, so that strangers do not learn when a code is waiting.
    if (!this.#options.code.use(form.get("code") ?? ""))
      throw new LatticeError(
        "unauthenticated",
        "the code is wrong or no longer valid: check it, or get a new one",
      );
    this.#setCookie(exchange, this.#options.devices.add(name), COOKIE_S);
    this.#options.onPaired(name, exchange.request.socket.remoteAddress);
  }

  #callerOf({ request }: Exchange): { device: PairedDevice; cookie: string } {
    const cookie = cookieOf(request, this.cookieName) ?? "";
    const device = this.#options.devices.find(cookie);
    if (device === undefined)
      throw new LatticeError(
        "unauthenticated",
        "this device is not paired: open the node's page and enter a code",
      );
    requireOwnPage(request);
    return { device, cookie };
  }

  #setCookie({ response }: Exchange, value: string, maxAgeS: number): void {
    response.setHeader(
      "set-cookie",
      `${this.cookieName}=${value}; Path=/; Max-Age=${maxAgeS}; Secure; HttpOnly; SameSite=Strict`,
    );
  }
}
