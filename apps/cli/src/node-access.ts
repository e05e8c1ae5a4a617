/**
 * Connects the command line to a node, over its socket or in this process. Both packages are large, so each
 * is loaded on demand.
 */
import { join } from "node:path";
import type { LatticeClient } from "@lattice/rpc";
import { LatticeError, type Log } from "@lattice/model";
import { VERSION } from "@lattice/model/internal/version";
import type { daemon } from "@lattice/proto";
import type { ServiceInfo } from "@protobuf-ts/runtime-rpc";
import type { ClusterSettings } from "./cluster/endpoint-words.ts";
import { linkCommand } from "./link-command.ts";
import { socketPath } from "./data-directory.ts";
import { COMMAND_WORDING } from "./print/wording.ts";

export interface ListenAddress {
  readonly host: string;
  /** Default: the node chooses. */
  readonly port?: number;
}

export interface Reflection {
  /** Takes the full name of a service. */
  service(name: string): ServiceInfo;
}

export interface RunningNode {
  readonly client: LatticeClient;
  readonly publicKey: Uint8Array;
  readonly dataDirectory: string;
  /** Problems found at startup, one line each. A network that starts later adds its own then. */
  readonly warnings: readonly string[];
  /** Undefined if the node serves no web page. */
  readonly web?: { readonly url: string; link(): string } | undefined;
  close(): Promise<void>;
}

/** See `NetworkOptions` of the runtime. */
export interface NetworkSettings {
  readonly listen?: readonly ListenAddress[];
  readonly announce?: readonly string[];
  readonly browsers?: boolean | { readonly port: number };
  readonly discovery?: boolean;
  readonly portMapping?: boolean;
  readonly relayQuotaBytes?: number;
}

export interface WebSettings {
  readonly port: number;
  /** Whether the port is only the default. If so, the node also starts if the port is in use. */
  readonly isOptional: boolean;
  readonly remote?: RemoteSettings;
  /** Has the built page. Default: the one beside the built command. */
  readonly pageDirectory?: string;
}

/** See `WebOptions` of the runtime. */
export interface RemoteSettings {
  readonly host?: string;
  readonly port: number;
  readonly certificate?: { readonly certFile: string; readonly keyFile: string };
}

export interface OpenOptions extends NetworkSettings {
  readonly dataDirectory: string;
  /** Modules with store types, in addition to those that the data directory remembers. */
  readonly typeModules: readonly string[];
  readonly log?: Log;
  /** A single command answers first, and syncs briefly at its end. */
  readonly startsNetworkLater?: boolean;
  /** Gets the reason if that start fails. `close` then does not throw it. */
  readonly onNetworkFailure?: (text: string) => void;
  /** Whether a signal has stopped the program, so that `close` must not wait for a long transfer. */
  readonly isStopped?: () => boolean;
  readonly web?: WebSettings;
  /** Clusters whose state the node shows. */
  readonly clusters?: ClusterSettings;
}

export interface NodeAccess {
  /** Throws `unavailable` if no node is running, and `failed-precondition` if it has another version. */
  connect(dataDirectory: string): Promise<LatticeClient>;
  open(options: OpenOptions): Promise<RunningNode>;
  /** `descriptors` is an encoded `FileDescriptorSet`. */
  reflect(descriptors: Uint8Array): Promise<Reflection>;
}

/** The build puts the web page beside the command. */
const pageDirectory = join(import.meta.dirname, "web");

export const systemNodeAccess: NodeAccess = {
  connect: async (dataDirectory) => {
    const client = await connectUnchecked(dataDirectory);
    try {
      assertSameVersion(await client.node.getStatus({ versionOnly: true }));
      return client;
    } catch (error) {
      await client.close();
      throw error;
    }
  },
  open: async ({ web, clusters: settings, startsNetworkLater, onNetworkFailure, isStopped, ...options }) => {
    const clusters = settings && (await (await import("@lattice/cluster/client")).openClusterView(settings));
    const { openRuntime, openTracing } = await import("@lattice/runtime");
    const tracing = await openTracing();
    const open =
      startsNetworkLater === true
        ? (await import("@lattice/runtime/internal/short-runtime")).openShortRuntime
        : openRuntime;
    const all = {
      opensChildrenLater: true,
      wording: COMMAND_WORDING,
      ...options,
      ...(tracing === undefined ? {} : { tracing }),
      ...(web === undefined
        ? {}
        : { web: { pageDirectory, ...web, linkCommand: linkCommand(options.dataDirectory) } }),
      ...(clusters === undefined ? {} : { clusters }),
    };
    const node = await open(all, onNetworkFailure);
    if (isStopped !== undefined) node.node.hurryIf(isStopped);
    const close = async (): Promise<void> => {
      await node.close();
      await clusters?.close();
      await tracing?.close();
    };
    return {
      client: node.client,
      publicKey: node.node.self,
      dataDirectory: node.dataDirectory,
      warnings: node.warnings,
      web: node.web,
      close,
    };
  },
  reflect: async (descriptors) => (await import("@lattice/rpc/connecting")).messageTypesOf(descriptors),
};

export async function connectUnchecked(dataDirectory: string): Promise<LatticeClient> {
  return await (await import("@lattice/rpc/connecting")).connect(socketPath(dataDirectory));
}

/** A node of another version could ignore a field, such as the one that asks for encryption, and still report success. */
function assertSameVersion({ version, pid }: daemon.NodeStatus): void {
  if (version === VERSION) return;
  throw new LatticeError(
    "failed-precondition",
    `the running node is Lattice ${version}, and this command is ${VERSION}: stop process ${pid} with Ctrl-C, SIGTERM or its service, and start it with the same version as the command`,
    { details: { running: "true" } },
  );
}
