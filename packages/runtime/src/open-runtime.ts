/**
 * A complete node in one call, for applications and the daemon: data directory, lock, identity, inventory,
 * transport, stores, services and socket. Service.
 */
import { hostname } from "node:os";
import { join } from "node:path";
import {
  inProcessClient,
  nodeHandlers,
  serveGrpc,
  tracedHandlers,
  type LatticeClient,
  type LatticeHandlers,
  type DeviceAccess,
} from "@lattice/api";
import { NodeFiles } from "@lattice/files";
import { DirectoryStorage } from "@lattice/files/directory";
import type { HttpServer } from "@lattice/http";
import { loadIdentitySeed } from "@lattice/kernel";
import {
  advice,
  formatStoreId,
  LatticeError,
  reason,
  reasonOf,
  say,
  signerFromSeed,
  systemClock,
  systemRandom,
  toHex,
  type Reason,
  type Signer,
  type Wording,
} from "@lattice/model";
import { VERSION } from "@lattice/model/internal/version";
import type { Transport } from "@lattice/net";
import { INVENTORY_TABLES, Inventory, Node, placesIn, refuseUnlistedStores } from "@lattice/node";
import { openLmdbStorage, type Storage } from "@lattice/storage";
import type { StoreType } from "@lattice/store";
import { checkRuntimeOptions, type RuntimeOptions } from "./runtime-options.ts";
import { dataPaths, guestSocketPath, lockDataDirectory } from "./data-directory.ts";
import { mapCalls } from "./maps/map-calls.ts";
import { NetworkReport } from "./network/network-report.ts";
import { logEvents } from "./telemetry/node-log.ts";
import { LateTransport } from "./network/late-transport.ts";
import { listeningHosts, mayStartLater, networkSwitches, openTransport } from "./network/open-transport.ts";
import { notSyncedText, tellDifferences, tellFailure } from "./network/tell-failure.ts";
import { gatherStoreTypes, type GatheredTypes } from "./remembered-modules.ts";
import { guestCalls } from "./sharing/guest-calls.ts";
import { Guests } from "./sharing/guests.ts";
import { StartWarnings } from "./start-warnings.ts";
import { shippedStoreTypes } from "./store-types.ts";
import { takeKernelStore, type KernelStore } from "./take-kernel-store.ts";
import { traceSyncs } from "./telemetry/trace-syncs.ts";
import { OpenedParts } from "./opened-parts.ts";
import { secretFilesIn } from "./secret-files.ts";

/** A running node, from {@link openRuntime}. */
export interface Runtime extends AsyncDisposable {
  /** A client in the same process, with the same interface as a remote one. */
  readonly client: LatticeClient;
  readonly node: Node;
  readonly dataDirectory: string;
  /** Problems that did not prevent the start, one line each. */
  readonly warnings: readonly string[];
  /** Undefined if HTTP is off. */
  readonly web: Pick<HttpServer, "port" | "url" | "link"> | undefined;
  /** Syncs with reachable peers while that makes progress, and stops the node. All acknowledged writes are on disk. Can be called twice. */
  close(): Promise<void>;
}

/**
 * Opens a node. Throws `in-use` if another process owns the data directory, or a one-line error if the
 * directory, the identity or the inventory is unusable.
 *
 * @example
 * ```ts
 * import { openRuntime } from "@lattice/runtime";
 *
 * const runtime = await openRuntime({ dataDirectory: "./data" });
 * for (const warning of runtime.warnings) console.warn(warning);
 * await runtime.close();
 * ```
 */
export function openRuntime(options: RuntimeOptions): Promise<Runtime> {
  return startRuntime(options, { opensRootsLater: false });
}

export interface StartOptions {
  readonly opensRootsLater: boolean;
  /** Not for a caller that hands out the `Runtime`, whose `warnings` and addresses must be complete at once. */
  readonly startsNetworkLater?: boolean;
  /** Gets the reason if that start fails. It is then neither logged nor thrown by `close`. */
  readonly onNetworkFailure?: ((text: string) => void) | undefined;
  /** The types that the program's handles have named. A type of the options takes precedence. */
  readonly usedTypes?: readonly StoreType[];
  readonly guests?: Guests;
  /** May throw to leave a store of the kernel as it is. */
  readonly checkKernelStore?: (store: KernelStore) => void;
  /** Runs right before the node closes its stores. */
  readonly beforeStop?: (node: Node) => void;
  /** Runs when the files are closed, and the directory is still locked. */
  readonly beforeUnlock?: () => void;
}

