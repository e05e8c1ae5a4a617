/**
 * `pnpm package`: builds the npm packages in `dist/`: the command (`cli`) and the libraries.
 *
 *     pnpm package [NAME …]          builds and packs all packages, or some
 *     pnpm package --try [NAME …]    also installs them with npm into empty folders, and uses them
 *     pnpm package --try --all       adds the slow trials: each package alone, pnpm, the git URL, bundlers, linters, two clones
 *     pnpm package --only TEXT       runs the trials whose names contain TEXT
 */
import { join } from "node:path";
import { parseArgs } from "node:util";
import { buildAfresh } from "./build.ts";
import { PACKAGES, packOne } from "./package/packages.ts";
import { tryPackages } from "./package/try-packages.ts";
import { root } from "./run.ts";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    try: { type: "boolean", default: false },
    all: { type: "boolean", default: false },
    only: { type: "string" },
  },
});
const unknown = positionals.find((name) => !PACKAGES.includes(name));
if (unknown !== undefined) {
  console.error(`there is no package ${unknown}; available: ${PACKAGES.join(", ")}`);
  process.exit(2);
}
await buildAfresh();
const tarballs = new Map<string, string>();
for (const name of positionals.length === 0 ? PACKAGES : positionals) {
  const tarball = await packOne(name, join(root, "dist"));
  tarballs.set(name, tarball);
  console.log(tarball);
}
const { all: isAll, only } = values;
const isTried = values.try || isAll || only !== undefined;
if (isTried && !(await tryPackages(tarballs, { isAll, only }))) process.exitCode = 1;
