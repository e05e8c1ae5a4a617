/**
 * Keeps the code that a page loads at once in few files, which compress better than many.
 *
 * A bundler makes one file for each set of entries that share a module, so each part that loads on demand would cut the member's
 * code into more pieces. Here each such part depends on the whole member, which is always there before it.
 */
import { join } from "node:path";
import type { Plugin } from "esbuild";

const inPackages = (file: string): string => join(import.meta.dirname, "../../packages", file);

const MEMBER = inPackages("sdk/browser/src/tabs/lead-here.ts");

/** The files of each part, by its name. Only the member may load them: a tab that only calls it must stay small. */
const PARTS: Readonly<Record<string, readonly string[]>> = {
  // The account's steps change roles too, so two parts would need a third file for what they share.
  account: [
    "node/src/features/membership/account/rare/steps.ts",
    "node/src/features/membership/members/late/changes.ts",
  ],
  push: ["node/src/features/secrecy/keepers/push/push-client.ts"],
  past: ["handle/src/host/past-calls.ts"],
  notices: ["api/src/notices/notice-handlers.ts"],
  circles: [
    "keyring/src/circles/root-circles.ts",
    "types/rows/src/circles/rows-in-circles.ts",
    "node/src/features/secrecy/circles/circle-calls.ts",
  ],
  files: ["sdk/browser/src/files/index.ts"],
  webrtc: ["net/src/page/webrtc.ts"],
  webtransport: ["net/src/page/webtransport.ts"],
};

export const lazyCode: Plugin = {
  name: "lazy-code",
  setup(bundler) {
    bundler.onResolve({ filter: /^\.\.?\// }, ({ kind, resolveDir, path }) => {
      const isIt = (file: string): boolean => inPackages(file) === join(resolveDir, path);
      const part = kind === "dynamic-import" && Object.keys(PARTS).find((name) => PARTS[name]!.some(isIt));
      return part ? { path: part, namespace: "lazy-code" } : undefined;
    });
    bundler.onLoad({ filter: /./, namespace: "lazy-code" }, ({ path }) => ({
      contents: [...PARTS[path]!.map(inPackages), MEMBER]
        .map((file) => `export * from ${JSON.stringify(file)};`)
        .join("\n"),
      resolveDir: import.meta.dirname,
    }));
  },
};
