/** A complete keeper in one call: directory, lock, keys, transport and metrics. Service. */
import { resolve } from "node:path";
import { KEEPER_PORT, makeToken, type KeeperFigures } from "@lattice/keeper";
import {
  advice,
  adviceIn,
  checkOptions,
  idBytes,
  LatticeError,
  PUBKEY_BYTES,
  reason,
  reasonOf,
  reword,
  say,
  signerFromSeed,
  systemClock,
  systemRandom,
  toHex,
  type Log,
  type PubKey,
  type Reason,
  type Wording,
} from "@lattice/model";
import { openLibp2pTransport, parseEndpoint, type ListenAddress, type Transport } from "@lattice/net";
import type { NetworkOptions } from "../network/open-transport.ts";
import { OpenedParts } from "../opened-parts.ts";
import { VERSION } from "../version.ts";
import { directoryBackend } from "./directory-backend.ts";
import type { FleetOptions } from "./fleet/fleet-options.ts";
import type { StartBackend, BackendOptions } from "./backend.ts";
import { KeeperLoad } from "./load/keeper-load.ts";
import { WITHOUT_QUIC } from "../network/port-warnings.ts";
import { serveControl } from "./keeper-control.ts";
import { lockKeeperDirectory, writeAddress } from "./keeper-files.ts";
import { loadKeys, sealKeys } from "./keeper-keys.ts";
import { serveKeeperMetrics } from "./keeper-metrics.ts";
import { operationsOf, type KeeperOperations } from "./keeper-operations.ts";
import { checkedLimits } from "./keeper-token.ts";
import { repairSealedFiles } from "./own-files.ts";

export interface OpenKeeperOptions extends Pick<NetworkOptions, "announce" | "relayQuotaBytes"> {
  /** Created if it does not exist. */
  readonly dataDirectory: string;
  /** For nodes. Default: all interfaces, on port 7420. */
  readonly listen?: NetworkOptions["listen"];
  /** For pages. Default: all carriers, on ports 7421 and 7422. Port 0 means any free one. */
  readonly browsers?: NetworkOptions["browsers"];
  /** IP addresses or subnets of reverse proxies. The limits for one host then apply to the clients in `X-Forwarded-For`. */
  readonly trustProxy?: readonly string[];
  /** The keys of nodes that need no token, in hex. Each is an account. */
  readonly allow?: readonly string[];
  /** The limits of each such account. Default: 1 GiB and 10 teams. */
  readonly quotaBytes?: number;
  readonly teamCountMax?: number;
  /** Gets a copy of the keys, and every hour one of each team that has changed. Default: no backups. */
  readonly backupDirectory?: string;
  /** Makes this one of several processes, with their truth in a database and a bucket. Default: it is in the directory. */
  readonly fleet?: FleetOptions;
  /** Serves `/metrics`, `/health` and `/ready` over HTTP. The default host is 127.0.0.1. Default: off. */
  readonly metrics?: { readonly host?: string; readonly port: number };
  /** How long a team stays open without a session. Default: a minute. */
  readonly idleMs?: number;
  readonly log?: Log;
  readonly wording?: Wording;
}

export interface RunningKeeper extends KeeperOperations, AsyncDisposable {
  /** Its public key, in hex. */
  readonly identity: string;
  readonly addresses: readonly string[];
  /** A token without a grant. It is enough for those on the allow list. */
  readonly address: string;
  readonly metricsUrl: string | undefined;
  /** Problems that did not prevent the start, one line each. */
  readonly warnings: readonly string[];
  figures(): KeeperFigures;
  /** Does now what the keeper does every hour: drops the teams whose time is up, and scrubs and backs up the others. Never rejects. */
  sweep(): Promise<void>;
  /** Can be called twice. */
  close(): Promise<void>;
}

/** Each member that is online has one. */
const CONNECTIONS_COUNT_MAX = 5_000;

/** Throws `in-use` if another process owns the directory or a port, or a one-line error if either is unusable. */
export async function openKeeper(options: OpenKeeperOptions): Promise<RunningKeeper> {
  const allowList = { keys: checkKeeperOptions(options), ...checkedLimits(options) };
  const { dataDirectory: directory, log, idleMs, relayQuotaBytes } = options;
  const opened = new OpenedParts();
  try {
    const lock = lockKeeperDirectory(directory);
    opened.add(() => lock.release());
    const warnings: Reason[] = [];
    const startBackend = await checkBackend(options, {
      directory,
      opened,
      warnings,
      keepDirectory: () => lock.keep(),
    });
    const keys = loadKeys(directory, warnings);
    warnings.push(...(await repairSealedFiles(directory)));
    const { seed, tokenSeed } = keys;
    const load = new KeeperLoad(options);
    const transport = await listen(seed, { ...options, load }, warnings);
    opened.add(() => transport.close());
    const address = { identity: transport.self, addresses: transport.addresses() };
    const ports = { transport, log, clock: { ...systemClock, processorMs }, random: systemRandom };
    const identities = {
      signer: signerFromSeed(seed),
      tokenKey: signerFromSeed(tokenSeed).publicKey,
      allowList,
    };
    const backend = await startBackend(
      { ...ports, ...identities, ...load.limits, idleMs, relayQuotaBytes, version: VERSION },
      keys,
    );
    const { keeper } = backend;
    opened.add(load.watch(keeper));
    const metrics = options.metrics && (await serveKeeperMetrics(backend, { ...options.metrics, load }));
    opened.add(() => metrics?.close());
    // Only now, so that a failed start changes no address in new tokens.
    await Promise.all([writeAddress(directory, address), sealKeys(directory, keys)]).catch(
      (error: unknown) => {
        if (LatticeError.from(error).code !== "disk-full") throw error;
        warnings.push("the disk is full, so new tokens get the addresses of the last start: free some space");
      },
    );
    const operations = operationsOf(backend, { address, directory });
    await serveControl(directory, operations).then(
      (stop) => opened.add(stop),
      (error: unknown) =>
        warnings.push(
          `the operator's commands cannot reach this keeper: ${LatticeError.from(error).message}`,
        ),
    );
    lock.keep();
    backend.keep?.();
    const identity = toHex(transport.self);
    log?.("info", "keeper started", {
      keeper: identity,
      data: directory,
      teams: backend.figures().teamCount,
      version: VERSION,
    });
    opened.add(() => log?.("info", "keeper stops"));
    const close = (): Promise<void> => opened.close();
    return {
      ...operations,
      identity,
      addresses: address.addresses,
      address: makeToken(address),
      metricsUrl: metrics?.url,
      warnings: warnings.map((warning) => say(warning, options.wording)),
      figures: () => backend.figures(),
      sweep: () => keeper.sweep(),
      close,
      [Symbol.asyncDispose]: close,
    };
  } catch (error) {
    // The first error is the one that explains the failure.
    await opened.close().catch(() => undefined);
    if (!(error instanceof LatticeError)) throw error;
    throw new LatticeError(error.code, reword(reasonOf(error), options.wording ?? {}), { cause: error });
  }
}

