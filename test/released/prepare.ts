/**
 * `pnpm released`: builds the previous release if it is missing, and installs its command. Tests would otherwise
 * install that side by side, and several times.
 */
import { buildRelease } from "../harness/releases/build-release.ts";
import { PREVIOUS_RELEASE, previousCommand } from "../harness/releases/index.ts";
import { needsBuild } from "../harness/releases/tarballs.ts";

// Ctrl-C ends the program that is running. This one then fails, and removes its temporary folder.
process.on("SIGINT", () => {});

try {
  if (needsBuild()) {
    console.log(`Building release ${PREVIOUS_RELEASE.version} from its commit…`);
    buildRelease();
  }
  previousCommand();
} catch (error) {
  console.error(`error: ${(error as Error).message}`);
  process.exitCode = 1;
}
