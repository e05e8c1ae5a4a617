import { say, SET_SUM_BYTES, HASH_BYTES } from "@lattice/model";
import { sync } from "@lattice/proto";
import { decodeFrame, encodeFrame, SYNC_PROTOCOL } from "@lattice/sync";
import { expect, it } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { createRoot, get, opened, put, share } from "../../../../test/harness/nodes/steps.ts";

it("a member that is too old is told so and named, still counts as a holder, and syncs after its update", async () => {
  await using mesh = new Mesh();
  const ann = await mesh.node("ann");
  const root = await createRoot(ann);
  await share(ann, root, await mesh.node("ben"));
  const ben = mesh.signer("ben").publicKey;
  await mesh.device("ben").stop();
  await put(root, "key", "value");

  const old = mesh.transport("ben");
  // After a hello of another protocol, a release closes all channels for a while.
  old.handle(SYNC_PROTOCOL, (channel) => channel.abort());
  await mesh.pass(10_000);
  const channel = await old.open(ann.self, SYNC_PROTOCOL, { addresses: ann.addresses() });
  const hello = sync.Hello.create({
    version: 1,
    software: "0.5.0",
    level: 4,
    genesisHash: root.genesisHash,
    fingerprint: new Uint8Array(SET_SUM_BYTES),
    frontierDigest: new Uint8Array(HASH_BYTES),
  });
  await channel.send(encodeFrame({ oneofKind: "hello", hello }));
  const { value } = await channel.frames[Symbol.asyncIterator]().next();
  expect(decodeFrame(value as Uint8Array)).toMatchObject({ hello: { version: 0 } });
  channel.abort();
  await mesh.pass(120_000);

  const why = "it runs Lattice 0.5.0, and syncs again after an update to 0.6 or later";
  const warnings = (): string =>
    ann
      .warnings()
      .map((each) => say(each))
      .join("\n");
  expect(warnings()).toContain(`${ann.labelOf(root, ben)} needs an update: ${why}`);
  expect(await ann.sync(root)).toMatchObject([{ error: why }]);
  const { missing } = await mesh.device("ann").client.store.sync({ store: "notes" });
  expect(missing).toEqual([`${ann.labelOf(root, ben)} needs an update`]);
  expect(ann.diagnosis.ofConnection(root, ben).route).toBe("needs an update");
  expect(ann.holdings.holdingOf(root, ben).isAbsent).toBe(false);

  await old.close();
  const copy = await opened(await mesh.device("ben").start(), "notes");
  await mesh.until(async () => (await get(copy, "key")) === "value");
  expect(warnings()).not.toContain("needs an update");
});
