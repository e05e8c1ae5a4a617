/** Removes from the bundle of `@lattice/browser` what a page never runs, but no bundler can prove unused. */
import { readFileSync } from "node:fs";
import type { Plugin } from "esbuild";

const ALL = "\\w+";

/** Patterns of files, and of their exports. Such a function throws instead, and such a class is empty. */
const LEFT_OUT: Readonly<Record<string, string>> = {
  // Members have only Ed25519 keys.
  "@libp2p/crypto/dist/src/keys/(secp256k1|ecdsa|rsa)/(utils|der).js": ALL,
  // Only the command line and the API of a node lead here.
  "packages/kernel/src/verify.ts": "verifyStore",
  "packages/kernel/src/rebuild.ts": "rebuildStore",
  "packages/kvstore/src/recreate.ts": "recreate",
  "packages/node/src/copy/copy-store.ts": "copyStore",
  "packages/node/src/custody/rescue.ts": "Rescue",
  "packages/node/src/drafts.ts": "Drafts",
  "packages/node/src/exporter.ts": "Exporter",
  "packages/node/src/figures.ts": "nodeFigures",
  "packages/node/src/importer.ts": "Importer",
  "packages/node/src/invites.ts": "createInvite",
  "packages/node/src/members/role-changes.ts": "RoleChanges",
  "packages/node/src/name-clashes.ts": "NameClashes",
  "packages/node/src/why/diagnosis.ts": "Diagnosis",
};

/** Without these methods, protobuf-ts reads and writes a message by reflection, with the same bytes. */
const GENERATED_METHOD =
  /^ {4}(?:create\(value\?|internalBinaryRead\(|internalBinaryWrite\()[^]*?^ {4}\}\n/gm;

export const slimPage: Plugin = {
  name: "slim-page",
  setup(bundler) {
    const change = (file: string, edit: (text: string) => string): void =>
      bundler.onLoad({ filter: new RegExp(`/${file}$`.replaceAll("/", "[/\\\\]")) }, ({ path }) => ({
        contents: edit(readFileSync(path, "utf8")),
        loader: path.endsWith(".ts") ? "ts" : "js",
      }));
    for (const [file, names] of Object.entries(LEFT_OUT)) change(file, (text) => withoutExports(text, names));
    change("multiformats/dist/src/bases/base256emoji.js", () => "export {};");
    // Otherwise esbuild cuts what files share with the rest into chunks of their own, which compress worse.
    change("browser/src/files/index.ts", (text) => `${text}export { LatticeError } from "../index.ts";`);
    change("src/gen/.*.ts", (text) => text.replace(GENERATED_METHOD, ""));
  },
};

/** Renames the original, which the bundler then drops. Line numbers stay. */
function withoutExports(text: string, names: string): string {
  const declaration = new RegExp(`^export ((?:async )?function\\*?|class) (${names})\\b`, "gm");
  if (!declaration.test(text)) throw new Error(`slim-page.ts: there is no export ${names}`);
  return text.replace(declaration, (_all, kind: string, name: string) => {
    const standIn =
      kind === "class" ? `class ${name} {}` : `function ${name}() { throw new Error("not in pages"); }`;
    return `export ${standIn} ${kind} ${name}Unused`;
  });
}
