import type { Log } from "@lattice/model";
import { expect, it } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { createRoot } from "../../../../test/harness/nodes/steps.ts";
import { traceSyncs } from "../../src/telemetry/trace-syncs.ts";

const never = (): never => expect.unreachable();

it("goes on tracing after an event for which it cannot read a store", async () => {
  await using mesh = new Mesh();
  const node = await mesh.node("ann");
  const store = await createRoot(node);
  const failed: unknown[] = [];
  const log: Log = (_level, _message, fields) => void failed.push(fields?.["code"]);
  const ending = new AbortController();
  const tracing = traceSyncs(node, { tracing: { start: never, within: never }, log }, ending.signal);
  await store.close();
  for (const name of ["ben", "cat"])
    node.events.publish({
      kind: "peer-connected",
      text: "",
      storeId: store.id,
      peer: mesh.signer(name).publicKey,
    });
  await mesh.pass(1);
  ending.abort();
  await tracing;
  expect(failed).toEqual(["closed", "closed"]);
});
