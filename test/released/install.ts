/** Installs the released commands before the tests start, which would otherwise do that side by side, and several times. */
import { isReleasedMissing, releasedCommand, RELEASES } from "../harness/daemons/releases.ts";

// Without them, the tests say what is missing.
if (!isReleasedMissing) for (const release of RELEASES) releasedCommand(release);
