/** Runs `list.program.ts` as users run theirs: as JavaScript, with the packed packages. */
import { execFile } from "node:child_process";
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { build } from "vite";
import { previousPackages } from "../../test/harness/releases/installed.ts";
import { ownPackages } from "../../test/harness/releases/own-packages.ts";
import type { FirstList } from "./first-list.ts";

/** With an invite, it joins. Without one, it opens its copy. `data` is another folder for that. */
export type Program = (invite?: string, data?: string) => Promise<FirstList & { readonly closedMs: number }>;

const PACKAGES = ["app", "runtime"] as const;
/** A program with only a folder would otherwise call the local network and its router. */
const QUIET = { LATTICE_DISCOVERY: "off", LATTICE_PORT_MAPPING: "off" };

/** By default, it packs the packages of this checkout. */
export async function installProgram(folder: string, { isPrevious = false } = {}): Promise<Program> {
  const installed = isPrevious
    ? previousPackages(PACKAGES)
    : await ownPackages(PACKAGES, `${folder}-packages`);
  await bundleInto(folder);
  symlinkSync(join(installed, "node_modules"), join(folder, "node_modules"));
  return async (invite, data = join(folder, "data")) => {
    const words = [join(folder, "list.mjs"), data, ...(invite ? [invite] : [])];
    const env = { ...process.env, ...QUIET };
    const { stdout } = await promisify(execFile)(process.execPath, words, { env });
    return JSON.parse(stdout) as Awaited<ReturnType<Program>>;
  };
}

async function bundleInto(outDir: string): Promise<void> {
  await build({
    configFile: false,
    root: import.meta.dirname,
    logLevel: "error",
    ssr: { noExternal: true, external: ["@lattice/app"] },
    build: {
      outDir,
      ssr: join(import.meta.dirname, "list.program.ts"),
      rolldownOptions: { output: { entryFileNames: "list.mjs" } },
    },
  });
}
