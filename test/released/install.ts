/** Installs the released packages before the tests start, which would otherwise do that side by side, and several times. */
import {
  isReleasedMissing,
  releasedCommand,
  releasedPackages,
  releasedPages,
  RELEASES,
} from "../harness/daemons/releases.ts";

// Without them, the tests say what is missing.
if (!isReleasedMissing) {
  for (const release of RELEASES) releasedCommand(release);
  for (const release of ["0.2", "0.3", "0.4"] as const) releasedPages(release);
  for (const release of ["0.3", "0.4"] as const) releasedPackages(release, ["app"]);
}
