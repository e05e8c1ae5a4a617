/** Builds the page: `dist/index.html`, and files with a hash in their name in `dist/assets`. */
import { relative } from "node:path";
import { fileURLToPath } from "node:url";
import { defaultClientConditions, defineConfig, type Plugin } from "vite";

const preact = (entry: string): string => fileURLToPath(import.meta.resolve(`preact/${entry}`));

/** The command contains the page, so its licence notices must cover these files. */
const listInputs: Plugin = {
  name: "list-inputs",
  generateBundle(_options, files) {
    const inputs = Object.values(files).flatMap((file) => (file.type === "chunk" ? file.moduleIds : []));
    const source = JSON.stringify(inputs.map((input) => relative(import.meta.dirname, input)));
    this.emitFile({ type: "asset", fileName: "inputs.json", source });
  },
};

export default defineConfig({
  plugins: [listInputs],
  // Only index.html knows the page's path, so the same files also work as the inspector of an app.
  experimental: { renderBuiltUrl: (_file, { hostType }) => ({ relative: hostType !== "html" }) },
  resolve: {
    conditions: ["@lattice/source", ...defaultClientConditions],
    // The page is written for React's API. Preact runs it with a tenth of the script, which halves the first load.
    alias: [
      { find: /^react(-dom)?$/, replacement: preact("compat") },
      { find: "react-dom/client", replacement: preact("compat/client") },
      { find: /^react\/(jsx-.*)$/, replacement: preact("compat/jsx-runtime") },
      { find: /^use-sync-external-store\/shim$/, replacement: preact("compat") },
    ],
  },
  build: {
    target: "es2022",
    // The page's security policy forbids most inline content.
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    reportCompressedSize: false,
    chunkSizeWarningLimit: 900,
    rolldownOptions: {
      // One file compresses better than many, and needs one connection.
      output: { codeSplitting: { groups: [{ name: "start", tags: ["$initial"] }] } },
      onLog: (level, log, tell) => {
        // Ignores the "use client" directives of React libraries, which only matter to frameworks that render
        // on servers.
        if (log.code !== "MODULE_LEVEL_DIRECTIVE") tell(level, log);
      },
    },
  },
  // `LATTICE_WEB=http://localhost:8123 pnpm exec vite` serves the page during development, with a running
  // node.
  server: {
    proxy: {
      "/api": {
        target: process.env["LATTICE_WEB"] ?? "http://localhost:8123",
        changeOrigin: true,
        headers: { origin: process.env["LATTICE_WEB"] ?? "http://localhost:8123" },
      },
    },
  },
});
