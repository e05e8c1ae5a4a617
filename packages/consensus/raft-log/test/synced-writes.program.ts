/** Opens a log twice. Each time it writes five frames of three sectors, which need a new segment, and a shorter one. */
import { openRaftLog } from "../src/index.ts";
import { entry } from "./sample-log.ts";

let index = 0;
for (let run = 0; run < 2; run++) {
  await using log = await openRaftLog({ directory: process.argv[2]!, segmentBytes: 7 << 10 });
  for (let frame = 0; frame < 5; frame++) await log.write({ entries: [entry(++index, 1, 1_200)] });
  // A restart writes the last frame again, with a sync of its own.
  await log.write({ entries: [entry(++index, 1, 10)] });
}
