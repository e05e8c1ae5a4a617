/** Installs the released packages before the tests start, which would otherwise do that side by side, and several times. */
import {
  isReleasedMissing,
  releasedCommand,
  releasedPackages,
  releasedPages,
} from "../harness/daemons/releases.ts";

// Without them, the tests say what is missing.
if (!isReleasedMissing) {
  for (const release of ["0.1", "0.2", "0.3"] as const) releasedCommand(release);
  for (const release of ["0.2", "0.3"] as const) releasedPages(release);
  releasedPackages("0.3", ["app"]);
}
