/** Bundles the worker of `@lattice/app`, and lets the browser fetch it beside the page's own script. */
import type { Plugin } from "vite";
import { fileUrl } from "./file-url.ts";

const ENTRY = /[/\\]page-worker\.[jt]s$/;
/** The entry imports it at once. In the published package, its name has a hash. */
const MEMBER = /[/\\]serve-once(-\w+)?\.[jt]s$/;

export function workerPlugin(): Plugin {
  const files = new Set<string>();
  let base = "/";
  return {
    name: "lattice:bundling",
    // Only a worker that is a module can load rare code later.
    config: () => ({ worker: { format: "es", plugins: () => [firstFilesPlugin(files), commentsPlugin()] } }),
    configResolved: (config) => void ({ base } = config),
    transformIndexHtml: (_html, { path, bundle = {} }) =>
      [...files]
        .filter((file) => file in bundle)
        // With `modulepreload`, each tab would also compile them.
        .map((file) => ({
          tag: "link",
          attrs: { rel: "prefetch", href: fileUrl(file, base, path) },
          injectTo: "head",
        })),
  };
}

/** Runs in the build of each worker. Keeps the member in one file, and adds that and the entry to `files`. */
function firstFilesPlugin(files: Set<string>): Plugin {
  return {
    name: "lattice:first-files",
    outputOptions(options) {
      // Vite 7 lacks this option, and an app's own choice comes first.
      if (!("rolldownVersion" in this.meta) || "manualChunks" in options || "advancedChunks" in options)
        return options;
      return { codeSplitting: { groups: [{ name: "member", test: MEMBER }] }, ...options };
    },
    generateBundle(_options, bundle) {
      for (const chunk of Object.values(bundle))
        if (chunk.type === "chunk" && chunk.moduleIds.some((id) => ENTRY.test(id) || MEMBER.test(id)))
          for (const file of [chunk.fileName, ...chunk.imports]) files.add(file);
    },
  };
}

/** Vite removes the comments for tools, such as `@__PURE__`, from a minified page, but not from its workers. */
function commentsPlugin(): Plugin {
  return {
    name: "lattice:worker-comments",
    outputOptions(options) {
      // Vite 7 lacks these options, and an app's own choice comes first.
      if (!("rolldownVersion" in this.meta) || options.minify !== true) return options;
      return { comments: { annotation: false, jsdoc: false }, ...options };
    },
  };
}
