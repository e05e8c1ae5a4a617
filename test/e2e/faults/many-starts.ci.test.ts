/**
 * Many processes start in one directory at the same moment. One gets it, and the others leave no files
 * behind.
 */
import { once } from "node:events";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, it, onTestFinished } from "vitest";
import { effort } from "../../harness/effort.ts";
import { freePort, newNode, temporaryDirectory } from "../../harness/daemons/index.ts";

/** Returns "ready", or the error of a process that ended. */
async function start(directory: string, words: readonly string[]): Promise<string> {
  const child = newNode({ directory }).spawn(...words);
  const closed = once(child, "close");
  onTestFinished(async () => {
    child.kill("SIGKILL");
    await closed;
  });
  const ready = once(child.stdout, "data").then(() => "ready");
  return Promise.race([ready, Promise.all([text(child.stderr), closed]).then(([errors]) => errors)]);
}

const owners = {
  node: {
    words: () => ["--daemon"],
    files: [
      ...[
        ".gitignore",
        "command.sock",
        "handles.sock",
        "identity.key",
        "lattice.lock",
        "lattice.lock.held",
        "lattice.sock",
      ],
      ...["meta.db", "meta.db-lock", "meta.db-open", "meta.journal"],
    ],
  },
  member: {
    words: (directory: string, [client, peer]: readonly string[]) => [
      ...["cluster", "start", "--name", "n1", "--data", directory],
      ...["--client", client!, "--peer", peer!, "--initial", `n1=${peer}`],
    ],
    files: [".gitignore", "LOCK", "LOCK.held", "cluster.json", "log", "state"],
  },
};

const COUNT = effort(4, 20);

it.each(["node", "member"] as const)("only one %s of many gets the directory", async (kind) => {
  const { words, files } = owners[kind];
  const directory = join(temporaryDirectory(), "new", "data");
  const addresses = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
  const starts = Array.from({ length: COUNT }, () => start(directory, words(directory, addresses)));
  const refusals = (await Promise.all(starts)).filter((answer) => answer !== "ready");
  expect(refusals).toHaveLength(COUNT - 1);
  for (const refusal of refusals) expect(refusal).toMatch(/^error: [^\n]+ is in use by [^\n]+\n$/);
  expect(readdirSync(directory).toSorted()).toEqual(files);
});