export async function startRuntime(
  options: RuntimeOptions,
  {
    opensRootsLater,
    startsNetworkLater = false,
    onNetworkFailure,
    usedTypes = [],
    guests = new Guests(),
    beforeStop,
    beforeUnlock,
    checkKernelStore,
  }: StartOptions,
): Promise<Runtime> {
  checkRuntimeOptions(options);
  const { dataDirectory } = options;
  const opened = new OpenedParts();
  try {
    const paths = dataPaths(dataDirectory);
    const lock = lockDataDirectory(dataDirectory, IN_USE_HINT);
    opened.add(() => lock.release());
    opened.add(() => guests.close());
    opened.add(() => beforeUnlock?.());
    await guests.listen(options.serve === false ? undefined : guestSocketPath(dataDirectory));
    const { types, warnings: typeWarnings } = await storeTypes(options, paths.types);
    const warnings = new StartWarnings(options, guests);
    const warn = (warning: Reason): void => warnings.add(warning);
    typeWarnings.forEach(warn);
    const inventory = openLmdbStorage({
      path: paths.inventory,
      tables: [...INVENTORY_TABLES],
      durability: "journal",
    });
    opened.add(() => inventory.close());
    await takeKernelStore(dataDirectory, { inventory, lock, check: checkKernelStore });
    await refuseUnlistedStores(dataDirectory, new Inventory(inventory));
    const seed = loadIdentitySeed(paths.identity);
    const signer = signerFromSeed(seed);
    const report = new NetworkReport(options);
    const network = { ...options, ...networkSwitches(options), onWarning: warn, report };
    const openNow = (): Promise<Transport> => openTransport(seed, new Inventory(inventory), network);
    const isLater = startsNetworkLater && mayStartLater(options);
    const late = isLater
      ? new LateTransport({
          self: signer.publicKey,
          open: openNow,
          onFailure: (error) => warnings.noteFailure(reasonOf(error), onNetworkFailure),
          onRecovery: () => warnings.noteRecovery(),
        })
      : undefined;
    const transport = late ?? (await openNow());
    if (onNetworkFailure === undefined) opened.add(() => late?.throwIfFailed());
    opened.add(() => transport.close());
    const surface = options.web && new (await import("./web-surface.ts")).WebSurface();
    const node = await startNode({
      ...options,
      types: [...types, ...usedTypes.filter((used) => !types.some(({ type }) => type === used.type))],
      seed,
      signer,
      inventory,
      transport,
      opensRootsLater,
      onFlush: surface?.onFlush,
    });
    opened.add(() => node.close());
    opened.add(() => beforeStop?.(node));
    let hasStarted = false;
    // The sockets close before this, so no write comes after the last sync.
    opened.add(async () => {
      // A program that waits for the folder goes on with the sync.
      node.hurryIf(() => guests.hasAny);
      const tell = onNetworkFailure ?? ((cause: string) => tellFailure(notSyncedText(cause), options.log));
      for (const cause of hasStarted ? await node.lastSync() : []) tell(say(cause, options.wording));
      // The command has `onNetworkFailure`, and has printed these with its replies.
      if (hasStarted && onNetworkFailure === undefined) tellDifferences(node, options);
    });
    late?.throwIfFailed();
    const { tracing, log, wording } = options;
    if (log !== undefined) opened.add(inBackground((signal) => logEvents(node, { log, wording }, signal)));
    if (tracing !== undefined)
      opened.add(inBackground((signal) => traceSyncs(node, { tracing, log }, signal)));
    let web: (HttpServer & DeviceAccess) | undefined;
    const services = nodeHandlers(node, {
      dataDirectory,
      version: VERSION,
      pid: process.pid,
      hostName: hostname(),
      warnings: warnings.reasons,
      network: () => report.steps,
      webLink: () => web?.link(),
      devices: () => web,
      clusters: options.clusters,
    });
    const handlersFor = (wording?: Wording): LatticeHandlers => {
      const handlers = {
        node: { ...services.node, wording },
        store: { ...services.store, wording },
        dynamic: { ...services.dynamic, wording },
      };
      return tracing === undefined ? handlers : tracedHandlers(handlers, tracing);
    };
    if (surface !== undefined) {
      const { port, pageDirectory, linkCommand, remote } = options.web!;
      const isOptional = remote === undefined && options.web!.isOptional;
      // The page and other programs use HTTP, so it keeps the neutral words.
      const handlers = handlersFor();
      const parts = {
        port,
        pageDirectory,
        linkCommand,
        remote,
        paths,
        node,
        handlers,
        types,
        tracing,
        log,
        wording,
      };
      web = await orWarn(surface.serve(parts), { isOptional, warn });
      opened.add(() => web?.close());
    }
    // Others can use the node from here on, so its files stay even if the start fails later.
    lock.keep();
    const handlers = handlersFor(wording);
    if (options.serve !== false) {
      const server = await serveGrpc({ socketPath: paths.socket, handlers, loadsLater: isLater });
      opened.add(() => server.close());
    }
    guests.serve(
      node,
      { ...mapCalls(node), ...guestCalls({ node, dataDirectory }) },
      listeningHosts(options),
    );
    opened.add(() => guests.dismiss());
    log?.("info", "node started", { node: toHex(node.self), data: dataDirectory, version: VERSION });
    opened.add(() => log?.("info", "node stops"));
    const client = inProcessClient(handlers);
    const close = opened.checkedClose;
    hasStarted = true;
    return {
      client,
      node,
      dataDirectory,
      warnings: warnings.texts,
      web,
      close,
      [Symbol.asyncDispose]: close,
    };
  } catch (error) {
    // The first error is the one that explains the failure.
    await opened.close().catch(() => undefined);
    throw error;
  }
}

