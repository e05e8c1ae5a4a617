import { SetSum } from "@lattice/model";
import { MemoryStorage } from "@lattice/storage";
import fc from "fast-check";
import { expect, it } from "vitest";
import { AuditedStorage } from "../../src/state/audited-storage.ts";
import { rowHash } from "../../src/state/digest-table.ts";
import { STEP_BYTES } from "../../src/base/limits.ts";

const action = fc.tuple(fc.constantFrom("put", "put", "delete", "step"), fc.nat(7));

it("an audit ends with the sum of the present rows, whatever is written between its steps", () => {
  fc.assert(
    fc.property(fc.array(action, { minLength: 20 }), (actions) => {
      const storage = new AuditedStorage(new MemoryStorage({ tables: ["rows"] }));
      using audit = storage.audit("rows");
      for (const [at, [kind, key]] of actions.entries()) {
        const value = new Uint8Array(STEP_BYTES / 2).fill(at);
        if (kind === "step") audit.step();
        else storage.transaction((table) => table("rows")[kind](Uint8Array.of(key), value));
      }
      while (!audit.step().isDone);
      const want = new SetSum();
      for (const [key, value] of storage.table("rows").range()) want.add(rowHash(key, value));
      expect(audit.step().sum.encode()).toEqual(want.encode());
    }),
    { numRuns: 30 },
  );
});