async function checkBackend(
  { fleet, backupDirectory }: OpenKeeperOptions,
  options: BackendOptions,
): Promise<StartBackend> {
  if (fleet === undefined) return directoryBackend(backupDirectory, options);
  if (backupDirectory !== undefined)
    throw new LatticeError(
      "invalid-argument",
      "a keeper with a database takes no directory for backups: back up the database instead",
    );
  return await (await import("./fleet/fleet-backend.ts")).fleetBackend(fleet, options);
}

async function listen(
  seed: Uint8Array,
  options: OpenKeeperOptions & { load: KeeperLoad },
  warnings: Reason[],
): Promise<Transport> {
  const { announce = [], browsers = true } = options;
  const hosts = options.listen ?? [{ host: "0.0.0.0" }, { host: "::", isOptional: true }];
  const addresses = hosts.map((address) => ({ ...address, port: address.port ?? KEEPER_PORT }));
  const { port = KEEPER_PORT + 1, carriers } = typeof browsers === "boolean" ? {} : browsers;
  const ports = { websocket: port, webtransport: port, webrtc: port && port + 1 };
  const onWarning = (warning: Reason): void => void warnings.push(warning);
  if (announce.some((address) => /(^|[/.])localhost($|[:/])/i.test(address)))
    onWarning(
      "nodes do not reconnect to a name that leads to the loopback: announce 127.0.0.1 instead of localhost",
    );
  const transport = await openLibp2pTransport({
    seed,
    listen: addresses,
    announce,
    hidesBehindProxy: true,
    trustProxy: options.trustProxy,
    onRefusal: (refusal) => options.load.noteRefusal(refusal),
    browsers: browsers === false ? undefined : { carriers, ports, onWarning },
    onWithoutQuic: () => onWarning(WITHOUT_QUIC),
    connectionCountMax: CONNECTIONS_COUNT_MAX,
  });
  const taken = takenPort(addresses, transport) ?? takenPagePort(ports, warnings);
  if (taken === undefined) return transport;
  await transport.close();
  throw new LatticeError("in-use", taken);
}

/** The transport has moved to a free port if one was taken. A keeper never dials, so its teams would lose it there. */
function takenPort(wanted: readonly ListenAddress[], { traversal }: Transport): Reason | undefined {
  const ports = new Set(wanted.map(({ port }) => port));
  const isWanted = (address: string): boolean => ports.has(parseEndpoint(address)?.port ?? wanted[0]!.port);
  if (ports.has(0) || traversal!.listening.every(isWanted)) return undefined;
  return reason`cannot listen on port ${[...ports].join(" or ")}, which is taken or reserved: free it, or ${advice("other-port", "choose another port")}`;
}

function takenPagePort(
  ports: { websocket: number; webrtc: number },
  warnings: readonly Reason[],
): Reason | undefined {
  if (!warnings.flatMap(adviceIn).some(({ kind }) => kind === "other-browser-port")) return undefined;
  return reason`cannot listen for pages on port ${ports.websocket} or ${ports.webrtc}, which is taken or reserved: free it, or ${advice("other-browser-port", "choose another port for pages")}`;
}

/** Returns the keys of the allow list. */
function checkKeeperOptions(options: OpenKeeperOptions): PubKey[] {
  checkOptions("openKeeper", options, {
    dataDirectory: "string",
    listen: "array?",
    announce: "array?",
    trustProxy: "array?",
    allow: "array?",
    quotaBytes: "number?",
    teamCountMax: "number?",
    backupDirectory: "string?",
    fleet: "object?",
    metrics: "object?",
    idleMs: "number?",
    relayQuotaBytes: "number?",
    log: "function?",
  });
  if (
    options.backupDirectory !== undefined &&
    resolve(options.backupDirectory) === resolve(options.dataDirectory)
  )
    throw new LatticeError("invalid-argument", "the backup needs another directory than the data");
  return (options.allow ?? []).map((key) => idBytes("an allowed key", key, PUBKEY_BYTES) as PubKey);
}

function processorMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}