const IN_USE_HINT = reason`stop it, or ${advice("use-running-node", "connect to its socket")}`;

/** Returns the built-in types first. */
async function storeTypes(options: RuntimeOptions, file: string): Promise<GatheredTypes> {
  const known = [...shippedStoreTypes, ...(options.types ?? [])];
  if (options.typeModules === undefined) return { types: known, warnings: [] };
  const { types, warnings } = await gatherStoreTypes({ file, named: options.typeModules, known });
  return { types: [...known, ...types], warnings };
}

async function orWarn<T>(
  work: Promise<T>,
  { isOptional = false, warn }: { isOptional: boolean | undefined; warn: (warning: Reason) => void },
): Promise<T | undefined> {
  try {
    return await work;
  } catch (error) {
    if (!isOptional || LatticeError.from(error).code !== "in-use") throw error;
    warn(reason`the web page is not available: ${reasonOf(error)}`);
    return undefined;
  }
}

/** Returns a function that stops the work. */
function inBackground(work: (signal: AbortSignal) => Promise<void>): () => void {
  const ending = new AbortController();
  void work(ending.signal);
  return () => ending.abort();
}

function startNode(
  options: RuntimeOptions & {
    types: readonly StoreType[];
    seed: Uint8Array;
    signer: Signer;
    inventory: Storage;
    transport: Transport;
    opensRootsLater: boolean;
    onFlush: ((durationMs: number) => void) | undefined;
  },
): Promise<Node> {
  const { onFlush, log } = options;
  const onRepair = (text: string): void => log?.("warn", text);
  return Node.start({
    placeOf: placesIn(options.dataDirectory, systemRandom, { onFlush, onRepair }),
    inventory: options.inventory,
    secrets: secretFilesIn(options.dataDirectory),
    signer: options.signer,
    seed: options.seed,
    transport: options.transport,
    types: options.types,
    clock: systemClock,
    random: systemRandom,
    log,
    relayQuotaBytes: options.relayQuotaBytes,
    opensChildrenLater: options.opensChildrenLater,
    opensRootsLater: options.opensRootsLater,
    syncsBriefly: true,
    openFiles: (host) =>
      new NodeFiles(
        host,
        (id) => new DirectoryStorage(join(options.dataDirectory, "stores", formatStoreId(id), "files")),
      ),
  });
}
