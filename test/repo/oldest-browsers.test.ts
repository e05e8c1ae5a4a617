/** What pages load uses nothing that the oldest supported browsers lack, by MDN's data. Needs a build. */
import { globSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import type { CompatData, Identifier } from "@mdn/browser-compat-data";
import { transformSync } from "esbuild";
import { expect, it } from "vitest";
import { OLDEST_BROWSERS } from "../../packages/sdk/browser/src/limits.ts";

const ROOT = join(import.meta.dirname, "../..");
const { javascript, api } = createRequire(import.meta.url)("@mdn/browser-compat-data") as CompatData;
const OLDEST = [...OLDEST_BROWSERS.toLowerCase().matchAll(/(\w+) ([\d.]+)/g)].map(
  ([, name, version]) => [name as "chrome" | "firefox" | "safari", version!] as const,
);

/** What polyfills.ts adds. */
const ADDED = [
  ...[
    "Iterator.from",
    ".take(",
    ".drop(",
    ".toArray(",
    "Map.groupBy",
    "Object.groupBy",
    ".groupBy(",
    ".difference(",
  ],
  ...["Promise.withResolvers", ".withResolvers(", "AbortSignal.any", "URL.canParse"],
];

/** `harmless` is what the code checks for before it uses it, and what it has its own of under the same name. */
const BUNDLES = [
  {
    files: "packages/sdk/browser/dist/page/*.js",
    harmless: [
      ...["Uint8Array.fromHex", "Error.captureStackTrace", ".toHex(", ".fromHex("],
      ...["new WebSocketStream", "new Directory", ".adopt(", ".captureStackTrace("],
    ],
  },
  // A node's own page has no polyfills, so it needs the browsers that have those features.
  // Its client has a method under that symbol, which the page does not call.
  {
    files: "apps/web/dist/assets/*.js",
    harmless: [
      "Intl.Segmenter",
      ".use(",
      ".handler(",
      "Symbol.asyncDispose",
      "Uint8Array.fromHex",
      ".toHex(",
      ".fromHex(",
      ...["Uint8Array.fromBase64", ".fromBase64(", ".toBase64("],
      ...["Error.captureStackTrace", ".captureStackTrace(", ".resize("],
    ],
  },
  {
    files: "packages/{logstore,types/*,sdk/react,wire/http-client}/src/**/*.ts",
    harmless: ["new TextEvent"],
  },
  { files: "packages/sdk/screens/src/**/*.{ts,tsx}", harmless: [] },
];

function isEverywhere({ __compat }: Identifier): boolean {
  return OLDEST.every(([name, oldest]) =>
    [__compat?.support[name] ?? []]
      .flat()
      .some(
        ({ version_added: added, flags, prefix, alternative_name: otherName }) =>
          !flags && !prefix && !otherName && parseFloat(String(added).replace("≤", "")) <= +oldest,
      ),
  );
}

function membersOf(features: Identifier): [owner: string, name: string, feature: Identifier][] {
  return Object.entries(features as Record<string, Identifier>).flatMap(([owner, members]) =>
    Object.entries(members as Record<string, Identifier>).map(
      ([name, feature]) => [owner, name.replace(/_static$/, ""), feature] as [string, string, Identifier],
    ),
  );
}

const members = [...membersOf(javascript["builtins"]!), ...membersOf(api)].filter(
  ([, name]) => name !== "__compat",
);
const oldNames = new Set(members.filter(([, , feature]) => isEverywhere(feature)).map(([, name]) => name));
/** Classes, their static members, and the methods of JavaScript that no old class has under the same name. */
const TOO_NEW = new Set([
  ...Object.entries({ ...javascript["builtins"], ...api } as Record<string, Identifier>)
    .filter(([, feature]) => !isEverywhere(feature))
    .map(([name]) => `new ${name}`),
  ...members.filter(([, , feature]) => !isEverywhere(feature)).map(([owner, name]) => `${owner}.${name}`),
  ...membersOf(javascript["builtins"]!)
    .filter(([, name]) => !oldNames.has(name))
    .map(([, name]) => `.${name}(`),
]);

function tooNewIn(code: string, loader: "js" | "ts" | "tsx" = "js"): string[] {
  // esbuild asks for the latest version of Unicode too.
  const supported = { "regexp-unicode-property-escapes": true };
  const [modern, lowered] = [["esnext"], OLDEST.map((browser) => browser.join(""))].map(
    (target) =>
      transformSync(code, { target, supported, loader, minifyWhitespace: true, legalComments: "none" }).code,
  );
  const uses = [/\bnew [A-Z]\w+/g, /(?<![\w.])[A-Z]\w+\.\w+/g, /\.\w+\(/g].flatMap(
    (pattern) => modern!.match(pattern) ?? [],
  );
  const provided = modern!.match(/\w+\.\w+(?=\?\?=)/g) ?? [];
  const found = uses.filter((use) => TOO_NEW.has(use) && !provided.some((each) => each === use));
  return [...new Set(found), ...(modern === lowered ? [] : ["syntax"])];
}

it("finds what is too new", () => {
  const code = "using a = { [Symbol.dispose]() {} }; new Map().getOrInsert(new DisposableStack(), [].at(0));";
  expect(tooNewIn(code)).toEqual(["new DisposableStack", "Symbol.dispose", ".getOrInsert(", "syntax"]);
});

it.each(BUNDLES)("$files runs in the oldest browsers", ({ files, harmless }) => {
  const paths = globSync(join(ROOT, files));
  expect(paths).not.toEqual([]);
  const found = paths.flatMap((path) =>
    tooNewIn(readFileSync(path, "utf8"), path.endsWith(".tsx") ? "tsx" : path.endsWith(".ts") ? "ts" : "js"),
  );
  expect(new Set(found).difference(new Set([...harmless, ...ADDED]))).toEqual(new Set());
});

it("the documentation names them", () => {
  expect(readFileSync(join(ROOT, "docs/build/pages.md"), "utf8")).toContain(OLDEST_BROWSERS);
});
