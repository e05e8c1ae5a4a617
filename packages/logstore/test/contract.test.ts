import { utf8 } from "@lattice/model";
import { describeStore } from "@lattice/testkit";
import fc from "fast-check";
import { CONTENT_BYTES_MAX, logstore } from "@lattice/logstore";
import { effort } from "../../../test/harness/effort.ts";

const content = fc.oneof(
  { weight: 9, arbitrary: fc.nat(9).map((number) => utf8(`${number}`)) },
  { weight: 1, arbitrary: fc.constant(new Uint8Array(CONTENT_BYTES_MAX + 1)) },
);

const rule = fc.constantFrom({ last: 1 }, { last: 2 }, { days: 1 }, {}, { last: 1, days: 1 });
const entry = fc.record({ content });

describeStore(logstore, {
  runs: effort(20, 60),
  ops: fc.oneof(entry, entry, entry, fc.record({ keep: rule })),
  requests: { retain: rule },
  // Every rule keeps the last entry, unless the log is idle for days.
  pruning: {
    contentOf: async ({ methods }) => [await methods.retention({}), await methods.read({ tail: 1 })],
  },
});
