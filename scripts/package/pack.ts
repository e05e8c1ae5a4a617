import {
  chmodSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { root, run } from "../run.ts";
import { publishedRepository } from "./repository.ts";

export interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly [field: string]: unknown;
}

export function readManifest(folder: string): Manifest {
  return JSON.parse(readFileSync(join(folder, "package.json"), "utf8")) as Manifest;
}

/** Packs what `stage` puts into an empty folder, with our licence. Returns the path of the tarball. */
export async function pack(into: string, stage: (folder: string) => Promise<object>): Promise<string> {
  // The names of chunks are hashes that include the way from this folder to the sources, so it must always be the same.
  mkdirSync(join(root, "dist"), { recursive: true });
  const folder = mkdtempSync(join(root, "dist/stage-"));
  try {
    const manifest = { ...(await stage(folder)), repository: publishedRepository() };
    writeFileSync(join(folder, "package.json"), `${JSON.stringify(manifest, null, 2)}\n`);
    cpSync(join(root, "LICENSE"), join(folder, "LICENSE"));
    resetModes(folder);
    mkdirSync(into, { recursive: true });
    const { ok, output } = await run(["npm", "pack", folder, "--ignore-scripts", "--pack-destination", into]);
    if (!ok) throw new Error(`npm pack failed: ${output}`);
    // What npm prints differs between its versions, but the name of the file does not.
    const { name, version } = readManifest(folder);
    return join(into, `${name.slice(1).replace("/", "-")}-${version}.tgz`);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** npm resets times and owners, but keeps the modes that the umask gave. */
function resetModes(folder: string): void {
  for (const file of readdirSync(folder, { recursive: true, encoding: "utf8" })) {
    const path = join(folder, file);
    chmodSync(path, (statSync(path).mode & 0o100) === 0 ? 0o644 : 0o755);
  }
}
