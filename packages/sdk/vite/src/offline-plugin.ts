/** Adds a service worker that keeps all files of a build, also those that the page loads later. */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { normalizePath, type Plugin } from "vite";
import { fileUrl } from "./file-url.ts";
import { serviceWorker, type Build } from "./service-worker.ts";

const WORKER = "service-worker.js";
/** A file of its own, because a content security policy may forbid inline scripts. */
const REGISTRATION = "register-service-worker.js";
const REGISTER = `navigator.serviceWorker?.register(new URL("${WORKER}", document.currentScript.src));\n`;
/** Hosts do not serve hidden files, nor their own settings, such as `_headers`. */
const NOT_KEPT = new RegExp(String.raw`(^|/)\.|^_[^/]*$|^CNAME$|\.map$|^${WORKER}$`);

export function offlinePlugin(): Plugin {
  let base = "/";
  return {
    name: "lattice:offline",
    apply: "build",
    applyToEnvironment: ({ config }) => config.consumer === "client",
    configResolved: (config) => void ({ base } = config),
    transformIndexHtml(_html, { path }) {
      const src = fileUrl(REGISTRATION, base, path);
      return [{ tag: "script", attrs: { src, defer: true }, injectTo: "head" }];
    },
    generateBundle() {
      this.emitFile({ type: "asset", fileName: REGISTRATION, source: REGISTER });
    },
    writeBundle: {
      order: "post",
      sequential: true,
      handler: ({ dir }) =>
        writeFileSync(
          join(dir!, WORKER),
          `(${serviceWorker.toString()})(self, ${JSON.stringify(buildIn(dir!))});\n`,
        ),
    },
  };
}

function buildIn(folder: string): Build {
  const files = readdirSync(folder, { recursive: true, encoding: "utf8" })
    .map(normalizePath)
    .filter((file) => !NOT_KEPT.test(file) && statSync(join(folder, file)).isFile())
    .toSorted();
  const hash = createHash("sha256");
  for (const file of files) hash.update(`${file}\0`).update(readFileSync(join(folder, file)));
  const paths = files.map((file) => encodeURI(file).replace(/[#?]/g, encodeURIComponent));
  return { version: hash.digest("hex").slice(0, 16), paths };
}
