/** Runs the example of a cluster in the command's README. etcd-document.ci.test.ts runs those of the docs. */
import { describe, expect, it } from "vitest";
import { clusterBlocks, expectClusterSession } from "./cluster-shell.ts";

describe("apps/cli/README.md", () => {
  const blocks = clusterBlocks("apps/cli/README.md");

  it("contains an example of a cluster", () => expect(blocks).not.toEqual([]));

  it.each(blocks)("shows the actual output at line $line", (block) => expectClusterSession([block]));
});
