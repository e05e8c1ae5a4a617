/** Bundles the command into `dist`: one entry, and chunks for parts that are loaded on demand. */
import {
  chmodSync,
  cpSync,
  existsSync,
  globSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { basename, join } from "node:path";
import { brotliCompressSync, gzipSync } from "node:zlib";
import { bundle } from "../../scripts/bundle/bundle.ts";
import { bundledPackages } from "../../scripts/bundle/bundled-packages.ts";

const here = import.meta.dirname;
const outdir = join(here, "dist");

const { files, bytes, packages } = await bundle({
  name: "@lattice/cli",
  entries: {
    lattice: join(here, "src/lattice.ts"),
    // Storages start it as a worker thread and look for it beside the chunks.
    "merge-worker": join(here, "../../packages/storage/src/lmdb/merge-worker.ts"),
    // The same for the thread that hashes passwords for etcd.
    "bcrypt-worker": join(here, "../../packages/consensus/cluster/src/auth/bcrypt-worker.ts"),
    // The same for the process that listens for pages.
    "browser-gateway": join(here, "../../packages/net/src/browsers/browser-gateway.ts"),
    // The same for the process that works on a keeper's backup.
    "keeper-backup": join(here, "../../packages/runtime/src/keeper/backup/keeper-backup.ts"),
  },
  outdir,
});
chmodSync(join(outdir, "lattice.js"), 0o755);
removeStale(new Set(files.map((path) => basename(path))));

const ofPage = copyPage(join(here, "../web/dist"), join(outdir, "web"));

/** Lists the directories of the bundled packages, because the published package includes their licences. */
writeFileSync(join(outdir, "bundled.json"), JSON.stringify([...packages, ...ofPage]));

/** Removes the files of earlier builds. This comes last, so that a complete command exists at any time. */
function removeStale(current: ReadonlySet<string>): void {
  for (const name of readdirSync(outdir)) {
    if (/\.js(\.map)?$/.test(name) && !current.has(name)) rmSync(join(outdir, name));
  }
}

/** Copies the web page and compresses it in advance, because the node serves the files as they are. Returns its packages. */
function copyPage(from: string, to: string): string[] {
  rmSync(to, { recursive: true, force: true });
  if (!existsSync(join(from, "index.html"))) return [];
  cpSync(from, to, { recursive: true });
  rmSync(join(to, "inputs.json"));
  for (const name of globSync("**/*.{html,js,css,svg,json,webmanifest}", { cwd: to })) {
    const bytes = readFileSync(join(to, name));
    const smaller = { br: brotliCompressSync(bytes), gz: gzipSync(bytes, { level: 9 }) };
    for (const [extension, compressed] of Object.entries(smaller)) {
      if (compressed.length < bytes.length) writeFileSync(join(to, `${name}.${extension}`), compressed);
    }
  }
  const inputs = JSON.parse(readFileSync(join(from, "inputs.json"), "utf8")) as string[];
  return bundledPackages(inputs.map((input) => join(from, "..", input)));
}

console.log(`apps/cli/dist: ${files.length} files, ${(bytes / 1e6).toFixed(1)} MB`);
