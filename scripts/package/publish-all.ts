import { hash } from "node:crypto";
import { readFileSync } from "node:fs";
import { root, run, runInTerminal } from "../run.ts";
import { readManifest } from "./pack.ts";
import type { Tarballs } from "./packages.ts";

/**
 * Publishes, in their order, the tarballs that the registry lacks, and returns their names. It first compares the
 * others, so that the packages of one version never come from two builds.
 */
export async function publishAll(tarballs: Tarballs, registry: string): Promise<string[]> {
  const { version } = readManifest(root);
  const missing: string[] = [];
  for (const [name, tarball] of tarballs) {
    const id = `@lattice/${name}@${version}`;
    const published = await publishedHash(id, registry);
    if (published === undefined) missing.push(name);
    else if (published !== hash("sha512", readFileSync(tarball), "base64"))
      throw new Error(
        `${id} is already published with other content: use the same commit and npm, or raise the version`,
      );
  }
  const tag = version.includes("-") ? ["--tag=next"] : [];
  for (const name of missing) {
    if (!(await runInTerminal(["npm", "publish", tarballs.get(name)!, ...tag, ...flagsFor(registry)])))
      throw new Error(
        `@lattice/${name} was not published: fix what npm reports above, and run this again to continue`,
      );
  }
  return missing;
}

async function publishedHash(id: string, registry: string): Promise<string | undefined> {
  const { ok, output } = await run([
    "npm",
    "view",
    id,
    "dist.integrity",
    "--fetch-retries=0",
    ...flagsFor(registry),
  ]);
  if (ok) return /sha512-([\w+/=]+)/.exec(output)?.[1];
  const code = /\bcode (\w+)/.exec(output)?.[1] ?? output.trim();
  if (code === "E404") return undefined;
  throw new Error(`cannot read ${registry} (${code}): check the address, the network and your login`);
}

/** A registry that the user has configured for the scope would win over `--registry`. */
function flagsFor(registry: string): string[] {
  return [`--registry=${registry}`, `--@lattice:registry=${registry}`, "--loglevel=warn"];
}
