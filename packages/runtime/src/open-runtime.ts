/**
 * A complete node in one call, for applications and the daemon: data directory, lock, identity, inventory,
 * transport, stores, services and socket. Service.
 */
import { join } from "node:path";
import {
  checkedSocketPath,
  inProcessClient,
  nodeHandlers,
  serveGrpc,
  tracedHandlers,
  type ClusterView,
  type LatticeClient,
  type Tracing,
} from "@lattice/api";
import { Files } from "@lattice/files";
import { DirectoryStorage } from "@lattice/files/directory";
import type { HttpServer } from "@lattice/http";
import { loadIdentitySeed } from "@lattice/kernel";
import {
  formatStoreId,
  LatticeError,
  signerFromSeed,
  systemClock,
  systemRandom,
  toHex,
  type Log,
} from "@lattice/model";
import type { Transport } from "@lattice/net";
import { INVENTORY_TABLES, Inventory, Node, placesIn } from "@lattice/node";
import { openLmdbStorage, type Storage } from "@lattice/storage";
import type { StoreType } from "@lattice/store";
import { checkRuntimeOptions } from "./check-runtime-options.ts";
import { dataPaths, lockDataDirectory } from "./data-directory.ts";
import { NetworkReport } from "./network-report.ts";
import { logEvents } from "./node-log.ts";
import { type NetworkOptions, openTransport } from "./open-transport.ts";
import { portWarnings } from "./port-warnings.ts";
import { gatherStoreTypes, type GatheredTypes } from "./remembered-modules.ts";
import { shippedStoreTypes } from "./store-types.ts";
import { traceSyncs } from "./trace-syncs.ts";
import { VERSION } from "./version.ts";

export interface RuntimeOptions extends NetworkOptions {
  /** Created if it does not exist. */
  readonly dataDirectory: string;
  /** Store types in addition to the built-in ones. */
  readonly types?: readonly StoreType[];
  /**
   * Modules with more store types, as for `loadStoreTypes`. The data directory remembers them. Even an empty
   * list loads remembered modules, which runs their code.
   */
  readonly typeModules?: readonly string[];
  /** Whether other processes can use the node through its socket. Default: true. */
  readonly serve?: boolean;
  /**
   * Whether to resolve once the root stores are open. Calls of `client` wait for what they need, but users of `node` must
   * wait for `node.whenOpen(store)` or `node.whenStarted()`. Default: false.
   */
  readonly opensChildrenLater?: boolean;
  /** Serves the web page and the API over HTTP, on loopback only. Default: off. */
  readonly web?: WebOptions;
  /** Receives log messages. Default: none are written. */
  readonly log?: Log;
  /** Traces calls and syncs. Default: no traces. */
  readonly tracing?: Tracing;
  /** Clusters that the node reports on. The caller closes it. Default: none. */
  readonly clusters?: ClusterView;
}

export interface WebOptions {
  /** 0 means any free port. */
  readonly port: number;
  /** If the port is taken, start without HTTP and add a warning. Default: do not start. */
  readonly isOptional?: boolean;
  /** The folder of the built web page. Default: no page, only the API. */
  readonly pageDirectory?: string;
}

export interface Runtime extends AsyncDisposable {
  /** A client in the same process, with the same interface as a remote one. */
  readonly client: LatticeClient;
  readonly node: Node;
  readonly dataDirectory: string;
  /** Problems that did not prevent the start, one line each. */
  readonly warnings: readonly string[];
  /** Undefined if HTTP is off. */
  readonly web: Pick<HttpServer, "port" | "url" | "link"> | undefined;
  /** Stops the node. All acknowledged writes are on disk. Can be called twice. */
  close(): Promise<void>;
}

/**
 * Opens a node. Throws `in-use` if another process owns the data directory, or a one-line error if the
 * directory, the identity or the inventory is unusable.
 */
