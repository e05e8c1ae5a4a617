import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buildTemplate } from "../../../apps/create/test/build-template.ts";
import { filesIn, type PageFiles } from "../page-files.ts";

let building: Promise<PageFiles> | undefined;

/** The files of the starter's site. Each process builds them once. */
export function builtStarter(): Promise<PageFiles> {
  return (building ??= build());
}

async function build(): Promise<PageFiles> {
  // Several processes may build at the same time, so each has a folder of its own.
  using folder = mkdtempDisposableSync(join(tmpdir(), "lattice-starter-"));
  await buildTemplate(folder.path);
  return filesIn(folder.path);
}
