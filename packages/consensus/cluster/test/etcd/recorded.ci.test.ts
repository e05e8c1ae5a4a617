import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { hasEtcd, startEtcd } from "./etcd-process.ts";
import { playTranscript } from "./transcript.ts";

const DIRECTORY = new URL("../transcripts/", import.meta.url);

/** Checks the transcripts against etcd, if it is installed. `-u` rewrites them. */
describe.runIf(hasEtcd)("etcd itself answers", () => {
  test.each(readdirSync(DIRECTORY))("as in %s", async (name) => {
    const file = new URL(name, DIRECTORY);
    const transcript = readFileSync(file, "utf8");
    await using etcd = await startEtcd();
    await expect(await playTranscript(transcript, etcd.client)).toMatchFileSnapshot(file.pathname);
  });
});
