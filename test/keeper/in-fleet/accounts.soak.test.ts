/** Only soak runs this file, because it takes over two minutes alone. */
import { describeInFleet } from "../../harness/keepers/use-fleet.ts";

// The exception is about the backup, the damage and the full disk of a directory.
describeInFleet("packages/keeper/test/accounts/*.test.ts", { except: "**/causes.ci.test.ts" });
