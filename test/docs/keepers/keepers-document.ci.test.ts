/** Runs the examples for a team in docs/run/keepers.md. */
import { it, onTestFinished } from "vitest";
import { keeperToken, openKeeper } from "../../../packages/runtime/src/keeper/index.ts";
import { IN_PROCESS, newNode, temporaryDirectory } from "../../harness/daemons/index.ts";
import { blocksOf, runBlock } from "../team-transcript.ts";

async function startKeeper(): Promise<{ key: string; token: string }> {
  const dataDirectory = temporaryDirectory();
  const keeper = await openKeeper({
    dataDirectory,
    listen: [{ host: "127.0.0.1", port: 0 }],
    browsers: false,
  });
  onTestFinished(() => keeper.close());
  return { key: keeper.identity, token: keeperToken({ dataDirectory, account: "ann" }) };
}

it("a team adds a keeper, meets through it, and moves to another, as the examples show", async () => {
  const nodes = { ann: newNode(IN_PROCESS), ben: newNode(IN_PROCESS) };
  const [first, second] = await Promise.all([
    startKeeper(),
    startKeeper(),
    nodes.ann.start(),
    nodes.ben.start(),
  ]);
  const blocks = blocksOf("docs/run/keepers.md");
  for (const [at, block] of blocks.entries()) {
    // A removal gives the members only a moment to confirm that they know the next keeper.
    if (block.steps[0]!.command.includes("keeper remove")) await nodes.ann.answer("store", "wait", "all");
    await runBlock(block, nodes, {
      "latticekeeper1…": (at === 0 ? first : second).token,
      "3f9a12c4": first.key,
    });
  }
});
