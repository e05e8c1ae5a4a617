/** An unusable directory causes a one-line error and stays unchanged. */
import { chmodSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import {
  expectRefusal,
  IN_PROCESS,
  newNode,
  startNode,
  temporaryDirectory,
} from "../../../../test/harness/daemons/index.ts";

it("a command says how to start a node if none is running", async () => {
  const node = newNode(IN_PROCESS);
  for (const command of [["get", "a"], ["store", "list"], ["team", "join", "lattice1"], ["-"]]) {
    const answer = await node.run(command, "store list\n");
    expectRefusal(answer, "no node is running on", node.dataDirectory, "start one with: lattice --daemon");
  }
  expect(readdirSync(node.dataDirectory)).toEqual([]);
});

describe("an identity file", () => {
  it.each([0, 31, 33, 64])("is rejected if it has %i bytes", async (bytes) => {
    const node = newNode(IN_PROCESS);
    const path = join(node.dataDirectory, "identity.key");
    writeFileSync(path, new Uint8Array(bytes).fill(7), { mode: 0o600 });
    expectRefusal(await node.run(["--daemon"]), path, `has ${bytes} bytes`, "32", "backup");
    expect(readFileSync(path)).toEqual(Buffer.alloc(bytes, 7));
  });

  it.each([0o644, 0o640, 0o604])("is rejected with mode %o until it is corrected", async (mode) => {
    const node = await startNode(IN_PROCESS);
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
    const node = newNode(IN_PROCESS);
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
      await newNode({ ...IN_PROCESS, directory: path }).run(["--daemon"]),
      `cannot use ${path} as data directory: it is a file`,
      "--data",
    );
    expectRefusal(
      await newNode({ ...IN_PROCESS, directory: path }).run(["store", "list"]),
      "no node is running on",
      path,
    );
    expect(readFileSync(path, "utf8")).toBe("mine");
  });

  it("cannot be below a file", async () => {
    const path = join(temporaryDirectory(), "file");
    writeFileSync(path, "mine");
    expectRefusal(
      await newNode({ ...IN_PROCESS, directory: join(path, "data") }).run(["--daemon"]),
      `cannot use ${path}/data as data directory: its parent is a file`,
    );
  });

  it.skipIf(!existsSync("/proc/self"))("cannot be where no directory can be created", async () => {
    const path = "/proc/self/lattice";
    expectRefusal(
      await newNode({ ...IN_PROCESS, directory: path }).run(["--daemon"]),
      `cannot use ${path} as data directory`,
      "--data",
    );
  });

  it.skipIf(process.getuid?.() === 0)("must be writable", async () => {
    const path = temporaryDirectory();
    chmodSync(path, 0o500);
    for (const each of [path, join(path, "data")]) {
      expectRefusal(
        await newNode({ ...IN_PROCESS, directory: each }).run(["--daemon"]),
        `cannot use ${each} as data directory: no permission`,
      );
    }
    chmodSync(path, 0o700);
  });
});
