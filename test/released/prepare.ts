/**
 * `pnpm released`: builds the earlier releases that are missing, and installs their commands. Tests would otherwise
 * install those side by side, and several times.
 */
import { buildRelease } from "../harness/releases/build-release.ts";
import { releasedCommand, RELEASES } from "../harness/releases/index.ts";
import { tarballFolder } from "../harness/releases/tarballs.ts";

// Ctrl-C ends the program that is running. This one then fails, and removes its temporary folder.
process.on("SIGINT", () => {});

try {
  for (const release of RELEASES) {
    if (tarballFolder(release) === undefined) {
      console.log(`Building release ${release} from its commit…`);
      buildRelease(release);
    }
    releasedCommand(release);
  }
} catch (error) {
  console.error(`error: ${(error as Error).message}`);
  process.exitCode = 1;
}
