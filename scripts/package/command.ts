/**
 * The package of the command: the bundle with its licence notices, the man page, and the files for systemd and
 * launchd.
 */
import { cpSync, globSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { nativeDependencies } from "../bundle/native-code.ts";
import { root } from "../run.ts";
import { thirdPartyNotices } from "./notices.ts";
import { readManifest } from "./pack.ts";
import { removeMapReferences } from "./source-maps.ts";

const cli = join(root, "apps/cli");

export async function stageCommand(folder: string): Promise<object> {
  for (const file of globSync("dist/**/*", { cwd: cli })) {
    if (isShipped(file)) cpSync(join(cli, file), join(folder, file));
  }
  removeMapReferences(join(folder, "dist"));
  for (const part of ["man", "service", "README.md"])
    cpSync(join(cli, part), join(folder, part), { recursive: true });
  const bundled = JSON.parse(readFileSync(join(cli, "dist/bundled.json"), "utf8")) as string[];
  writeFileSync(join(folder, "THIRD-PARTY-NOTICES.txt"), thirdPartyNotices(bundled));
  const { scripts: _scripts, dependencies: _ours, devDependencies: _dev, ...own } = readManifest(cli);
  return {
    ...own,
    files: [...(own["files"] as string[]), "THIRD-PARTY-NOTICES.txt"],
    optionalDependencies: nativeDependencies(bundled),
  };
}

/** Source maps are useless without the sources. */
function isShipped(file: string): boolean {
  const isLeftOver =
    file.startsWith(join("dist", "types")) || /\.(map|tsbuildinfo)$|bundled\.json$/.test(file);
  return !isLeftOver && statSync(join(cli, file)).isFile();
}
