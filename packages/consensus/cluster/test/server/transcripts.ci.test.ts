import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { startOneMember } from "../../../../../test/harness/clusters/local-cluster.ts";
import { playTranscript } from "../etcd/transcript.ts";

test.each(["auth.txt", "lock-election.txt"])("a member answers like etcd in %s", async (name) => {
  const transcript = readFileSync(new URL(`../transcripts/${name}`, import.meta.url), "utf8");
  await using one = await startOneMember();
  expect(await playTranscript(transcript, one.client)).toBe(transcript);
});
