/**
 * Two people write a key concurrently. Both see why it has its value, and the suggested commands end the
 * conflict.
 */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { expectSame, IN_PROCESS, LATTICE, startPair, type Daemon } from "../harness/daemons/index.ts";

interface Explained {
  readonly heads: readonly { hash: string; value?: string; unseen_hashes: string[]; author_name: string }[];
  readonly rule: string;
  readonly resolutions: readonly { method: string; text: string }[];
}

async function writtenAtOnce(key: string): Promise<[Daemon, Daemon]> {
  const [first, second] = await startPair(IN_PROCESS);
  await first.answer("node", "set-name", "ann");
  await second.answer("node", "set-name", "ben");
  await expectSame(first, second);
  await second.stop();
  await first.answer("put", key, "red");
  await first.stop();
  await second.start();
  await second.answer("put", key, "blue");
  await first.start();
  await expectSame(first, second);
  return [first, second];
}

it("explain shows the same on both nodes, and the commands that it suggests resolve the conflict", async () => {
  const key = "it's the $HOME color";
  const [first, second] = await writtenAtOnce(key);
  const told = await first.json<Explained>("explain", key);
  expect(told).toEqual(await second.json<Explained>("explain", key));
  expect(told.heads.map(({ value, author_name }) => [value, author_name])).toEqual([
    ["blue", "ben"],
    ["red", "ann"],
  ]);
  expect(told.heads.map(({ unseen_hashes }) => unseen_hashes)).toEqual([
    [told.heads[1]!.hash],
    [told.heads[0]!.hash],
  ]);
  expect(told.rule).toContain("latest");

  const text = await first.answer("explain", key);
  expect(text).toContain("2 concurrent writes");
  const lines = text.split("\n").filter((line) => line.includes("lattice --data"));
  expect(lines).toHaveLength(2);
  const pasted = await promisify(execFile)(
    "sh",
    ["-c", `lattice() { "$NODE" "$LATTICE" "$@"; }\n${lines[1]}`],
    {
      env: { PATH: process.env["PATH"], HOME: "/nowhere", NODE: process.execPath, LATTICE },
    },
  );
  expect(pasted.stderr).toBe("");
  expect(await first.answer("get", key)).toBe("red");
  expect(await first.json<Explained>("explain", key)).toMatchObject({ rule: "", resolutions: [] });
  await expectSame(first, second);
  expect(await second.answer("explain", key)).toContain("No conflict");
});
