/** Only soak runs this file, because it takes over two minutes alone. */
import { describeInFleet } from "../../harness/keepers/use-fleet.ts";

// The exception is about the key files, the disk and the limits of a real process.
describeInFleet("test/keeper/*.test.ts", { except: "**/server.ci.test.ts" });
