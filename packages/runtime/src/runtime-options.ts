import type { ClusterView, Tracing } from "@lattice/api";
import {
  advice,
  checkOptions,
  kindOf,
  LatticeError,
  reason,
  type Log,
  type OptionRules,
  type Wording,
} from "@lattice/model";
import { BROWSER_CARRIERS, isForBrowsers, parseAnnounced } from "@lattice/net";
import { isStoreType, type StoreType } from "@lattice/store";
import type { NetworkOptions } from "./network/open-transport.ts";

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
  /** Serves the web page and the API over HTTP, on loopback unless `remote` is set. Default: off. */
  readonly web?: WebOptions;
  /** Receives log messages. Default: none are written. */
  readonly log?: Log;
  /** The words for advice in the log, in `warnings`, in `client` and on the socket. Default: neutral words. */
  readonly wording?: Wording;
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
  /** The command that prints a link to the page. Its form to sign in shows it on this machine. */
  readonly linkCommand?: string;
  /** Also serves paired devices, over HTTPS. Then `isOptional` is ignored. Default: off. */
  readonly remote?: {
    /** Default: all IPv4 addresses of this machine. */
    readonly host?: string;
    readonly port: number;
    /** PEM files, which are read again every hour. Default: the node makes and keeps a certificate. */
    readonly certificate?: { readonly certFile: string; readonly keyFile: string };
  };
}

export const NETWORK_RULES: OptionRules<Omit<NetworkOptions, "discovery" | "portMapping">> = {
  listen: "array?",
  announce: "array?",
  browsers: "boolean|object?",
  relayQuotaBytes: "number?",
};

/** For the calls that take the folder as an argument of its own. */
export const NODE_RULES: OptionRules<Omit<RuntimeOptions, "dataDirectory">> = {
  ...NETWORK_RULES,
  discovery: "boolean?",
  portMapping: "boolean?",
  types: "array?",
  typeModules: "array?",
  opensChildrenLater: "boolean?",
  serve: "boolean?",
  web: {
    port: "number",
    isOptional: "boolean?",
    pageDirectory: "string?",
    linkCommand: "string?",
    remote: { host: "string?", port: "number", certificate: { certFile: "string", keyFile: "string" } },
  },
  log: "function?",
  wording: "object?",
  tracing: "object?",
  clusters: "object?",
};

/** Throws `invalid-argument` before anything is created. The addresses to listen on are checked when they are used. */
export function checkRuntimeOptions(options: RuntimeOptions): void {
  checkOptions("openRuntime", options, { dataDirectory: "string", ...NODE_RULES });
  checkNetworkOptions("openRuntime", options);
  checkBrowsers(options);
  if (!((options.relayQuotaBytes ?? 0) >= 0))
    throw new LatticeError("invalid-argument", "openRuntime: relayQuotaBytes must be 0 or more");
  for (const type of options.types ?? [])
    if (!isStoreType(type))
      throw new LatticeError(
        "invalid-argument",
        `openRuntime: types must contain store types, not ${kindOf(type)}; to load modules, use typeModules`,
      );
}

/** Checks the objects inside the options, which `NETWORK_RULES` does not reach. */
export function checkNetworkOptions(
  call: string,
  { listen = [], browsers }: Pick<RuntimeOptions, "listen" | "browsers">,
): void {
  for (const address of listen) {
    if (typeof address?.host !== "string")
      throw new LatticeError(
        "invalid-argument",
        `${call}: listen must contain objects such as { host: "127.0.0.1" }, not ${kindOf(address)}`,
      );
    checkOptions(`${call}: listen`, address, { host: "string", port: "number?", isOptional: "boolean?" });
  }
  if (typeof browsers === "object")
    checkOptions(`${call}: browsers`, browsers, { port: "number?", carriers: "array?" });
}

function checkBrowsers({ announce = [], browsers = false }: RuntimeOptions): void {
  const announced = announce.flatMap((address) =>
    parseAnnounced(typeof address === "string" ? address : kindOf(address), 1),
  );
  if (browsers === false && announced.some(isForBrowsers))
    throw new LatticeError(
      "invalid-argument",
      reason`the node announces an address for pages, but does not listen for them; ${advice("admit-pages", "set the option browsers")}`,
    );
  if (typeof browsers === "boolean") return;
  const { port = 1, carriers = [] } = browsers;
  if (!Number.isInteger(port) || port < 1 || port > 65_534)
    throw new LatticeError("invalid-argument", "openRuntime: browsers.port must be from 1 to 65534");
  if (!carriers.every((carrier) => BROWSER_CARRIERS.includes(carrier)))
    throw new LatticeError(
      "invalid-argument",
      `openRuntime: browsers.carriers may contain ${BROWSER_CARRIERS.join(", ")}`,
    );
}
