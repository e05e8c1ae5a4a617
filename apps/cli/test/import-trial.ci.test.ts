/** `store import --dry-run` fails for the signed exports for which the import fails. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import {
  decodeIntention,
  encodeIntention,
  hlcFromMs,
  LatticeError,
  makeId,
  sha256,
  signerFromSeed,
  signIntention,
  storeIdOf,
  systemRandom,
  type Intention,
  type IntentionFields,
} from "@lattice/model";
import { daemon, weaver } from "@lattice/proto";
import { ExportWriter } from "@lattice/rpc";
import { verifyExport } from "@lattice/rpc/backup";
import { afterAll, expect, it } from "vitest";
import { systemNodeAccess } from "../src/node-access.ts";
import { run, temporaryDirectory } from "./harness.ts";
import { RealNode } from "./real-node.ts";

const node = await RealNode.open();
afterAll(() => node[Symbol.asyncDispose]());

const [full, later] = ["full", "later"].map((name) =>
  join(import.meta.dirname, `exports/${name}.lattice`),
) as [string, string];
const model = decodeIntention(
  (await verifyExport(Readable.from([readFileSync(full)]))).stores[0]!.genesis,
) as Intention;

/** Returns an intact file with a new store and one write, which `change` makes faulty. */
function fileWith(change: (genesis: Intention) => Partial<IntentionFields>, isSigned = true): string {
  const signer = signerFromSeed(systemRandom.bytes(32));
  const genesis = encodeIntention({ ...model, author: signer.publicKey });
  const write = encodeIntention({
    ...genesis,
    storeId: storeIdOf(genesis.hash),
    seq: 1,
    timestamp: hlcFromMs(Date.now()),
    storePrev: genesis.id,
    ops: weaver.Ops.toBinary(weaver.Ops.create()),
    ...change(genesis),
  });
  const target = { genesis: genesis.body, genesisSignature: signIntention(signer, genesis.hash) };
  const signatures = [signIntention(signer, isSigned ? write.hash : genesis.hash)];
  const writer = new ExportWriter();
  const frames = [
    writer.header(daemon.ExportHeader.create({ exporter: signer.publicKey, stores: [target] })),
    writer.batch(daemon.ExportBatch.create({ bodies: [write.body], signatures })),
    writer.signature(signer),
  ];
  const path = join(temporaryDirectory(), "made.lattice");
  writeFileSync(path, Buffer.concat(frames));
  return path;
}

it.each<[string, () => string]>([
  ["wrong-seq", () => fileWith(() => ({ seq: 2 }))],
  ["bad-signature", () => fileWith(() => ({}), false)],
  ["wrong-store", () => fileWith(() => ({ storeId: storeIdOf(model.hash) }))],
  ["timestamp-not-after-parent", () => fileWith(({ timestamp }) => ({ timestamp }))],
  ["some writes are missing", () => fileWith(() => ({ seq: 2, storePrev: makeId(1n, sha256(model.body)) }))],
  ["dated ahead", () => fileWith(() => ({ timestamp: hlcFromMs(Date.now() + 86_400_000) }))],
  ["continues an earlier export", () => later],
])("refuses what the import refuses: %s", async (text, make) => {
  const file = make();
  const before = await node.client.store.list({});
  const { code, out, err } = await node.run(["store", "import", "--dry-run", file]);
  expect([code, out, err]).toEqual([1, "", expect.stringContaining(text)]);
  expect((await node.client.store.list({})).stores).toHaveLength(before.stores.length);
  expect((await node.run(["store", "import", file])).code).toBe(1);
});

it("accepts sound files, also if one continues another", async () => {
  const sound = fileWith(() => ({}));
  const { code, out } = await node.run(["store", "import", "--dry-run", later, sound, full]);
  expect([code, out.match(/is intact/g)?.length]).toEqual([0, 3]);
  expect((await node.run(["store", "import", sound])).code).toBe(0);
});

it("accepts writes that share a signature, and a child store together with its root", async () => {
  await using other = await RealNode.open("other");
  const [root, child] = ["root", "child"].map((name) => join(temporaryDirectory(), name)) as [string, string];
  await other.client.store.create({ name: "main" });
  await other.client.store.create({ name: "below", parent: "main" });
  await Promise.all(Array.from({ length: 20 }, (_, at) => other.run(["put", `k${at}`, "v"])));
  await other.run(["--store", "below", "store", "export", child]);
  await other.run(["store", "export", root]);
  expect((await node.run(["store", "import", "--dry-run", child])).err).toContain("this node lacks");
  const { code, out } = await node.run(["store", "import", "--dry-run", child, root]);
  expect([code, out.match(/is intact/g)?.length]).toEqual([0, 2]);
});

it("checks the files alone if no node is running, and says so", async () => {
  const connect = () => Promise.reject(new LatticeError("unavailable", "no socket"));
  const dryRun = (file: string) =>
    run(["store", "import", "--dry-run", file], { access: { ...systemNodeAccess, connect } });
  expect(await dryRun(later)).toMatchObject({
    code: 0,
    err: expect.stringContaining("only the files were checked"),
  });
  expect((await dryRun(fileWith(() => ({ seq: 2 })))).code).toBe(1);
});
