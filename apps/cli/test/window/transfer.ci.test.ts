/** The commands that export, import and copy stores with a window. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import {
  decodeIntention,
  encodeIntention,
  LatticeError,
  signerFromSeed,
  signIntention,
  type Intention,
} from "@lattice/model";
import type { daemon } from "@lattice/proto";
import { ExportWriter } from "@lattice/rpc";
import { verifyExport } from "@lattice/rpc/backup";
import { expect, it } from "vitest";
import { systemNodeAccess } from "../../src/node-access.ts";
import { run, temporaryDirectory } from "../harness.ts";
import { RealNode } from "../real-node.ts";

const [full, later] = ["window", "window-later"].map((name) =>
  join(import.meta.dirname, `../exports/${name}.lattice`),
) as [string, string];
const signer = signerFromSeed(new Uint8Array(32).fill(1));

type Change = (batches: daemon.ExportBatch[]) => daemon.ExportBatch[];

/** Returns an intact file with other batches. */
async function changed(change: Change): Promise<string> {
  const batches: daemon.ExportBatch[] = [];
  const header = await verifyExport(Readable.from([readFileSync(full)]), (batch) => batches.push(batch));
  const writer = new ExportWriter();
  const frames = [
    writer.header({ ...header, exporter: signer.publicKey }),
    ...change(batches).map((batch) => writer.batch(batch)),
    writer.signature(signer),
  ];
  const path = join(temporaryDirectory(), "changed.lattice");
  writeFileSync(path, Buffer.concat(frames));
  return path;
}

/** Adds a write of a new author. It is the file's last write with a changed byte in its citation. */
function citing(byte: number): Change {
  return (batches) => {
    const last = decodeIntention(batches.at(-1)!.bodies.at(-1)!) as Intention;
    const ops = last.ops.map((value, at) => (at === byte ? value ^ 2 : value));
    const { body, hash } = encodeIntention({ ...last, author: signer.publicKey, ops });
    return [
      ...batches,
      { storeIndex: 1, bodies: [body], signatures: [signIntention(signer, hash)], chunks: [] },
    ];
  };
}

function checkOffline(...files: string[]) {
  const connect = () => Promise.reject(new LatticeError("unavailable", "no socket"));
  return run(["store", "import", "--dry-run", ...files], { access: { ...systemNodeAccess, connect } });
}

it("files of format version 2 are checked and imported in any order", async () => {
  await using node = await RealNode.open();
  expect(readFileSync(full)[15]).toBe(2);
  expect(await checkOffline(later, full)).toMatchObject({
    code: 0,
    out: expect.stringContaining("and 1 snapshot of team"),
  });
  expect((await node.run(["store", "import", "--dry-run", later])).err).toContain(
    "continues an earlier export",
  );
  expect((await node.run(["store", "import", "--dry-run", later, full])).code).toBe(0);
  expect((await node.run(["store", "import", full])).code).toBe(0);
  expect((await node.run(["store", "import", "--dry-run", later])).code).toBe(0);
  expect((await node.run(["store", "import", later, full])).code).toBe(0);
  for (const [key, value] of Object.entries({ rose: "white", tulip: "pink", lily: "orange" }))
    expect((await node.run(["--store", "notes", "get", key])).out).toBe(`${value}\n`);
});

it.each<[string, Change]>([
  ["a snapshot is incomplete", (batches) => batches.filter(({ snapshotPart }) => !snapshotPart)],
  [
    "part 2 of a snapshot is not the one",
    (batches) => batches.filter(({ snapshotPart }) => snapshotPart?.index !== 1),
  ],
  ["wrong-citation", citing(60)],
  ["some writes are missing", citing(43)],
])("a check without a node finds: %s", async (text, change) => {
  expect(await checkOffline(await changed(change))).toMatchObject({
    code: 1,
    err: expect.stringContaining(text),
  });
});

it("a copy gets a window only below another store", async () => {
  await using node = await RealNode.open();
  await node.client.store.create({ name: "main" });
  await node.run(["put", "k", "v"]);
  expect((await node.run(["store", "copy", "data", "--window", "30d"])).code).toBe(2);
  expect((await node.run(["store", "copy", "data", "--into", "main", "--window", "30d"])).code).toBe(0);
  expect((await node.client.store.status({ store: "main/data" })).window?.windowMs).toBe(30n * 86_400_000n);
  expect((await node.run(["--store", "data", "get", "k"])).out.trim()).toBe("v");
});
