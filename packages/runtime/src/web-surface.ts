/** Serves a node over HTTP. Loaded only if needed. */
import type { DeviceAccess, LatticeHandlers, Tracing } from "@lattice/api";
import { Histogram, PairedDevices, serveHttp, type HttpServer } from "@lattice/http";
import { advice, counted, LatticeError, reason, systemClock, type Log, type Wording } from "@lattice/model";
import { VERSION } from "@lattice/model/internal/version";
import type { Node } from "@lattice/node";
import type { StoreType } from "@lattice/store";
import type { WebPaths } from "./data-directory.ts";
import type { WebOptions } from "./runtime-options.ts";
import { nodeMetrics } from "./telemetry/node-metrics.ts";
import { loadOwnCertificate, readOwnersCertificate } from "./web-certificate.ts";
import { browserFile, deviceFile } from "./web-devices.ts";
import { loadWebToken } from "./web-token.ts";

export interface WebSurfaceOptions {
  readonly port: number;
  readonly pageDirectory: string | undefined;
  readonly linkCommand: string | undefined;
  readonly remote: WebOptions["remote"];
  readonly paths: WebPaths;
  readonly node: Node;
  readonly handlers: LatticeHandlers;
  readonly types: readonly StoreType[];
  readonly tracing: Tracing | undefined;
  readonly log: Log | undefined;
  /** Only for signing in: the link comes from the program that has started the node, so the text must name it. */
  readonly wording: Wording | undefined;
}

export class WebSurface {
  readonly #flushes = new Histogram();

  /** For storage, which is opened before the server. */
  readonly onFlush = (durationMs: number): void => this.#flushes.observeMs(durationMs);

  /** Throws `in-use` if the port is taken. */
  async serve({ paths, node, remote, ...options }: WebSurfaceOptions): Promise<HttpServer & DeviceAccess> {
    const token = loadWebToken(paths.token);
    const devices = new PairedDevices(deviceFile({ path: paths.devices, token }), () => systemClock.now());
    const server = await serveHttp({
      ...options,
      version: VERSION,
      token,
      browserStorage: browserFile({ path: paths.browsers, token }),
      remote: remote && {
        host: remote.host ?? "0.0.0.0",
        port: remote.port,
        devices,
        certificate: async (hosts) =>
          remote.certificate === undefined
            ? await loadOwnCertificate(paths.certificate, hosts)
            : readOwnersCertificate(remote.certificate),
      },
      whenStarted: () => node.whenStarted(),
      problems: () => nodeProblems(node),
      metrics: () => nodeMetrics(node, { version: VERSION, flushes: this.#flushes }),
    });
    return { ...server, ...deviceCalls(server, devices) };
  }
}

/** Devices can be listed and removed while the listener is off, because they would return with it. */
function deviceCalls({ remote }: HttpServer, devices: PairedDevices): DeviceAccess {
  return {
    pairDevice() {
      if (remote === undefined) {
        throw new LatticeError(
          "failed-precondition",
          reason`this node does not serve other devices: ${advice("serve-web-remote", "start it with remote access on")}`,
        );
      }
      const { addresses, fingerprint } = remote;
      const { code, expiresMs } = remote.code.make();
      // Browsers do not send the fragment, so a preview of the link cannot use up the code.
      return {
        code,
        expiresMs: BigInt(expiresMs),
        link: `${addresses[0]}/#pair=${code}`,
        addresses,
        fingerprint,
      };
    },
    listDevices: () => ({
      devices: devices.list().map(({ id, name, pairedMs, seenMs }) => ({
        id,
        name,
        pairedMs: BigInt(pairedMs),
        seenMs: BigInt(seenMs),
      })),
      addresses: remote?.addresses ?? [],
      fingerprint: remote?.fingerprint ?? "",
      codeExpiresMs: BigInt(remote?.code.expiresMs ?? 0),
    }),
    removeDevice: (idOrName) => devices.remove(idOrName),
  };
}

/**
 * Problems for the health check. Everyone on the machine can read it, so it contains numbers but no names.
 */
function nodeProblems(node: Node): string[] {
  const { stores } = node.figures();
  const open = stores.flatMap((store) => store.open ?? []);
  return [
    problem(stores.length - open.length, "not open"),
    problem(open.filter(({ isDiskFull }) => isDiskFull).length, "on a full disk"),
    problem(open.filter(({ isProjectionPaused }) => isProjectionPaused).length, "waiting for newer software"),
  ].flat();
}

function problem(count: number, what: string): string[] {
  return count === 0
    ? []
    : [`${counted(count, "store is", "stores are")} ${what}: see the status of the node`];
}
