/** Serves a node's page during development. It gets its data from the app's tab, so the server hands out only code. */
import { readdirSync, readFileSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { extname, join, normalize } from "node:path";
import { defaultClientConditions, type Plugin } from "vite";

const PATH = "/__lattice";
const FOLDER = join(import.meta.dirname, "../dist/inspector");
/** Selects the bundles of `@lattice/app` and `@lattice/browser` whose member answers that page. */
const CONDITION = "@lattice/inspector";
const TYPES: Readonly<Record<string, string>> = {
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript",
  ".css": "text/css",
  ".svg": "image/svg+xml",
};

export function inspectorPlugin(): Plugin {
  return {
    name: "lattice:inspector",
    apply: (_config, { command, mode }) => command === "serve" && mode !== "test",
    configEnvironment(name, config) {
      if (name !== "client") return;
      const conditions = [CONDITION, ...(config.resolve?.conditions ?? defaultClientConditions)];
      config.resolve = { ...config.resolve, conditions };
    },
    configureServer(server) {
      server.middlewares.use(PATH, serveFile);
      const printUrls = server.printUrls.bind(server);
      server.printUrls = () => {
        printUrls();
        const { local, network } = server.resolvedUrls!;
        const page = local[0] ?? network[0];
        if (page !== undefined) server.config.logger.info(`  ➜  Inspect: ${new URL(PATH, page).href}`);
      };
    },
  };
}

/** Any other path is a route of the page. */
function serveFile({ url = "/" }: IncomingMessage, response: ServerResponse): void {
  const wanted = normalize(url.slice(1));
  const isFile =
    extname(wanted) in TYPES && readdirSync(FOLDER, { recursive: true, encoding: "utf8" }).includes(wanted);
  const file = isFile ? wanted : "index.html";
  response.setHeader("content-type", TYPES[extname(file)]!).setHeader("x-frame-options", "sameorigin");
  response.end(readFileSync(join(FOLDER, file)));
}
