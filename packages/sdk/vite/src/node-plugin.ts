/** Ties a node to a server of Vite. Invites go only to the terminal, because others may be able to reach that server. */
import { resolve } from "node:path";
import { LatticeError } from "@lattice/model";
import type { RuntimeOptions } from "@lattice/runtime";
import type { Plugin, PreviewServer, ViteDevServer } from "vite";
import { configToHide } from "./data-folder.ts";
import { DevNode } from "./dev-node.ts";

export interface NodePluginOptions {
  readonly folder: string;
  readonly team: string;
  readonly types: string | undefined;
  readonly node: Omit<RuntimeOptions, "dataDirectory">;
}

type Server = Pick<
  ViteDevServer | PreviewServer,
  "config" | "httpServer" | "resolvedUrls" | "printUrls" | "close"
> & {
  bindCLIShortcuts(options: {
    customShortcuts: { key: string; description: string; action(): Promise<void> }[];
  }): void;
};

export function nodePlugin(options: NodePluginOptions): Plugin {
  return {
    name: "lattice:node",
    apply: (_config, { command, mode }) => command === "serve" && mode !== "test",
    config: (config) => configToHide(resolve(config.root ?? ".", options.folder), config),
    configureServer: (server) => attach(server, options),
    configurePreviewServer: (server) => attach(server, options),
  };
}

function attach(server: Server, { folder, team, types, node: given }: NodePluginOptions): void {
  const { httpServer, config } = server;
  const { logger } = config;
  const report = (error: unknown): void => logger.error(`  Lattice: ${LatticeError.from(error).message}`);
  let node: DevNode | undefined;
  const printLink = async (label: string, role: "admin" | "writer"): Promise<void> => {
    const { local = [], network = [] } = server.resolvedUrls ?? {};
    // The first link is for the developer's own browser.
    const page = role === "admin" ? (local[0] ?? network[0]) : (network[0] ?? local[0]);
    await node?.invite(role).then((invite) => logger.info(`  ➜  ${label} ${page}#${invite}`), report);
  };
  // During a restart, the new server exists before the old one closes, but it listens only afterwards.
  httpServer?.once("listening", () => {
    const runtime = {
      ...networkFor(httpServer.address()),
      ...given,
      ...(types !== undefined && {
        typeModules: [...(given.typeModules ?? []), resolve(config.root, types)],
      }),
      dataDirectory: resolve(config.root, folder),
    };
    node = new DevNode({
      runtime,
      team,
      onWarning: (text) => logger.warn(`  Lattice: ${text}`),
      onError: report,
    });
    const action = (): Promise<void> => printLink("Join as a writer:", "writer");
    server.bindCLIShortcuts({
      customShortcuts: [{ key: "i", description: "invite another browser", action }],
    });
  });
  const { printUrls, close } = server;
  server.printUrls = () => {
    printUrls();
    // Without a terminal, the output may end up in a log that others read.
    if (process.stdout.isTTY) void printLink("Join as an admin:", "admin");
    else logger.info("  ➜  Lattice: start Vite in a terminal to get an invite");
  };
  server.close = async () => {
    await node?.close();
    await close();
  };
  httpServer?.once("close", () => void node?.close());
}

/** The node is as reachable as the server. */
function networkFor(
  address: string | { readonly address: string } | null,
): Omit<RuntimeOptions, "dataDirectory"> {
  const isLocal = typeof address !== "object" || /^(127\.|::1$)/.test(address?.address ?? "::1");
  if (!isLocal) return { browsers: true, portMapping: false };
  return {
    listen: [{ host: "127.0.0.1" }],
    browsers: { carriers: ["websocket"] },
    discovery: false,
    portMapping: false,
  };
}
