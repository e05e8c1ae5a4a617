/**
 * Two containers share a data directory, as when a new version starts before the old one has stopped.
 */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { CONTAINER, hasContainers } from "../container.ts";
import { expectRefusal, newNode, startNode } from "../harness/daemons/index.ts";

it.skipIf(!hasContainers)(
  "a node keeps all acknowledged writes if another container tries to use its directory",
  async () => {
    const node = await startNode();
    await node.answer("store", "create", "--root");
    await node.answer("put", "before", "1");
    const files = globSync("**/*.{db,journal,key}", { cwd: node.dataDirectory });
    const contents = () =>
      files.map((file) => readFileSync(join(node.dataDirectory, file)).toString("base64"));
    const before = contents();
    for (const words of [["--daemon"], ["--embedded", "get", "before"]]) {
      const answer = await newNode({ directory: node.dataDirectory, wrapper: CONTAINER }).run(words);
      expectRefusal(
        answer,
        `${node.dataDirectory} is in use by another process, perhaps in another container`,
      );
    }
    expect(contents().every((content, at) => content === before[at])).toBe(true);
    for (let at = 0; at < 5; at++) await node.answer("put", `after-${at}`, "1");
    await node.kill();
    await node.start();
    expect(await node.answer("count")).toBe("6");
  },
);
