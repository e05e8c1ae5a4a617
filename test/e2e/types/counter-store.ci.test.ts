import { join } from "node:path";
import { expect, it } from "vitest";
import { newNode } from "../../harness/daemons/index.ts";
import { expectTranscriptOf } from "../shell-transcript.ts";

const example = join(import.meta.dirname, "../../../examples/counter-store");

it("the counter example works on two nodes as its README shows", () =>
  expectTranscriptOf("examples/counter-store/README.md"));

it("the counter example lists many counters in pages", async () => {
  const node = newNode();
  const moves = Array.from({ length: 1001 }, (_, at) => `increment c${at} ${at + 1}\n`);
  const script = `store create --root --type example:counter\n${moves.join("")}list\nlist cursor=c998\n`;
  const { code, out, err } = await node.run(["--embedded", "--types", example, "-"], script);
  expect({ code, err }).toEqual({ code: 0, err: "" });
  expect(out.split("\n")).toHaveLength(1 + 1001 + 1 + 1 + 1);
  expect(out).toMatch(/^c999 +1000\n$/m);
});