export async function openRuntime(options: RuntimeOptions): Promise<Runtime> {
  checkRuntimeOptions(options);
  const { dataDirectory } = options;
  const opened = new OpenedParts();
  try {
    const paths = dataPaths(dataDirectory);
    if (options.serve !== false) checkedSocketPath(paths.socket);
    const lock = lockDataDirectory(dataDirectory, IN_USE_HINT);
    opened.add(() => lock.release());
    const { types, warnings: typeWarnings } = await storeTypes(options, paths.types);
    const warnings = [...typeWarnings];
    const seed = loadIdentitySeed(paths.identity);
    const inventory = openLmdbStorage({
      path: paths.inventory,
      tables: [...INVENTORY_TABLES],
      durability: "journal",
    });
    opened.add(() => inventory.close());
    const report = new NetworkReport(options);
    const transport = await openTransport(seed, new Inventory(inventory), {
      ...options,
      onWarning: (text) => warnings.push(text),
      report,
    });
    opened.add(() => transport.close());
    warnings.push(...portWarnings(options.listen ?? [], transport.traversal?.listening ?? []));
    const surface = options.web && new (await import("./web-surface.ts")).WebSurface();
    const node = await startNode({
      ...options,
      types,
      seed,
      inventory,
      transport,
      onFlush: surface?.onFlush,
    });
    opened.add(() => node.close());
    const { tracing, log } = options;
    if (log !== undefined) opened.add(inBackground((signal) => logEvents(node, log, signal)));
    if (tracing !== undefined) opened.add(inBackground((signal) => traceSyncs(node, tracing, signal)));
    let web: HttpServer | undefined;
    const untraced = nodeHandlers(node, {
      dataDirectory,
      version: VERSION,
      pid: process.pid,
      warnings,
      network: () => report.steps,
      webLink: () => web?.link(),
      clusters: options.clusters,
    });
    const handlers = tracing === undefined ? untraced : tracedHandlers(untraced, tracing);
    if (surface !== undefined) {
      const { port, pageDirectory, isOptional } = options.web!;
      const parts = { port, pageDirectory, tokenPath: paths.token, node, handlers, types, tracing, log };
      web = await orWarn(surface.serve(parts), { isOptional, warnings });
      opened.add(() => web?.close());
    }
    // Others can use the node from here on, so its files stay even if the start fails later.
    lock.keep();
    if (options.serve !== false) {
      const server = await serveGrpc({ socketPath: paths.socket, handlers });
      opened.add(() => server.close());
    }
    log?.("info", "node started", { node: toHex(node.self), data: dataDirectory, version: VERSION });
    opened.add(() => log?.("info", "node stops"));
    const client = inProcessClient(handlers);
    const close = () => opened.close();
    return { client, node, dataDirectory, warnings, web, close, [Symbol.asyncDispose]: close };
  } catch (error) {
    await opened.close().catch(() => undefined);
    throw error;
  }
}

/** Closes what was opened, once and in reverse order. */
class OpenedParts {
  readonly #closers: (() => unknown)[] = [];
  #closed: Promise<void> | undefined;

  add(closer: () => unknown): void {
    this.#closers.push(closer);
  }

  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  async #close(): Promise<void> {
    for (const closer of this.#closers.toReversed()) await closer();
  }
}

const IN_USE_HINT = 'stop it, or reach it with "lattice" without --daemon and --embedded';

/** Returns the built-in types first. */
async function storeTypes(options: RuntimeOptions, file: string): Promise<GatheredTypes> {
  const known = [...shippedStoreTypes, ...(options.types ?? [])];
  if (options.typeModules === undefined) return { types: known, warnings: [] };
  const { types, warnings } = await gatherStoreTypes({ file, named: options.typeModules, known });
  return { types: [...known, ...types], warnings };
}

async function orWarn<T>(
  work: Promise<T>,
  { isOptional = false, warnings }: { isOptional: boolean | undefined; warnings: string[] },
): Promise<T | undefined> {
  try {
    return await work;
  } catch (error) {
    const { code, message } = LatticeError.from(error);
    if (!isOptional || code !== "in-use") throw error;
    warnings.push(`the web page is not available: ${message}`);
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
    inventory: Storage;
    transport: Transport;
    onFlush: ((durationMs: number) => void) | undefined;
  },
): Promise<Node> {
  const { onFlush, log } = options;
  const onRepair = (text: string): void => log?.("warn", text);
  return Node.start({
    placeOf: placesIn(options.dataDirectory, systemRandom, { onFlush, onRepair }),
    inventory: options.inventory,
    signer: signerFromSeed(options.seed),
    transport: options.transport,
    types: options.types,
    clock: systemClock,
    random: systemRandom,
    version: VERSION,
    relayQuotaBytes: options.relayQuotaBytes,
    opensChildrenLater: options.opensChildrenLater,
    openFiles: (host) =>
      new Files(
        host,
        (id) => new DirectoryStorage(join(options.dataDirectory, "stores", formatStoreId(id), "files")),
      ),
  });
}
