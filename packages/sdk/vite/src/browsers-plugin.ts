/** Builds for the oldest supported browsers, and shows a line in older ones, which cannot even parse the app. */
import type { Plugin } from "vite";
import { fileUrl } from "./file-url.ts";

const TARGET = ["chrome111", "firefox119", "safari16.4", "ios16.4"];

/** A file of its own, because a content security policy may forbid inline scripts. Its syntax suits any browser. */
const FILE = "check-browser.js";
const CHECK = `if (!"".isWellFormed) document.body.insertAdjacentHTML("afterbegin", '<p id="browser-too-old" role="alert">This browser is too old for this app. Update it to at least Chrome 111, Firefox 119 or Safari 16.4 (iOS 16.4).</p>');\n`;

export function browsersPlugin(): Plugin {
  let base = "/";
  return {
    name: "lattice:browsers",
    apply: "build",
    applyToEnvironment: ({ config }) => config.consumer === "client",
    config: ({ build }) => (build?.target === undefined && !build?.ssr ? { build: { target: TARGET } } : {}),
    configResolved: (config) => void ({ base } = config),
    transformIndexHtml: (_html, { path }) => [
      { tag: "script", attrs: { src: fileUrl(FILE, base, path), defer: true }, injectTo: "head" },
    ],
    generateBundle() {
      this.emitFile({ type: "asset", fileName: FILE, source: CHECK });
    },
  };
}
