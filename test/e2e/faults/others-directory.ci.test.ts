/** A server refuses the directory of another kind of program, and leaves it as it is. */
import { readdirSync } from "node:fs";
import { openStore } from "../../../packages/kernel/src/index.ts";
import { kvstore } from "../../../packages/kvstore/src/index.ts";
import { openKeeper } from "../../../packages/runtime/src/keeper/index.ts";
import { expect, it } from "vitest";
import {
  expectRefusal,
  freePort,
  IN_PROCESS,
  newNode,
  temporaryDirectory,
} from "../../harness/daemons/index.ts";

function filesIn(directory: string): string[] {
  return readdirSync(directory, { recursive: true, encoding: "utf8" }).toSorted();
}

async function clusterStart(): Promise<string[]> {
  const peer = `127.0.0.1:${await freePort()}`;
  return [
    "cluster",
    "start",
    "--name",
    "n1",
    "--peer",
    peer,
    "--initial",
    `n1=${peer}`,
    "--client",
    "127.0.0.1:0",
  ];
}

it("neither a keeper nor a cluster member starts in the directory of a program's store", async () => {
  const directory = temporaryDirectory();
  await (await openStore({ directory, type: kvstore })).close();
  const before = filesIn(directory);
  const node = newNode({ ...IN_PROCESS, directory });
  for (const words of [["keeper", "--listen", "127.0.0.1"], await clusterStart()]) {
    expectRefusal(await node.run([...words, "--data", directory]), "belongs to a program's store", "--data");
    expect(filesIn(directory)).toEqual(before);
  }
  await node.answer("--embedded", "list");
});

it("neither a program's store nor a cluster member starts in the directory of a keeper", async () => {
  const directory = temporaryDirectory();
  await (
    await openKeeper({ dataDirectory: directory, listen: [{ host: "127.0.0.1", port: 0 }], browsers: false })
  ).close();
  const before = filesIn(directory);
  await expect(openStore({ directory, type: kvstore })).rejects.toThrow("belongs to a keeper");
  expectRefusal(
    await newNode(IN_PROCESS).run([...(await clusterStart()), "--data", directory]),
    "belongs to a keeper",
  );
  expect(filesIn(directory)).toEqual(before);
});
