/** Bundles the page and the command from the sources, for prepare.mjs. `pnpm verify` has checked their types. */
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { thirdPartyNotices } from "./package/notices.ts";
import { removeMapReferences } from "./package/source-maps.ts";
import { root } from "./run.ts";

const web = join(root, "apps/web");
const cli = join(root, "apps/cli");
execFileSync(process.execPath, ["node_modules/vite/bin/vite.js", "build"], { cwd: web, stdio: "inherit" });
execFileSync(process.execPath, ["build.ts"], { cwd: cli, stdio: "inherit" });
removeMapReferences(join(cli, "dist"));
const bundled = JSON.parse(readFileSync(join(cli, "dist/bundled.json"), "utf8")) as string[];
writeFileSync(join(cli, "dist/THIRD-PARTY-NOTICES.txt"), thirdPartyNotices(bundled));
