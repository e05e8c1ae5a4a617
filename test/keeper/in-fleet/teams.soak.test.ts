/** Only soak runs this file, because it takes over two minutes alone. */
import { describeInFleet } from "../../harness/keepers/use-fleet.ts";

// The exceptions are about the files of a directory.
describeInFleet("packages/keeper/test/*.test.ts", { except: "**/{backups,damage,format}.ci.test.ts" });
