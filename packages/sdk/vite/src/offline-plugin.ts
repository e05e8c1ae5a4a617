/** Adds a service worker that keeps all files of a build, also those that the page loads later, and shows notices. */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { normalizePath, type Plugin, type ResolvedConfig } from "vite";
import { bundleHandlers, handlersPath } from "./app-handlers.ts";
import { fileUrl } from "./file-url.ts";
import { serviceWorker, type Build } from "./service-worker.ts";

/** `team.push` registers it too, by this name. */
const WORKER = "service-worker.js";
/** The build of this package writes it, from `service-worker/index.ts` of `@lattice/app`. */
const NOTICES = join(import.meta.dirname, "../dist/notice-worker.js");
/** A file of its own, because a content security policy may forbid inline scripts. `team.push` looks for its name. */
const REGISTRATION = "register-service-worker.js";
/** The page works without the worker, so a failure must not reach its user as an uncaught error. */
const REGISTER = `navigator.serviceWorker?.register(new URL("${WORKER}", document.currentScript.src)).catch(console.warn);\n`;
/** Hosts do not serve hidden files, nor their own settings, such as `_headers`. */
const NOT_KEPT = new RegExp(String.raw`(^|/)\.|^_[^/]*$|^CNAME$|\.map$|^${WORKER}$`);

/** `handlersFile` has the app's own handlers. */
export function offlinePlugin(handlersFile?: string): Plugin {
  let config: ResolvedConfig;
  let handlers: string | undefined;
  return {
    name: "lattice:offline",
    apply: "build",
    applyToEnvironment: (environment) => environment.config.consumer === "client",
    configResolved(resolved) {
      config = resolved;
      handlers = handlersFile === undefined ? undefined : handlersPath(config.root, handlersFile);
    },
    transformIndexHtml(_html, { path }) {
      const src = fileUrl(REGISTRATION, config.base, path);
      return [{ tag: "script", attrs: { src, defer: true }, injectTo: "head" }];
    },
    generateBundle() {
      this.emitFile({ type: "asset", fileName: REGISTRATION, source: REGISTER });
    },
    writeBundle: {
      order: "post",
      sequential: true,
      async handler({ dir }) {
        const ofApp = handlers === undefined ? undefined : await bundleHandlers(handlers, config);
        writeFileSync(join(dir!, WORKER), workerOf(dir!, ofApp));
      },
    },
  };
}

/** The app's handlers come last, so that they cannot stop an event before ours have it. */
function workerOf(folder: string, ofApp: string | undefined): string {
  const notices = `((hasAppHandlers) => {\n${readFileSync(NOTICES, "utf8")}})(${ofApp !== undefined});`;
  const code = `${notices}\n${ofApp ?? ""}`;
  return `(${serviceWorker.toString()})(self, ${JSON.stringify(buildIn(folder, code))});\n${code}`;
}

/** The version also covers `code`, the rest of the worker. */
function buildIn(folder: string, code: string): Build {
  const files = readdirSync(folder, { recursive: true, encoding: "utf8" })
    .map(normalizePath)
    .filter((file) => !NOT_KEPT.test(file) && statSync(join(folder, file)).isFile())
    .toSorted();
  const hash = createHash("sha256").update(code);
  for (const file of files) hash.update(`${file}\0`).update(readFileSync(join(folder, file)));
  const paths = files.map((file) => encodeURI(file).replace(/[#?]/g, encodeURIComponent));
  return { version: hash.digest("hex").slice(0, 16), paths };
}
