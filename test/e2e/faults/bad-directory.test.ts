/** An unusable directory causes a one-line error and stays unchanged. */
import { chmodSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import {
  expectRefusal,
  LATTICE,
  newNode,
  startNode,
  temporaryDirectory,
} from "../../harness/daemons/index.ts";
import { mayMount, onMount } from "../../mount.ts";

it("a command says how to start a node if none is running", async () => {
  const node = newNode();
  for (const command of [["get", "a"], ["store", "list"], ["join", "lattice1"], ["-"]]) {
    const answer = await node.run(command, "store list\n");
    expectRefusal(answer, "no node is running on", node.dataDirectory, "start one with: lattice --daemon");
  }
  expect(readdirSync(node.dataDirectory)).toEqual([]);
});

it("a command says that no node is running after the node was killed", async () => {
  const node = await startNode();
  await node.kill();
  expect(existsSync(join(node.dataDirectory, "lattice.sock"))).toBe(true);
  expectRefusal(await node.run(["store", "list"]), "no node is running on", "lattice --daemon");
});

it("only one process can use a data directory, and the error names that process", async () => {
  const node = await startNode();
  await node.answer("store", "create", "--root");
  for (const words of [["--daemon"], ["--embedded", "get", "a"]]) {
    expectRefusal(
      await newNode({ directory: node.dataDirectory }).run(words),
      "is in use by process",
      `${node.pid}`,
      "stop it",
    );
  }
  await node.answer("put", "a", "1");
  await node.stop();
  expect((await newNode({ directory: node.dataDirectory }).run(["--embedded", "get", "a"])).out).toBe("1\n");
});

describe("an identity file", () => {
  it.each([0, 31, 33, 64])("is rejected if it has %i bytes", async (bytes) => {
    const node = newNode();
    const path = join(node.dataDirectory, "identity.key");
    writeFileSync(path, new Uint8Array(bytes).fill(7), { mode: 0o600 });
    expectRefusal(await node.run(["--daemon"]), path, `has ${bytes} bytes`, "32", "backup");
    expect(readFileSync(path)).toEqual(Buffer.alloc(bytes, 7));
  });

  it.each([0o644, 0o640, 0o604])("is rejected with mode %o until it is corrected", async (mode) => {
    const node = await startNode();
    const status = await node.answer("node", "status", "--json");
    await node.stop();
    const path = join(node.dataDirectory, "identity.key");
    chmodSync(path, mode);
    expectRefusal(await node.run(["--daemon"]), path, "can be read by others", "chmod 600");
    chmodSync(path, 0o600);
    await node.start();
    const { public_key } = JSON.parse(await node.answer("node", "status", "--json")) as {
      public_key: string;
    };
    expect(JSON.parse(status)).toMatchObject({ public_key });
  });

  it("is rejected if it is a directory", async () => {
    const node = newNode();
    const path = join(node.dataDirectory, "identity.key");
    mkdirSync(path, { mode: 0o700 });
    expectRefusal(await node.run(["--daemon"]), path);
  });
});

describe("LATTICE_DATA", () => {
  it("cannot be a file", async () => {
    const path = join(temporaryDirectory(), "file");
    writeFileSync(path, "mine");
    expectRefusal(
      await newNode({ directory: path }).run(["--daemon"]),
      `cannot use ${path} as data directory: it is a file`,
      "--data",
    );
    expectRefusal(await newNode({ directory: path }).run(["store", "list"]), "no node is running on", path);
    expect(readFileSync(path, "utf8")).toBe("mine");
  });

  it("cannot be below a file", async () => {
    const path = join(temporaryDirectory(), "file");
    writeFileSync(path, "mine");
    expectRefusal(
      await newNode({ directory: join(path, "data") }).run(["--daemon"]),
      `cannot use ${path}/data as data directory: its parent is a file`,
    );
  });

  it.skipIf(!existsSync("/proc/self"))("cannot be where no directory can be created", async () => {
    const path = "/proc/self/lattice";
    expectRefusal(
      await newNode({ directory: path }).run(["--daemon"]),
      `cannot use ${path} as data directory`,
      "--data",
    );
  });

  it.skipIf(process.getuid?.() === 0)("must be writable", async () => {
    const path = temporaryDirectory();
    chmodSync(path, 0o500);
    for (const each of [path, join(path, "data")]) {
      expectRefusal(
        await newNode({ directory: each }).run(["--daemon"]),
        `cannot use ${each} as data directory: no permission`,
      );
    }
    chmodSync(path, 0o700);
  });

  it.skipIf(!mayMount)("cannot be on a read-only file system", async () => {
    const path = temporaryDirectory();
    for (const each of [path, join(path, "data")]) {
      const answer = onMount({ path, options: "ro", program: LATTICE, args: ["--daemon", "--data", each] });
      expectRefusal(answer, `cannot use ${each} as data directory`);
    }
  });

  it("cannot be too long for the path of a socket", async () => {
    const path = join(temporaryDirectory(), "long".repeat(30));
    expectRefusal(await newNode({ directory: path }).run(["--daemon"]), "the socket path");
    expectRefusal(await newNode({ directory: path }).run(["store", "list"]), "the socket path");
  });
});
