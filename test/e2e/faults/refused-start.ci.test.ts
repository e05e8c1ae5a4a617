/** A failed start prints a one-line error and leaves the directory unchanged. */
import { once } from "node:events";
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import {
  expectRefusal,
  freePort,
  IN_PROCESS,
  newNode,
  temporaryDirectory,
} from "../../harness/daemons/index.ts";

async function takenPort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  return (server.address() as AddressInfo).port;
}

async function expectNothingLeft(words: readonly string[], ...says: string[]): Promise<void> {
  const above = temporaryDirectory();
  const data = join(above, "new", "data");
  expectRefusal(await newNode({ ...IN_PROCESS, directory: data }).run([...words, "--data", data]), ...says);
  expect(readdirSync(above)).toEqual([]);
  // An existing directory, such as the root of a disk, stays as it was.
  mkdirSync(join(data, "lost+found"), { recursive: true });
  expectRefusal(await newNode({ ...IN_PROCESS, directory: data }).run([...words, "--data", data]), ...says);
  expect(readdirSync(data)).toEqual(["lost+found"]);
}

it("a node that cannot listen or load a store type leaves no files behind", async () => {
  await expectNothingLeft(["--daemon", "--listen", "0.0.0.1"], "cannot listen on 0.0.0.1");
  await expectNothingLeft(["--daemon", "--listen", "127.0.0.1:99999"], "is not an address");
  await expectNothingLeft(["--daemon", "--types", "./nothing"], "cannot find the store types");
  const port = await takenPort();
  await expectNothingLeft(
    ["--daemon", "--web", `${port}`],
    `port ${port} is in use`,
    "--web PORT",
    "--no-web",
  );
});

it("a node that has lost its identity does not create a new one", async () => {
  const node = newNode();
  const inventory = join(node.dataDirectory, "meta.db");
  writeFileSync(inventory, "junk");
  expectRefusal(await node.run(["--daemon"]), inventory, "is not a database of Lattice");
  // A new identity would prevent the import of the old one.
  expect(readdirSync(node.dataDirectory)).toEqual(["meta.db", "meta.db-open"]);
});

it("a cluster member that cannot start leaves no files behind", async () => {
  const port = await takenPort();
  const junk = join(temporaryDirectory(), "junk.pem");
  writeFileSync(junk, "-----BEGIN CERTIFICATE-----\njunk");
  const start = (peer: string) => [
    "cluster",
    "start",
    "--name",
    "n1",
    "--peer",
    peer,
    "--initial",
    `n1=${peer}`,
  ];
  const peerPort = await freePort();
  const taken = `127.0.0.1:${port}`;
  const free = `127.0.0.1:${peerPort}`;
  const above = temporaryDirectory();
  const data = join(above, "new", "long".repeat(100));
  expectRefusal(await newNode().run([...start(free), "--data", data]), "its name is too long");
  expect(readdirSync(above)).toEqual([]);
  await expectNothingLeft(start(taken), taken);
  await expectNothingLeft([...start(free), "--client", taken], taken);
  await expectNothingLeft(
    [...start(free), "--client", free],
    `clients and members cannot both use port ${peerPort}`,
  );
  await expectNothingLeft(
    [...start(free), "--client", `http://0.0.0.0:${peerPort}`],
    `cannot both use port ${peerPort}`,
  );
  await expectNothingLeft([...start(free), "--store", "no:type"], "no store type no:type");
  const certificate = ["--cert-file", junk, "--key-file", junk];
  await expectNothingLeft([...start(free), ...certificate], "certificates for clients cannot be used");
});
