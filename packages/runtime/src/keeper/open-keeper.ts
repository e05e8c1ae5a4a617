/**
 * Starts a complete *keeper*: a server that stores and syncs the encrypted stores of many teams. Service.
 *
 * `openKeeper` locks the data directory, loads the keys, opens the transport, and starts the *backend* that holds the
 * teams: that directory, or a database and a bucket that several processes share. It then serves the metrics and the
 * operator's commands. If any step fails, it closes all that it has opened, and removes the keys that it has made,
 * unless a database may know them already.
 */
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import {
  checkPushOptions,
  diskError,
  makeToken,
  type KeeperAddress,
  type KeeperFigures,
  type KeeperOptions,
  type PushOptions,
} from "@lattice/keeper";
import {
  checkOptions,
  idBytes,
  LatticeError,
  PUBKEY_BYTES,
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
import { VERSION } from "@lattice/model/internal/version";
import { DAY_MS } from "@lattice/model/internal/time-units";
import { KEEPER_IDENTITY_FILE } from "../data-directory.ts";
import type { NetworkOptions } from "../network/open-transport.ts";
import { OpenedParts } from "../opened-parts.ts";
import { checkNetworkOptions, NETWORK_RULES } from "../runtime-options.ts";
import type { Backend, BackendOptions, StartBackend } from "./backend.ts";
import { directoryBackend } from "./directory-backend.ts";
import { ENGINE_RULES, type FleetOptions } from "./fleet/fleet-options.ts";
import { serveControl } from "./keeper-control.ts";
import { KEYS_FILE, lockKeeperDirectory, writeAddress } from "./keeper-files.ts";
import { loadKeys, sealKeys, type KeeperKeys } from "./keeper-keys.ts";
import { serveKeeperMetrics } from "./keeper-metrics.ts";
import { operationsOf, type KeeperOperations } from "./keeper-operations.ts";
import { checkKeeperSettings } from "./keeper-settings.ts";
import { checkedLimits } from "./keeper-token.ts";
import { openKeeperTransport } from "./keeper-transport.ts";
import { KeeperLoad } from "./load/keeper-load.ts";
import { repairSealedFiles } from "./own-files.ts";

export interface OpenKeeperOptions extends Pick<NetworkOptions, "announce" | "relayQuotaBytes"> {
  /** Created if it does not exist. */
  readonly dataDirectory: string;
  /** Where the keeper listens for nodes. Default: all interfaces, on port 7420. */
  readonly listen?: NetworkOptions["listen"];
  /** How it listens for pages in browsers. Default: all carriers, on ports 7421 and 7422. Port 0 means any free one. */
  readonly browsers?: NetworkOptions["browsers"];
  /**
   * IP addresses or subnets of reverse proxies. The limits for one host then apply to the clients in `X-Forwarded-For`.
   */
  readonly trustProxy?: readonly string[];
  /** The keys of nodes that need no token, in hex. Each counts as an account: a customer, whose teams share a quota. */
  readonly allow?: readonly string[];
  /** The limits of each such account. Default: 1 GiB and 10 teams. */
  readonly quotaBytes?: number;
  readonly teamCountMax?: number;
  /**
   * This directory gets a copy of the keys, and every hour a copy of each team that has changed. The keeper remembers
   * it, and later starts need it too. Default: no backups.
   */
  readonly backupDirectory?: string;
  /**
   * Makes this one of several processes, with their teams in a database and a bucket. Default: the teams are in
   * `dataDirectory`.
   */
  readonly fleet?: FleetOptions;
  /**
   * Lets the keeper deliver notices to closed pages by Web Push. It then makes requests to the push services of the browsers'
   * makers. All processes of a fleet need the same. Default: off.
   */
  readonly push?: PushOptions;
  /** Serves `/metrics`, `/health` and `/ready` over HTTP. The default host is 127.0.0.1. Default: off. */
  readonly metrics?: { readonly host?: string; readonly port: number };
  /** How long a team stays open without a session. Default: a minute. */
  readonly idleMs?: number;
  /**
   * How often the keeper reads all data of each team to find damage. A fleet downloads its whole bucket for that. At
   * least a day. Default: a week.
   */
  readonly checkEveryMs?: number;
  readonly log?: Log;
  /** Puts the advice in errors and warnings into the words of the calling program. */
  readonly wording?: Wording;
}

export interface RunningKeeper extends KeeperOperations, AsyncDisposable {
  /** Its public key, in hex. */
  readonly identity: string;
  readonly addresses: readonly string[];
  /** A token that only says where the keeper is, and grants no quota. It is enough for the nodes in `allow`. */
  readonly address: string;
  readonly metricsUrl: string | undefined;
  /** Problems that did not prevent the start, one line each. */
  readonly warnings: readonly string[];
  figures(): KeeperFigures;
  /**
   * Does now what the keeper does every hour: drops the teams whose time is up, and checks and backs up the others.
   * Never rejects.
   */
  sweep(): Promise<void>;
  /** Can be called twice. */
  close(): Promise<void>;
}

type AllowList = KeeperOptions["allowList"];

/** The parts of a keeper that serves teams, but not yet its operator. */
interface Serving {
  readonly backend: Backend;
  readonly keys: KeeperKeys;
  readonly address: KeeperAddress;
  readonly load: KeeperLoad;
}

/** Throws `in-use` if another process owns the directory or a port, or a one-line error if either is unusable. */
export async function openKeeper(options: OpenKeeperOptions): Promise<RunningKeeper> {
  checkKeeperOptions(options);
  // This can throw too, so it comes before anything is created.
  const allowList = allowListOf(options);

  const opened = new OpenedParts();
  try {
    return await start(options, allowList, opened);
  } catch (cause) {
    // An error of the closing is dropped, because it would hide the one that explains the failure.
    await opened.close().catch(() => undefined);
    const error = diskError(cause, options.dataDirectory);
    // Any other error is a bug, whose stack must stay.
    if (error.code === "internal" && !(cause instanceof LatticeError)) throw cause;
    // The advice in the error gets the words of the calling program, such as the flags of the command.
    throw new LatticeError(error.code, reword(reasonOf(error), options.wording ?? {}), { cause: error });
  }
}

/** Adds each part to `opened`, which closes them in reverse order. */
async function start(
  options: OpenKeeperOptions,
  allowList: AllowList,
  opened: OpenedParts,
): Promise<RunningKeeper> {
  const { dataDirectory: directory, log } = options;
  const lock = lockKeeperDirectory(directory);
  opened.add(() => lock.release());
  const isNew = ![KEEPER_IDENTITY_FILE, KEYS_FILE].some((name) => existsSync(join(directory, name)));
  const warnings: Reason[] = [];
  // Releasing the lock removes the keys that this start has made, unless `keep` was called.
  const startup: BackendOptions = {
    directory,
    opened,
    warnings,
    keepDirectory: () => lock.keep(),
    isInPlace: () => lock.isInPlace(),
  };

  const { backend, keys, address, load } = await serveTeams(options, allowList, startup);
  const metrics = options.metrics && (await serveKeeperMetrics(backend, { ...options.metrics, load }));
  opened.add(() => metrics?.close());
  // These files are saved only after the steps that are likely to fail. Otherwise a failed start would change the
  // address in new tokens, and leave a copy of the keys that it removes.
  await saveAddressAndKeys(address, keys, startup);
  const operations = operationsOf(backend, { address, directory });
  await serveOperator(operations, startup);

  // The start has succeeded, so the directory and its keys stay.
  lock.keep();
  backend.noteStarted?.();
  const identity = toHex(address.identity);
  // An unmounted disk looks like a first start, so only the operator can tell which it is.
  if (isNew)
    log?.(
      "info",
      "this is a new keeper: if it should have teams, stop it, and mount or restore its directory",
      { data: directory },
    );
  log?.("info", "keeper started", {
    keeper: identity,
    data: directory,
    teams: backend.figures().teamCount,
    version: VERSION,
  });
  // This closer is added last, so its line comes before all else that a stop logs.
  opened.add(() => log?.("info", "keeper stops"));

  const close = opened.checkedClose;
  return {
    ...operations,
    identity,
    addresses: address.addresses,
    address: makeToken(address),
    metricsUrl: metrics?.url,
    warnings: warnings.map((warning) => say(warning, options.wording)),
    figures: () => backend.figures(),
    sweep: () => backend.keeper.sweep(),
    close,
    [Symbol.asyncDispose]: close,
  };
}

async function serveTeams(
  options: OpenKeeperOptions,
  allowList: AllowList,
  startup: BackendOptions,
): Promise<Serving> {
  const { log, idleMs, checkEveryMs, relayQuotaBytes, push } = options;
  const { directory, opened, warnings } = startup;
  // The backend checks the setup first, because `loadKeys` would give a directory without keys a new identity.
  const startBackend = await checkBackend(options, startup);
  const keys = loadKeys(directory, warnings);
  // *Sealed* files have a checksum and a spare copy, from which this repairs them.
  warnings.push(...(await repairSealedFiles(directory)));

  const load = new KeeperLoad(options);
  const transport = await openKeeperTransport(keys.seed, {
    ...options,
    onRefusal: (refusal) => load.noteRefusal(refusal),
    warnings,
  });
  // The keeper closes the transport itself. This closer is for a start that fails before the keeper exists.
  opened.add(() => transport.close());
  const address = { identity: transport.self, addresses: transport.addresses() };

  const keeperOptions = {
    transport,
    log,
    clock: { ...systemClock, processorMs },
    random: systemRandom,
    signer: signerFromSeed(keys.seed),
    tokenKey: signerFromSeed(keys.tokenSeed).publicKey,
    allowList,
    ...load.limits,
    idleMs,
    checkEveryMs,
    relayQuotaBytes,
    push,
  };
  const backend = await startBackend(keeperOptions, keys);
  const stopWatchingLoad = load.watch(backend.keeper);
  opened.add(stopWatchingLoad);
  return { backend, keys, address, load };
}

/** Lets the backend check the setup, and returns the function that starts it. */
async function checkBackend(
  { fleet, backupDirectory, wording }: OpenKeeperOptions,
  startup: BackendOptions,
): Promise<StartBackend> {
  if (fleet === undefined)
    return directoryBackend(
      { backupDirectory: backupDirectory && resolve(backupDirectory), wording },
      startup,
    );
  if (backupDirectory !== undefined)
    throw new LatticeError(
      "invalid-argument",
      "a keeper with a database takes no directory for backups: back up the database instead",
    );

  // Only a keeper with a database loads the drivers for that.
  const { fleetBackend } = await import("./fleet/fleet-backend.ts");
  return await fleetBackend(fleet, startup);
}

/**
 * Saves the address for those who make tokens, and a sealed copy of the keys. A full disk is only a warning, because a
 * keeper that cannot write still lets its members read.
 */
async function saveAddressAndKeys(
  address: KeeperAddress,
  keys: KeeperKeys,
  { directory, warnings }: BackendOptions,
): Promise<void> {
  try {
    await Promise.all([writeAddress(directory, address), sealKeys(directory, keys)]);
  } catch (error) {
    if (LatticeError.from(error).code !== "disk-full") throw error;
    warnings.push("the disk is full, so new tokens get the addresses of the last start: free some space");
  }
}

/** Opens the socket for the operator's commands. The teams are served without it, so a failure is only a warning. */
async function serveOperator(
  operations: KeeperOperations,
  { directory, opened, warnings }: BackendOptions,
): Promise<void> {
  try {
    const stop = await serveControl(directory, operations);
    opened.add(stop);
  } catch (error) {
    warnings.push(`the operator's commands cannot reach this keeper: ${LatticeError.from(error).message}`);
  }
}

function checkKeeperOptions(options: OpenKeeperOptions): void {
  checkOptions("openKeeper", options, {
    dataDirectory: "string",
    ...NETWORK_RULES,
    trustProxy: "array?",
    allow: "array?",
    quotaBytes: "number?",
    teamCountMax: "number?",
    backupDirectory: "string?",
    fleet: { ...ENGINE_RULES, peer: { host: "string", port: "number" }, undoTokenKey: "string?" },
    push: { contact: "string", hosts: "array?" },
    metrics: { host: "string?", port: "number" },
    idleMs: "number?",
    checkEveryMs: "number?",
    log: "function?",
    wording: "object?",
  });
  checkNetworkOptions("openKeeper", options);

  const { push, checkEveryMs = DAY_MS } = options;
  if (push !== undefined) checkPushOptions(push);
  // A fleet looks at an idle team only once a day, so it could not keep a shorter period.
  if (checkEveryMs < DAY_MS)
    throw new LatticeError("invalid-argument", `checkEveryMs must be at least a day, which is ${DAY_MS}`);
  checkKeeperSettings(options);
}

/** Returns the nodes that need no token, with their limits. Throws if a key or a limit is invalid. */
function allowListOf(options: OpenKeeperOptions): AllowList {
  const keys = (options.allow ?? []).map((key) => idBytes("an allowed key", key, PUBKEY_BYTES) as PubKey);
  return { keys, ...checkedLimits(options) };
}

/**
 * The keeper judges by processor time whether a team is slow, and makes such a team pause. Elapsed time would mislead
 * it, because on a busy machine everything takes long.
 */
function processorMs(): number {
  const { user, system } = process.cpuUsage();
  const microseconds = user + system;
  return microseconds / 1000;
}
