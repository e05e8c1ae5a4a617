import { expect, it } from "vitest";
import { FakeNode } from "../fake-node.ts";
import { run } from "../harness.ts";

it("does not ask a node of release 0.4 to keep people whom it would evict", async () => {
  const node = new FakeNode();
  node.version = "0.4.0";
  const { code, err } = await run("account remove-device phone --since 1h --keep-admitted --yes".split(" "), {
    node,
  });
  expect([code, err]).toEqual([1, expect.stringContaining("too old for --keep-admitted")]);
});
