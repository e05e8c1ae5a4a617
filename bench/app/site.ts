/** Builds a page with Vite, and serves it. */
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { build, type Plugin } from "vite";

export interface Site extends AsyncDisposable {
  readonly url: string;
  /** A page of the same origin without any script. */
  readonly emptyUrl: string;
  /** Returns the gzipped bytes of the scripts that `load` asks for. The code of the node does not arrive meanwhile. */
  scriptBytes(load: () => Promise<unknown>): Promise<number>;
}

const HEAD = '<!doctype html><meta charset="utf-8"><link rel="icon" href="data:,"><body>';
/** A package that has the runtime of protobuf. */
const KVSTORE = join(import.meta.dirname, "../../packages/kvstore/package.json");
const BUNDLE_APP = join(import.meta.dirname, "../../scripts/package/bundle-app.ts");
const NODE = /page-worker/;

export async function openSite(name: string, folder: string): Promise<Site> {
  const outDir = join(folder, "site");
  const library = join(folder, "library");
  if (name.startsWith("lattice")) execFileSync(process.execPath, [BUNDLE_APP, library]);
  await build({
    configFile: false,
    root: import.meta.dirname,
    logLevel: "error",
    plugins: [asPublished(library)],
    worker: { format: "es", plugins: () => [asPublished(library)] },
    build: {
      outDir,
      rolldownOptions: {
        input: join(import.meta.dirname, `pages/${name}.ts`),
        output: { entryFileNames: "page.js" },
      },
    },
  });
  let counted: Set<string> | undefined;
  const server = createServer(({ url = "" }, response) => {
    const path = url.split("?", 1)[0]!;
    if (!/\.(js|wasm)$/.test(path)) {
      const script = path === "/" ? '<script type="module" src="/page.js"></script>' : "";
      return void response.setHeader("content-type", "text/html").end(HEAD + script);
    }
    if (counted !== undefined && NODE.test(path)) return;
    counted?.add(path);
    response
      .writeHead(200, {
        "content-type": path.endsWith(".js") ? "text/javascript" : "application/wasm",
        "cache-control": counted ? "no-store" : "max-age=3600",
      })
      .end(readFileSync(join(outDir, path)));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://localhost:${(server.address() as AddressInfo).port}/`;
  return {
    url,
    emptyUrl: `${url}empty`,
    async scriptBytes(load) {
      const paths = (counted = new Set<string>());
      await load();
      counted = undefined;
      return [...paths].reduce((sum, path) => sum + gzipSync(readFileSync(join(outDir, path))).length, 0);
    },
    [Symbol.asyncDispose]: async () => void (await once(closing(server), "close")),
  };
}

/** Takes `@lattice/app` from the bundle that is published, which is smaller than the packages of the workspace. */
export function asPublished(library: string): Plugin {
  return {
    name: "as-published",
    enforce: "pre",
    resolveId(id) {
      if (id === "@lattice/app") return join(library, "index.js");
      return id.startsWith("@protobuf-ts/") ? this.resolve(id, KVSTORE) : null;
    },
  };
}

function closing(server: ReturnType<typeof createServer>): typeof server {
  server.close().closeAllConnections();
  return server;
}
