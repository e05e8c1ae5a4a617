import { utf8 } from "@lattice/model";
import type { StoreMethod } from "@lattice/store";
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

/** The suite expects endless streams, so no request may ask for an end. */
function endless(method: StoreMethod): StoreMethod {
  if (method.kind !== "stream") return method;
  return {
    ...method,
    run: (context, request, signal) => method.run(context, { ...request, follow: true, once: false }, signal),
  };
}

const methods = new Map(Array.from(logstore.methods, ([name, method]) => [name, endless(method)]));
const endlessLog: typeof logstore = { ...logstore, methods };

describeStore(endlessLog, {
  runs: effort(20, 60),
  ops: fc.oneof(entry, entry, entry, fc.record({ keep: rule })),
  requests: { retain: rule },
  // Every rule keeps the last entry, unless the log is idle for days.
  pruning: {
    contentOf: async ({ methods }) => [await methods.retention({}), await methods.read({ tail: 1 })],
  },
});
