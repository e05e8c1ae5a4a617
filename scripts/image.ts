/** `pnpm image`: builds the container image, as an OCI archive in `dist/`. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildAfresh } from "./build.ts";
import { latticeImage } from "./image/lattice-image.ts";
import { ociArchive } from "./image/oci-archive.ts";
import { whyNoLibraries } from "./image/system-libraries.ts";
import { root } from "./run.ts";

const obstacle = process.argv.length > 2 ? "pnpm image takes no arguments" : whyNoLibraries();
if (obstacle !== undefined) {
  console.error(`error: ${obstacle}`);
  process.exit(2);
}
await buildAfresh();
const path = join(root, "dist/lattice-image.tar");
mkdirSync(join(root, "dist"), { recursive: true });
writeFileSync(path, ociArchive(await latticeImage()));
console.log(path);
