/** Work that nobody waits for may come to a store that has closed or failed. That must not end the process. */
import { assert, defined, SIGNATURE_BYTES, type Clock, type Log } from "@lattice/model";
import { NONCE_BYTES } from "@lattice/systemstore";
import { expect, it } from "vitest";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { createRoot } from "../../../test/harness/nodes/steps.ts";

async function withClosedStore(mesh: Mesh) {
  const failed: unknown[] = [];
  const log: Log = (_level, _message, fields) => void failed.push(fields);
  let clock!: Clock;
  const extraFeatures = (parts: { clock: Clock }): [] => {
    ({ clock } = parts);
    return [];
  };
  const node = await mesh.node("ann", { log, extraFeatures });
  const store = await createRoot(node);
  await store.close();
  return { node, store, clock, failed };
}

it("logs the error of a timer that reads a closed store", async () => {
  await using mesh = new Mesh();
  const { store, clock, failed } = await withClosedStore(mesh);
  clock.after(1, () => store.status());
  await mesh.pass(2);
  expect(failed).toContainEqual(expect.objectContaining({ task: "run a timer", code: "closed" }));
});

it("logs an invariant that breaks in a timer", async () => {
  await using mesh = new Mesh();
  const { clock, failed } = await withClosedStore(mesh);
  clock.after(1, () => assert(false, "a rule holds"));
  await mesh.pass(2);
  expect(failed).toContainEqual({
    task: "run a timer",
    code: "internal",
    text: "invariant broken: a rule holds",
  });
});

it("closes only the store in which an invariant breaks", async () => {
  await using mesh = new Mesh();
  const node = await mesh.node("ann");
  const broken = await createRoot(node, "one");
  const other = await createRoot(node, "two");
  const op = { oneofKind: "setName", setName: { name: "new" } } as const;
  broken.replica.project = () => defined<never>(undefined, "a rule holds");
  await expect(broken.submitSystem(op)).rejects.toThrow("invariant broken: a rule holds");
  await other.submitSystem(op);
  expect([broken.isOpen, other.system.name()]).toEqual([false, "new"]);
});

it("logs that a closed store cannot take the notice of a reader who leaves", async () => {
  await using mesh = new Mesh();
  const { node, store, failed } = await withClosedStore(mesh);
  const { receive } = node.departures.extend({ store, peer: mesh.signer("ben").publicKey });
  receive.leave!({ nonce: new Uint8Array(NONCE_BYTES), signature: new Uint8Array(SIGNATURE_BYTES) });
  await mesh.pass(1);
  const task = "record that a reader has left";
  expect(failed).toContainEqual(expect.objectContaining({ task, code: "closed" }));
});
