/** Maps ports on one connection of a UPnP gateway, and adapts the request to what the router accepts. */
import { createHash } from "node:crypto";
import type { Endpoint } from "../../address.ts";
import type { Gateway, Lease, MappingRequest } from "../gateway.ts";
import { MappingError } from "../outcome.ts";
import type { Call, Fields } from "./soap.ts";
import { textOf } from "./xml.ts";

const DESCRIPTION = "sync";
/** The errors of routers that accept only permanent mappings. Some report any lifetime as an invalid argument. */
const ONLY_PERMANENT = [725, 402];
const ONLY_SAME_PORT = 724;
const CONFLICT = 718;
/** Routers also report a port that is taken or forbidden with the general codes. */
const TRY_ANOTHER_PORT = [CONFLICT, 729, 606, 501];
const SPARE_PORTS_COUNT = 3;

interface UpnpGatewayOptions {
  readonly router: string;
  readonly outsideHost: string;
  /** Whether the router has `AddAnyPortMapping`. */
  readonly canChoosePort: boolean;
  readonly call: Call;
}

interface Request extends MappingRequest {
  readonly inside: Endpoint;
  readonly signal: AbortSignal;
}

interface Entry {
  readonly leadsHere: boolean;
  /** Whether it is enabled and does not expire. */
  readonly lasts: boolean;
  readonly description: string;
}

export class UpnpGateway implements Gateway {
  readonly protocol = "UPnP";
  readonly router: string;
  readonly #options: UpnpGatewayOptions;

  constructor(options: UpnpGatewayOptions) {
    this.router = options.router;
    this.#options = options;
  }

  async map(inside: Endpoint, wanted: MappingRequest, signal: AbortSignal): Promise<Lease> {
    // Many routers forbid outside ports below 1024.
    const ports = new Set([wanted.outsidePort, ...sparePorts(inside)].filter((port) => port >= 1024));
    let refusal: unknown;
    for (const outsidePort of ports) {
      try {
        return await this.#claim({ ...wanted, outsidePort, inside, signal });
      } catch (error) {
        if (codeOf(error) === ONLY_SAME_PORT)
          return await this.#claim({ ...wanted, outsidePort: inside.port, inside, signal });
        if (!TRY_ANOTHER_PORT.includes(codeOf(error))) throw error;
        refusal ??= error;
      }
    }
    if (!this.#options.canChoosePort) throw refusal as Error;
    const request = { ...wanted, outsidePort: [...ports][0]!, inside, signal };
    return await this.#add("AddAnyPortMapping", request).catch(() => Promise.reject(refusal as Error));
  }

  async unmap(inside: Endpoint, outsidePort: number, signal: AbortSignal): Promise<void> {
    const key = { inside, outsidePort, signal };
    // After a restart, the router may have given the port to another machine.
    if ((await this.#lookUp(key))?.leadsHere !== false) await this.#delete(key);
  }

  /** Some routers report a conflict with the machine's own mapping, instead of renewing it. */
  async #claim(request: Request): Promise<Lease> {
    try {
      return await this.#add("AddPortMapping", request);
    } catch (error) {
      const entry = codeOf(error) === CONFLICT ? await this.#lookUp(request) : undefined;
      if (entry?.leadsHere !== true) throw error;
      const isOwn = entry.description === DESCRIPTION;
      if (entry.lasts) return this.#lease(request, isOwn ? "permanent" : "manual");
      if (!isOwn) throw error;
      await this.#delete(request);
      return await this.#add("AddPortMapping", request);
    }
  }

  async #add(action: string, request: Request, kind: Lease["kind"] = "timed"): Promise<Lease> {
    const { inside, outsidePort, seconds, signal } = request;
    const fields = {
      ...keyOf(request),
      NewInternalPort: inside.port,
      NewInternalClient: inside.host,
      NewEnabled: 1,
      NewPortMappingDescription: DESCRIPTION,
      NewLeaseDuration: kind === "timed" ? seconds : 0,
    };
    try {
      const chosen = textOf(await this.#options.call(action, fields, signal), "NewReservedPort");
      return this.#lease({ seconds, outsidePort: chosen === "" ? outsidePort : Number(chosen) }, kind);
    } catch (error) {
      if (kind !== "timed" || !ONLY_PERMANENT.includes(codeOf(error))) throw error;
      return await this.#add(action, request, "permanent");
    }
  }

  /** Undefined if there is none, or if the router does not say. */
  async #lookUp(key: Omit<Request, "seconds">): Promise<Entry | undefined> {
    // Routers answer with a fault if there is no such mapping.
    const xml = await this.#options
      .call("GetSpecificPortMappingEntry", keyOf(key), key.signal)
      .catch(() => "");
    const host = textOf(xml, "NewInternalClient");
    const port = Number(textOf(xml, "NewInternalPort"));
    if (host === "") return undefined;
    return {
      leadsHere: host === key.inside.host && port === key.inside.port,
      lasts: textOf(xml, "NewLeaseDuration") === "0" && /^(?:1|true|yes)$/i.test(textOf(xml, "NewEnabled")),
      description: textOf(xml, "NewPortMappingDescription"),
    };
  }

  async #delete(key: Omit<Request, "seconds">): Promise<void> {
    await this.#options.call("DeletePortMapping", keyOf(key), key.signal);
  }

  #lease({ outsidePort, seconds }: MappingRequest, kind: Lease["kind"]): Lease {
    return { outsideHost: this.#options.outsideHost, outsidePort, seconds, kind };
  }
}

/** The outside port is never 0, which would forward all ports to this machine. */
function keyOf({ inside, outsidePort }: Pick<Request, "inside" | "outsidePort">): Fields {
  return {
    NewRemoteHost: "",
    NewExternalPort: outsidePort,
    NewProtocol: inside.carrier === "quic" ? "UDP" : "TCP",
  };
}

/**
 * The outside ports to try if the wanted one is taken. They are the same after each start, so that crashes do not fill
 * the router with permanent mappings.
 */
function sparePorts({ host, port }: Endpoint): number[] {
  const bytes = createHash("sha256").update(`${host}:${port}`).digest();
  return Array.from({ length: SPARE_PORTS_COUNT }, (_, at) => 0xc000 | bytes.readUInt16BE(2 * at));
}

function codeOf(error: unknown): number {
  return (error instanceof MappingError ? error.obstacle.code : undefined) ?? 0;
}
